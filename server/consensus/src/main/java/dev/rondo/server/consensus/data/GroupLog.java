package dev.rondo.server.consensus.data;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.raft.node.RecordEncoder;
import dev.rondo.raft.node.Records;
import dev.rondo.runtime.Guard;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.consensus.transaction.MetadataEffects;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotPosition;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.stream.RecordWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the changes of a group into one order, and knows how this node's keys differ from the log.
 *
 * <p>A change is appended under the locks of all its slots. So conflicting changes have the order of their locks. A
 * change that does not stay in the log makes its keys <em>dirty</em>, until a repair has replaced them. A dirty
 * key is a name, and stands for that name in all databases.
 *
 * <p>Thread-safe. The monitor is taken after the locks of slots.
 */
public final class GroupLog {
    /** The largest write or transaction. The log and the network handle each record as a whole. */
    static final long MAX_REQUEST_BYTES = 64L << 20;
    /** A larger record is encoded before the monitor is taken, into an entry of its own. */
    private static final int MAX_BATCHED_BYTES = 16 << 10;

    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int MAX_DIRTY_KEYS = 500_000;
    /** Stands for {@link Databases#source} among the dirty keys. Each repair fetches the source too. */
    static final Key SOURCE = new Key(new byte[0]);

    private static final Logger log = LoggerFactory.getLogger(GroupLog.class);

    /** What the slots contain. */
    enum Contents {
        /** Nothing, because this node is no member. */
        NONE,
        /** Nothing, or a part of a checkpoint. */
        INCOMPLETE,
        /** The result of all records up to the offset, except for the dirty keys. */
        VALID,
        /** Any key may be wrong. Only a checkpoint helps. */
        INVALID
    }

    /** A record that was passed to Raft, with its number in the term. */
    record Proposal(LeaderTerm term, long number) {}

    private final GroupKeys keys;
    private final Supplier<CommandTable> commands;
    private final Consumer<KeysState> listener;

    // All fields below change only under the monitor.
    private final Set<Key> dirtyKeys = ConcurrentHashMap.newKeySet();

    private volatile @Nullable LeaderTerm tailTerm;
    private volatile @Nullable LeaderTerm term;
    private volatile @Nullable Proposal lastWrite;
    private volatile Contents contents = Contents.NONE;
    private volatile KeysState state = KeysState.ABSENT;
    private boolean isReplaying;
    private volatile long endedAtNs;
    private volatile long offset;

    private long allowedBytes = UNLIMITED;
    private volatile boolean isOverLimit;
    private Consumer<Effects> observer = effects -> {};

    GroupLog(GroupKeys keys, Supplier<CommandTable> commands, Consumer<KeysState> listener) {
        this.keys = keys;
        this.commands = commands;
        this.listener = listener;
        publishState();
    }

    /** The term in which this node is the primary; null if it is not. */
    public @Nullable LeaderTerm term() {
        return term;
    }

    /**
     * The last term in which this node was the primary. The keys have all its records, committed or not. It becomes
     * null in a rollback, after the keys have ceased to be clean.
     */
    @Nullable LeaderTerm tailTerm() {
        return tailTerm;
    }

    /** No record of a term after this one has changed a key. */
    long lastWriteOf(LeaderTerm of) {
        Proposal last = lastWrite;
        return last != null && last.term == of ? last.number : of.proposed();
    }

    /** The offset of the last record that the keys have. */
    public long offset() {
        return offset;
    }

    Contents contents() {
        return contents;
    }

    /** Whether all keys are the result of the records up to the offset. */
    boolean isClean() {
        KeysState now = state;
        return now != KeysState.ABSENT && now != KeysState.LOADING;
    }

    KeysState state() {
        return state;
    }

    /** When the last term of this node has ended. */
    long endedAtNs() {
        return endedAtNs;
    }

    private void publishState() {
        boolean isClean = contents == Contents.VALID && dirtyKeys.isEmpty();
        LeaderTerm broken = isClean ? null : term;
        if (broken != null) {
            term = null;
            endedAtNs = keys.databases().runtime().nanoTime();
        }
        if (!isClean) {
            state = contents == Contents.NONE ? KeysState.ABSENT : KeysState.LOADING;
        } else if (term != null) {
            state = KeysState.PRIMARY;
        } else {
            state = isReplaying ? KeysState.REPLAYING : KeysState.REPLICA;
        }
        listener.accept(state);
        if (broken != null) {
            broken.diverged();
        }
    }

    // ---- the primary ----

    /** Sets who gets each write that this node appends, under the locks of its slots. */
    public synchronized void observe(Consumer<Effects> newObserver) {
        observer = newObserver;
    }

    /** Begins a term, unless the keys are not clean. */
    synchronized boolean lead(LeaderTerm next) {
        if (!isClean()) {
            return false;
        }
        limitWrites(UNLIMITED);
        isReplaying = false;
        tailTerm = next;
        lastWrite = new Proposal(next, 0);
        term = next;
        publishState();
        return true;
    }

    /** Ends the term. It gets no record after this method has returned. */
    synchronized void follow() {
        endedAtNs = term == null ? endedAtNs : keys.databases().runtime().nanoTime();
        term = null;
        publishState();
    }

    /** Appends a change under the locks of its slots. Returns null if the change will be rolled back instead. */
    @Nullable Proposal append(Effects effects, long nowMs) {
        try {
            if (effects.isLost()) {
                return null; // the keys were given up when the script lost its slot
            }
            if (effects.isIncomplete()) {
                rollBackAborted(effects);
                return null;
            }
            SlotPosition position = effects.slot().position();
            long before = position.sequence();
            setSequence(position, before + 1);
            Proposal proposal = encodeAndAppend(effects, nowMs);
            if (proposal == null) {
                setSequence(position, before);
            }
            return proposal;
        } catch (RuntimeException | Error e) { // there is no memory for the record
            invalidate("a change can't be written to the log");
            Guard.tell(log, "A change can't be written to the log", e);
            return null;
        }
    }

    private void setSequence(SlotPosition position, long sequence) {
        if (keys.sharesPositions()) {
            position.sequence(sequence, 0);
        }
    }

    private @Nullable Proposal encodeAndAppend(Effects effects, long nowMs) {
        int sizeBytes = LogRecord.HEADER_BYTES + EffectsRecord.sizeOf(effects, nowMs);
        RecordEncoder encoder = (array, at) -> LogRecord.encode(effects, nowMs, array, at);
        byte[] entry = sizeBytes > MAX_BATCHED_BYTES ? Records.entryOf(sizeBytes, encoder) : null;
        synchronized (this) {
            Proposal proposal = propose(sizeBytes, encoder, entry);
            if (proposal == null) {
                markDirty(effects);
                return null;
            }
            lastWrite = proposal;
            if (allowedBytes != UNLIMITED) {
                limitWrites(allowedBytes - ObjectSize.ofArray(sizeBytes));
            }
            observer.accept(effects);
            return proposal;
        }
    }

    /** Appends the record in a writer, which {@link LogRecord#begin} has begun, unless its term is over. */
    void append(LeaderTerm ofRecord, RecordWriter record) {
        int sizeBytes = record.contentBytes();
        byte[] entry = sizeBytes > MAX_BATCHED_BYTES ? Records.entryOf(sizeBytes, record::copyContent) : null;
        synchronized (this) {
            if (term == ofRecord) {
                propose(sizeBytes, record::copyContent, entry);
            }
        }
    }

    /**
     * Gives a record the next offset. Returns null if this node is not the primary.
     *
     * @param entry null unless the encoder has run already
     */
    private synchronized @Nullable Proposal propose(int sizeBytes, RecordEncoder encoder, byte @Nullable [] entry) {
        LeaderTerm serving = term;
        if (serving == null) {
            return null;
        }
        long number;
        if (entry == null) {
            number = serving.propose(sizeBytes, (array, at) -> {
                encoder.encode(array, at);
                LogRecord.setOffset(array, at, offset + 1);
            });
        } else {
            LogRecord.setOffset(entry, Records.OVERHEAD_BYTES, offset + 1);
            number = serving.propose(entry);
        }
        if (number == 0) {
            return null;
        }
        offset++;
        return new Proposal(serving, number);
    }

    /** Sets the size of the further writes after which {@link #isOverLimit} becomes true. */
    synchronized void limitWrites(long bytes) {
        allowedBytes = bytes;
        isOverLimit = bytes < 0;
    }

    /** Whether writes should wait for a repair. */
    boolean isOverLimit() {
        return isOverLimit;
    }

    // ---- a replica ----

    synchronized void applied(long newOffset) {
        offset = newOffset;
    }

    /** Forgets everything, because all keys are being removed. */
    synchronized void reset(boolean isMember) {
        contents = isMember ? Contents.INCOMPLETE : Contents.NONE;
        offset = 0;
        dirtyKeys.clear();
        publishState();
        tailTerm = null;
    }

    /** Called when the keys are those of a checkpoint. */
    synchronized void loaded(long newOffset) {
        contents = contents == Contents.INVALID ? contents : Contents.VALID;
        offset = newOffset;
        isReplaying = true;
        publishState();
    }

    /** Called when the keys have the log that this node had when it loaded them. */
    synchronized void replayed() {
        isReplaying = false;
        publishState();
    }

    synchronized boolean isReplaying() {
        return isReplaying;
    }

    // ---- changes that are not in the log ----

    /** Goes back to the last committed record, and makes the keys of all later writes dirty. Returns their number. */
    int dropTail() {
        List<EffectsRecord> writes = takeTail();
        if (keys.sharesPositions()) {
            for (int i = writes.size() - 1; i >= 0; i--) {
                Slot slot = keys.databases().get(0).slot(writes.get(i).slot());
                long sequence = writes.get(i).sequence() - 1;
                slot.locked(() -> slot.position().sequence(sequence, 0));
            }
        }
        return writes.size();
    }

    private synchronized List<EffectsRecord> takeTail() {
        List<EffectsRecord> writes = new ArrayList<>();
        LeaderTerm last = tailTerm;
        for (ByteBuffer record : last == null ? List.<ByteBuffer>of() : last.uncommittedRecords()) {
            offset--;
            switch (LogRecord.decode(record)) {
                case LogRecord.Write write -> {
                    writes.add(write.effects());
                    write.effects().effects().forEach(effect -> markDirty(effect.command()));
                }
                case LogRecord.Repair _,
                        LogRecord.Pieces _,
                        LogRecord.Digests _,
                        LogRecord.Script _ -> {} // they change no key of a leader
            }
        }
        tailTerm = null;
        return writes;
    }

    /** The client may repeat the command at each new primary. So these must not all load their checkpoints for it. */
    private synchronized void rollBackAborted(Effects effects) {
        byte[][] command = effects.abortedCommand();
        if (command == null) {
            invalidate("a fault has aborted a command");
        } else {
            markDirty(effects);
            markDirty(command);
        }
    }

    private synchronized void markDirty(Effects effects) {
        for (int i = 0; i < effects.size(); i++) {
            markDirty(DatabaseEffects.commandOf(effects.commandWithGap(i)));
        }
    }

    /** Makes all keys of a command dirty. */
    synchronized void markDirty(byte[][] command) {
        if (contents == Contents.INVALID || contents == Contents.NONE) {
            return;
        }
        if (MetadataEffects.isMetadata(command)) {
            invalidate("a step of a transaction over several slots must be rolled back");
            return;
        }
        CommandSpec spec = requireNonNull(commands.get().named(command));
        if (spec.isWholeKeyspace()) {
            invalidate(spec.fullName() + " must be rolled back");
        } else if (dirtyKeys.size() >= MAX_DIRTY_KEYS) {
            invalidate("too many keys must be rolled back");
        } else if (spec.hasKeys()) {
            spec.keysOrNone(command).forEach(key -> dirtyKeys.add(new Key(key)));
        } else {
            dirtyKeys.add(SOURCE);
        }
        publishState();
    }

    /** A live view. A key enters it under the lock of its slot, or on the thread that applies records. */
    Set<Key> dirtyKeys() {
        return Collections.unmodifiableSet(dirtyKeys);
    }

    synchronized void markClean(Key key) {
        dirtyKeys.remove(key);
        publishState();
    }

    /** Gives the keys up. */
    public synchronized void invalidate(String reason) {
        if (contents != Contents.INVALID && contents != Contents.NONE) {
            contents = Contents.INVALID;
            dirtyKeys.clear();
            publishState();
            log.warn(
                    "This node will load the keys of slots {}-{} again, because {}",
                    keys.firstSlot(),
                    keys.endSlot() - 1,
                    reason);
        }
    }
}
