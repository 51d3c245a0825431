package dev.rondo.server.cluster.raft.data;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.runtime.Guard;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.GroupRole;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.scripting.ScriptCache;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the changes of all databases into one order, and knows how this node's keys differ from the log.
 *
 * <p>A change is appended under the locks of all its slots. So conflicting changes have the order of their locks. A
 * change that does not stay in the log makes its keys <em>dirty</em>, until a repair has replaced them. A dirty
 * key is a name, and stands for that name in all databases.
 *
 * <p>Thread-safe. The monitor is taken after the locks of slots.
 */
final class GroupLog implements ScriptCache.Listener {
    /** The largest write or transaction. The log and the network handle each record as a whole. */
    static final long MAX_REQUEST_BYTES = 64L << 20;
    /** A script gets no record if more than this would then wait for its commit. */
    private static final long MAX_WAITING_BYTES = 2 * MAX_REQUEST_BYTES;

    static final long UNLIMITED = Long.MAX_VALUE;

    private static final int MAX_DIRTY_KEYS = 500_000;
    /** Stands for {@link Databases#source} among the dirty keys. Each repair fetches the source too. */
    static final Key SOURCE = new Key(new byte[0]);

    private static final Logger log = LoggerFactory.getLogger(GroupLog.class);

    /** What the databases contain. */
    enum Contents {
        /** Nothing, or a part of a checkpoint. */
        INCOMPLETE,
        /** The result of all records up to the offset, except for the dirty keys. */
        VALID,
        /** Any key may be wrong. Only a checkpoint helps. */
        INVALID
    }

    /** A record that was passed to Raft, with its number in the term. */
    record Proposal(LeaderTerm term, long number) {}

    private final Databases databases;
    private final Supplier<CommandTable> commands;
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    // All fields below change only under the monitor.
    private final Set<Key> dirtyKeys = ConcurrentHashMap.newKeySet();
    /** The last records of {@link #tailTerm}, at least those that are not committed. */
    private final Deque<byte[]> tail = new ArrayDeque<>();

    private volatile @Nullable LeaderTerm tailTerm;
    private volatile @Nullable LeaderTerm term;
    private volatile @Nullable Proposal lastWrite;
    private volatile Contents contents = Contents.INCOMPLETE;
    private volatile long offset;
    private volatile boolean isFull;
    private long allowedBytes = UNLIMITED;
    private volatile boolean isOverLimit;
    private Consumer<Effects> observer = effects -> {};

    GroupLog(Databases databases, Supplier<CommandTable> commands) {
        this.databases = databases;
        this.commands = commands;
        publishRole();
    }

    /** The term in which this node is the primary; null if it is not. */
    @Nullable LeaderTerm term() {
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
    long offset() {
        return offset;
    }

    Contents contents() {
        return contents;
    }

    /** Whether all keys are the result of the records up to the offset. */
    boolean isClean() {
        return databases.groupRole() != GroupRole.LOADING;
    }

    private void publishRole() {
        if (contents == Contents.VALID && dirtyKeys.isEmpty()) {
            databases.groupRole(term == null ? GroupRole.REPLICA : GroupRole.PRIMARY);
            return;
        }
        LeaderTerm serving = term;
        term = null;
        databases.groupRole(GroupRole.LOADING);
        if (serving != null) {
            serving.diverged();
        }
    }

    // ---- the primary ----

    synchronized void observe(Consumer<Effects> newObserver) {
        observer = newObserver;
    }

    /** Begins a term, unless the keys are not clean. */
    synchronized boolean lead(LeaderTerm next) {
        if (!isClean()) {
            return false;
        }
        tail.clear();
        limitWrites(UNLIMITED);
        tailTerm = next;
        lastWrite = new Proposal(next, 0);
        term = next;
        publishRole();
        return true;
    }

    /** Ends the term. It gets no record after this method has returned. */
    synchronized void follow() {
        term = null;
        publishRole();
    }

    /** Appends a change under the locks of its slots. Returns null if the change will be rolled back instead. */
    @Nullable Proposal append(Effects effects, long nowMs) {
        try {
            if (effects.isIncomplete()) {
                rollBackAborted(effects);
                return null;
            }
            return append(effects, LogRecord.encode(writers.get(), effects, nowMs));
        } catch (RuntimeException | Error e) { // there is no memory for the record
            invalidate("a change can't be written to the log");
            Guard.tell(log, "A change can't be written to the log", e);
            return null;
        }
    }

    private synchronized @Nullable Proposal append(Effects effects, byte[] record) {
        Proposal proposal = append(record);
        if (proposal == null) {
            markDirty(effects);
        } else {
            lastWrite = proposal;
            if (allowedBytes != UNLIMITED) {
                limitWrites(allowedBytes - ObjectSize.ofArray(record.length));
            }
            observer.accept(effects);
        }
        return proposal;
    }

    /** Appends a record, unless its term is over. */
    synchronized void append(LeaderTerm ofRecord, byte[] record) {
        if (term == ofRecord) {
            append(record);
        }
    }

    /** Appends a record. Returns null if this node is not the primary. */
    private synchronized @Nullable Proposal append(byte[] record) {
        LeaderTerm serving = term;
        if (serving == null) {
            return null;
        }
        LogRecord.setOffset(record, offset + 1);
        long number = serving.propose(record);
        if (number == 0) {
            return null;
        }
        offset++;
        tail.add(record);
        trimTail();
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

    /** Sets whether writes are refused for lack of room. */
    synchronized void markFull(boolean yes) {
        isFull = yes;
    }

    /** The limits for writes don't apply to the text of a script, and EVAL_RO is never held back. */
    @Override
    public void added(byte[] script) {
        LeaderTerm serving = term;
        if (serving == null || isFull || serving.waitingBytes() + script.length > MAX_WAITING_BYTES) {
            return;
        }
        append(LogRecord.begin(writers.get(), LogRecord.SCRIPT).bytes(script).content());
    }

    @Override
    public void flushed() {
        append(LogRecord.begin(writers.get(), LogRecord.SCRIPT_FLUSH).content());
    }

    /** Frees the records that are committed. */
    synchronized void trimTail() {
        long uncommitted = tailTerm == null ? 0 : tailTerm.proposed() - tailTerm.committed();
        while (tail.size() > uncommitted) {
            tail.remove();
        }
    }

    // ---- a replica ----

    synchronized void applied(long newOffset) {
        offset = newOffset;
    }

    /** Forgets everything, because all keys are being removed. */
    synchronized void reset() {
        contents = Contents.INCOMPLETE;
        offset = 0;
        tail.clear();
        dirtyKeys.clear();
        publishRole();
        tailTerm = null;
    }

    /** Called when the keys are those of a checkpoint. */
    synchronized void loaded(long newOffset) {
        contents = contents == Contents.INVALID ? contents : Contents.VALID;
        offset = newOffset;
        publishRole();
    }

    // ---- changes that are not in the log ----

    /** Goes back to the last committed record, and makes the keys of all later writes dirty. Returns their number. */
    synchronized int dropTail() {
        trimTail();
        int writes = 0;
        offset -= tail.size();
        for (byte[] record = tail.poll(); record != null; record = tail.poll()) {
            if (LogRecord.decode(record) instanceof LogRecord.Unit unit) {
                writes++;
                unit.effects().forEach(effect -> markDirty(effect.command()));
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
            markDirty(effects.command(i));
        }
    }

    /** Makes all keys of a command dirty. */
    synchronized void markDirty(byte[][] command) {
        if (contents == Contents.INVALID) {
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
        publishRole();
    }

    /** A live view. A key enters it under the lock of its slot, or on the thread that applies records. */
    Set<Key> dirtyKeys() {
        return Collections.unmodifiableSet(dirtyKeys);
    }

    synchronized void markClean(Key key) {
        dirtyKeys.remove(key);
        publishRole();
    }

    /** Gives the keys up. */
    synchronized void invalidate(String reason) {
        if (contents != Contents.INVALID) {
            contents = Contents.INVALID;
            dirtyKeys.clear();
            publishRole();
            log.warn("This node will load its keys again, because {}", reason);
        }
    }
}
