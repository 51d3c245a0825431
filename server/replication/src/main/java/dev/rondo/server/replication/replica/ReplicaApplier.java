package dev.rondo.server.replication.replica;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.memory.SyncBudget;
import dev.rondo.server.replication.handover.HandoverReceiver;
import dev.rondo.server.replication.large.ArrivingValue;
import dev.rondo.server.replication.primary.EffectPublisher;
import dev.rondo.server.replication.protocol.Effect;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.protocol.EffectsRecord;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.protocol.ReplacedKeys;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.protocol.TimelineHistory;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotState.Phase;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.Streams;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps this node's replicas equal to their primaries'. It applies the full syncs and effects that the primaries send.
 *
 * <ul>
 *   <li>A slot follows one source at a time: the node that was asked last, or the new primary after a handover.
 *   <li>Each effect must have the next sequence number. A gap makes the replica invalid.
 *   <li>An invalid replica keeps its entries. If it was complete, its sequence number is still correct for them.
 *   <li>A sync begins only if its slot fits into memory. A refusal leaves the old entries as they are.
 * </ul>
 *
 * <p>Every method needs the slot's lock, and may be called on any thread.
 */
public final class ReplicaApplier {
    private static final Logger log = LoggerFactory.getLogger(ReplicaApplier.class);

    private final DataTypes types;
    private final UnaryOperator<byte[][]> keysOf;
    private final EffectApplier applier;
    private final Streams streams;
    private final Journal journal;
    private final SyncRequester requests;
    private final RefusedSyncs refused;
    private final ReplicationListener listener;
    private final HandoverReceiver takeovers;
    private final BiConsumer<NodeId, BitSet> requestSync;
    private final LongSupplier nanoTime;
    private final UnsyncedKeys unsynced = new UnsyncedKeys();
    private final ThreadLocal<Effects> effects = ThreadLocal.withInitial(Effects::new);

    public final LongAdder recordsApplied = new LongAdder();
    public final LongAdder gaps = new LongAdder();
    public final LongAdder failedEffects = new LongAdder();

    /**
     * Starts without requests.
     *
     * @param keysOf returns the stored keys of an effect
     * @param requestSync asks a primary again for full syncs of slots
     */
    public ReplicaApplier(
            DataTypes types,
            LongSupplier nanoTime,
            UnaryOperator<byte[][]> keysOf,
            EffectApplier applier,
            Streams streams,
            Journal journal,
            SyncRequester requests,
            RefusedSyncs refused,
            ReplicationListener listener,
            HandoverReceiver takeovers,
            BiConsumer<NodeId, BitSet> requestSync) {
        this.types = types;
        this.nanoTime = nanoTime;
        this.keysOf = keysOf;
        this.applier = applier;
        this.streams = streams;
        this.journal = journal;
        this.requests = requests;
        this.refused = refused;
        this.listener = listener;
        this.takeovers = takeovers;
        this.requestSync = requestSync;
    }

    /**
     * Makes a request to {@code primary} for a full sync of the slot, or for its continuation. From then on, no
     * other node may send a full sync. See {@link SyncRequester#ask}.
     */
    public @Nullable SyncRequest ask(SlotState state, NodeId primary) {
        state.settle();
        state.dropPart();
        return requests.ask(state, primary);
    }

    /**
     * Handles the end of the stream to a node. If the slot's request was sent over this stream, it is lost.
     */
    public void streamBroken(SlotState state, NodeId to) {
        if (requests.isLost(state, to)) {
            state.sync().forgetRequest();
            state.sync().requestLost();
        }
    }

    /**
     * Stops following a node that is gone or has restarted. A complete replica stays as it is and follows nobody,
     * because it may become the slot's next primary. An incomplete replica becomes invalid.
     */
    public void sourceGone(SlotState state, NodeId gone) {
        state.settle();
        if (requests.isAsked(state, gone)) {
            state.sync().forgetRequest();
        }
        if (state.isFrom(gone) && state.phase() == Phase.SYNCING) {
            invalidate(state);
        } else if (state.isFrom(gone) && state.phase() == Phase.IN_SYNC) {
            state.become(Phase.ORPHANED);
        }
    }

    /**
     * Makes a replica from a node invalid, because the node's stream was interrupted and the replica may lack effects.
     */
    public void sourceInterrupted(SlotState state, NodeId source) {
        state.settle();
        if (state.isFrom(source)) {
            invalidate(state);
        }
    }

    /**
     * Applies a record, or notes in its stream that it was not applied. An acknowledgement covers everything that was
     * read, so it must name the slots with such records.
     */
    public void apply(SlotState state, SlotRecord record) {
        int slot = state.slot().index();
        RecordKind kind = record.kind();
        boolean applied;
        try {
            applied = apply(kind, record.from(), state, record.fields());
        } catch (RuntimeException | Error e) {
            state.slot().memory().applyFailed(e);
            log.error("Slot {}: {} can't be applied; the slot will be synced anew", slot, kind, e);
            dropBroken(state);
            record.reader().drop(slot, record.end());
            return;
        }
        if (kind != RecordKind.EFFECTS && journal.lacksValue(state.slot())) {
            record.reader().unsavedWhile(slot, () -> journal.lacksValue(state.slot()));
        }
        if (kind == RecordKind.UNFOLLOW) {
            record.reader().undrop(slot);
        } else if (!applied) {
            record.reader().drop(slot, record.end());
        } else if (kind.beginsFullSync()) {
            record.reader().undrop(slot);
        }
    }

    /**
     * Notes the progress of a full sync while a record of it is incomplete. A large value may take longer to arrive
     * than a full sync may pause.
     */
    public void arriving(SlotState state, NodeId from) {
        if (state.phase() == Phase.SYNCING && state.isFrom(from)) {
            partArrived(from, state);
        }
    }

    /** Applies a record. Returns false if the slot does not follow the sender, or can't continue with this record. */
    private boolean apply(RecordKind kind, NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        takeovers.noteNewOwner(from, state);
        if (!state.phase().isReplica()) {
            return false; // the slot table has changed since this was sent
        }
        if (kind == RecordKind.SYNC_COMPARE) {
            askAgain(from, state, record.number());
            return true;
        }
        boolean begins = kind.beginsFullSync();
        if (begins ? !requests.isAsked(state, from) : !state.isFrom(from)) {
            return false;
        }
        return switch (kind) {
            case EFFECTS -> effects(state, record);
            case STATES -> wholeStates(state, record);
            case SYNC_BEGIN -> wholeSlot(from, state, record);
            case SYNC_CHANGES -> changes(from, state, record);
            case SYNC_DIFFERENCES -> differences(from, state, record);
            case SYNC_ENTRIES -> {
                entries(from, state, record);
                yield true;
            }
            case SYNC_PIECE -> {
                piece(from, state, record);
                yield true;
            }
            case CONTINUE -> goesOn(from, state, record);
            case SYNC_END -> endSync(from, state);
            case CONFIRM -> slot.isInSync() && slot.position().sequence() >= record.number();
            case UNFOLLOW -> {
                invalidate(state);
                yield true;
            }
            case SYNC_COMPARE,
                    SYNC_REQUEST,
                    HANDOVER,
                    HELLO,
                    MERGE_ENTRIES,
                    MERGE_END,
                    PUBLISH,
                    SHARD_PUBLISH,
                    MISSED -> throw new IllegalArgumentException("unexpected record " + kind);
        };
    }

    private void entries(NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        if (slot.isInSync()) { // the replica is complete, and this node has not asked for a full sync
            return;
        }
        partArrived(from, state);
        takeStates(record, key -> {
                    key.copyTo(slot);
                    unsynced.came(slot, key.key());
                })
                .tell(journal, slot);
        state.sync().updateReservation();
    }

    private boolean endSync(NodeId from, SlotState state) {
        if (!unsynced.clear(state.slot())) {
            invalidateDiverged(state);
            return false;
        }
        synced(from, state);
        return true;
    }

    private void piece(NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        if (slot.isInSync()) { // as for other parts of a full sync
            return;
        }
        partArrived(from, state);
        state.sync().arriving = state.sync().arriving == null ? new ArrivingValue(types) : state.sync().arriving;
        ArrivingValue.Whole whole = state.sync().arriving.add(record);
        if (whole != null) {
            state.sync().arriving = null;
            KeyState.of(whole).applyTo(slot);
            state.sync().updateReservation();
            unsynced.came(slot, whole.key());
            journal.arrived(slot, whole.key());
        }
    }

    /** Asks again with a digest, because the primary can't continue from the position of this node's replica. */
    private void askAgain(NodeId from, SlotState state, long number) {
        if (requests.isNewest(state, number)) {
            requests.end(state);
            state.sync().nextForm = SyncRequest.Form.DIGEST;
            BitSet one = new BitSet();
            one.set(state.slot().index());
            requestSync.accept(from, one);
        } else if (state.phase() == Phase.SYNCING && state.isFrom(from)) {
            invalidate(state); // the request has replaced the one that this full sync belongs to
        }
    }

    /** Where a primary stands in the slot's history. The term is null if the primary is already gone. */
    private record Position(@Nullable Term term, TimelineHistory timelines, long sequence, long version) {
        void applyTo(SlotState state) {
            state.timeline().position(term, timelines, sequence, version);
        }
    }

    private Position position(NodeId primary, RecordReader record) {
        long epoch = record.number();
        Identity identity = streams.identityOf(primary);
        Term term = identity == null ? null : new Term(epoch, identity);
        return new Position(term, TimelineHistory.read(record), record.number(), record.number());
    }

    /** Applies the states in the rest of a record. The journal is still to be told. */
    private ReplacedKeys takeStates(RecordReader record, Consumer<KeyState> take) {
        ReplacedKeys replaced = new ReplacedKeys();
        while (record.hasMore()) {
            KeyState state = KeyState.read(record, types);
            take.accept(state);
            replaced.add(state);
        }
        return replaced;
    }

    /** Drops all entries, because the primary sends all of its own. */
    private boolean wholeSlot(NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        Position position = position(from, record);
        long keys = record.number();
        return beginIfItFits(state, record, () -> {
            slot.clear();
            beginFullSync(from, state, position);
            journal.cleared(slot);
            slot.expect(keys);
        });
    }

    /** Runs {@code begin} if there is room for the primary's entries. Their size ends the record. */
    private boolean beginIfItFits(SlotState state, RecordReader record, Runnable begin) {
        Slot slot = state.slot();
        long primaryBytes = record.number();
        SyncBudget.Reservation room = reserve(state, primaryBytes - slot.bytes());
        if (room == null) {
            return false;
        }
        try {
            begin.run();
        } finally {
            state.sync().reserve(room, primaryBytes); // after a fault too, so that the next phase releases it
        }
        return true;
    }

    /** Returns null, and makes the replica invalid, if there is no room. */
    private SyncBudget.@Nullable Reservation reserve(SlotState state, long moreBytes) {
        SyncBudget.Reservation room = refused.reserve(state.slot(), moreBytes);
        if (room == null) {
            requests.end(state);
            invalidate(state);
        }
        return room;
    }

    private void beginFullSync(NodeId from, SlotState state, Position position) {
        requests.end(state);
        unsynced.clear(state.slot());
        position.applyTo(state);
        state.follow(Phase.SYNCING, from, streams.identityOf(from));
        partArrived(from, state);
    }

    private void partArrived(NodeId from, SlotState state) {
        state.sync().lastPartAtNs = nanoTime.getAsLong();
        requests.heard(from);
    }

    /**
     * Drops the entries in the buckets that differ. The other entries are equal to the primary's, if they have not
     * changed since the comparison.
     */
    private boolean differences(NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        long number = record.number();
        Position position = position(from, record);
        BitSet buckets = BitSet.valueOf(record.bytes());
        if (!isAnswer(from, state, number)) {
            return false;
        }
        return beginIfItFits(state, record, () -> {
            List<byte[]> discarded = SelectiveRemoval.discard(slot, key -> buckets.get(requests.bucketOf(state, key)));
            slot.deletions().forgetAll(); // the primary's deletions follow
            beginFullSync(from, state, position);
            journal.replaced(slot, 0, discarded);
        });
    }

    /** Applies new states of a few keys, which make the replica equal to the primary's. */
    private boolean changes(NodeId from, SlotState state, RecordReader record) {
        long number = record.number();
        Position position = position(from, record);
        if (!isAnswer(from, state, number)) {
            return false;
        }
        List<KeyState> keys = new ArrayList<>();
        ReplacedKeys replaced = takeStates(record, keys::add);
        SyncBudget.Reservation room = reserve(
                state,
                keys.stream().mapToLong(key -> key.addedBytes(state.slot())).sum());
        if (room == null) {
            return false;
        }
        try (room) {
            requests.end(state);
            requests.heard(from);
            keys.forEach(key -> key.applyTo(state.slot()));
        }
        position.applyTo(state);
        replaced.tell(journal, state.slot());
        synced(from, state);
        return true;
    }

    /** Follows the primary without a full sync, because this node's replica is equal to the primary's. */
    private boolean goesOn(NodeId from, SlotState state, RecordReader record) {
        Slot slot = state.slot();
        long number = record.number();
        Position position = position(from, record);
        if (number == 0) {
            boolean isPart = state.phase() == Phase.SYNCING;
            if (isPart
                    || slot.size() > 0
                    || slot.position().sequence() != position.sequence
                    || slot.position().lastVersion() != position.version) {
                invalidate(state); // the replica has changed since the request
                return false;
            }
        } else if (!isAnswer(from, state, number)) {
            return false;
        }
        requests.end(state);
        requests.heard(from);
        position.applyTo(state);
        synced(from, state);
        return true;
    }

    /**
     * Whether to accept an answer that relies on the slot's contents at the time of the request. If not, and if no
     * other answer will come, the replica becomes invalid.
     */
    private boolean isAnswer(NodeId from, SlotState state, long number) {
        if (!requests.isNewest(state, number)) { // another answer will come
            if (state.phase() == Phase.SYNCING && state.isFrom(from)) {
                invalidate(state); // the next records belong to this answer, and not to the full sync that has begun
            }
            return false;
        }
        if (requests.isUnchanged(state)) {
            return true;
        }
        log.debug("Slot {} has changed since {} was asked for it", state.slot().index(), from.hex());
        requests.end(state);
        state.sync().nextForm = SyncRequest.Form.WHOLE;
        invalidate(state);
        return false;
    }

    private void synced(NodeId from, SlotState state) {
        state.follow(Phase.IN_SYNC, from, streams.identityOf(from));
        journal.completed(state.slot());
        listener.inventoryChanged();
    }

    /** Whether the record is the next one. If there is a gap, the replica becomes invalid. */
    private boolean isNext(SlotState state, long sequence) {
        Slot slot = state.slot();
        if (sequence == slot.position().sequence() + 1) {
            return true;
        }
        gaps.increment();
        log.warn(
                "Slot {}: effect {} came after {}",
                slot.index(),
                sequence,
                slot.position().sequence());
        invalidate(state);
        return false;
    }

    private boolean effects(SlotState state, RecordReader fields) {
        Slot slot = state.slot();
        EffectsRecord record = EffectsRecord.read(slot.index(), fields);
        if (!isNext(state, record.sequence())) {
            return false;
        }
        Effects applied = effects.get();
        applied.begin(slot);
        try {
            if (!apply(state, record, applied)) {
                return false;
            }
            slot.position().sequence(record.sequence(), record.version());
            journal.applied(applied, record.nowMs());
        } finally {
            applied.clear(); // a large value must not stay in memory until the next record
            record.effects().forEach(effect -> effect.value().end());
        }
        recordsApplied.increment();
        return true;
    }

    /** Runs the commands of a record and collects them. Returns false if one failed, so that the replica is void. */
    private boolean apply(SlotState state, EffectsRecord record, Effects applied) {
        Slot slot = state.slot();
        for (Effect effect : record.effects()) {
            byte[][] command = effect.wordsWithGap();
            String error = applier.apply(slot, effect.version(), record.nowMs(), command, effect.value());
            if (error != null && !isStateToCome(slot, command)) {
                log.error(
                        "Slot {}: {} of its primary fails here: {}",
                        slot.index(),
                        DatabaseEffects.nameOf(command),
                        error);
                journal.becameUncertain(slot);
                invalidateDiverged(state);
                return false;
            }
            // Effects holds only one borrowed value, so a record with several effects copies its values.
            applied.add(effect.version(), record.effects().size() == 1 ? command : effect.words(), slot.database());
            applied.borrow(effect.value());
        }
        return true;
    }

    private boolean wholeStates(SlotState state, RecordReader record) {
        Slot slot = state.slot();
        long sequence = record.number();
        long version = record.number();
        if (!isNext(state, sequence)) {
            return false;
        }
        ReplacedKeys replaced = new ReplacedKeys();
        boolean cleared = false;
        while (record.hasMore()) {
            switch (EffectPublisher.StateMark.read(record)) {
                case CLEAR -> {
                    slot.flush(version, false);
                    unsynced.clear(slot);
                    cleared = true;
                }
                case KEY -> {
                    KeyState key = KeyState.read(record, types);
                    key.applyTo(slot);
                    unsynced.came(slot, key.key());
                    if (StoredKey.isWildcard(key.key())) {
                        unsynced.flushed(slot, StoredKey.databaseOf(key.key()));
                    }
                    replaced.add(key);
                }
                case null -> throw new NullPointerException(); // with this case, javac demands all others
            }
        }
        slot.position().sequence(sequence, version);
        if (cleared) {
            journal.cleared(slot);
        }
        replaced.tell(journal, slot);
        recordsApplied.increment();
        return true;
    }

    private void invalidate(SlotState state) {
        state.invalidate();
        listener.inventoryChanged();
    }

    /**
     * Makes a replica invalid in which an effect has failed. Its entries are only useful for a comparison.
     */
    private void invalidateDiverged(SlotState state) {
        Slot slot = state.slot();
        failedEffects.increment();
        log.warn("Slot {}: the replica differs from its primary, and will be compared", slot.index());
        unsynced.clear(slot);
        invalidate(state);
        state.timeline().forgetPosition();
        slot.markInconsistent();
    }

    /**
     * Whether a command may have failed because the state of its key is still to come. This is possible while the
     * replica is incomplete. Such a replica receives only commands with one key.
     */
    private boolean isStateToCome(Slot slot, byte[][] command) {
        if (slot.isInSync()) {
            return false;
        }
        byte[][] keys = keysOf.apply(command);
        return keys.length == 1 && unsynced.add(slot, keys[0]);
    }

    /** Clears a replica after a fault, because its contents are useless. */
    private void dropBroken(SlotState state) {
        if (state.phase().isReplica()) {
            invalidate(state);
            requests.end(state);
            state.slot().clear();
            state.timeline().forgetPosition();
            journal.cleared(state.slot());
        }
    }
}
