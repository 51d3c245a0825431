package dev.rondo.server.replication.merge;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.fullsync.FullSyncSender;
import dev.rondo.server.replication.proto.ReplicationProtos.MergeAnswer;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.Streams;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the entries and deletions of slots that this node lost in a merge to the winner, chunk by chunk, until the
 * winner has taken them all as the slots' primary. Confined to the sync thread.
 */
public final class MergeSender {
    private static final Logger log = LoggerFactory.getLogger(MergeSender.class);
    /**
     * An answer counts as lost if it has not arrived this long after the winner applied everything. Then the merge is
     * repeated.
     */
    private static final long ANSWER_NS = 1_000_000_000;

    /** A merge is repeated after this time if the winner had no memory for it. */
    private static final long NO_MEMORY_PAUSE_NS = 10_000_000_000L;

    /** The slots that one winner gets. */
    private static final class Merge {
        final List<Slot> slots;
        final NodeId winner;
        final Consumer<Boolean> after;
        final long number;

        @Nullable PeerStream stream;

        int next;
        long cursor;
        long tombstone;
        /** The offset up to which the winner must apply the stream. */
        long end;

        long sentAtNs;
        int answers;
        int taken;
        boolean lacksMemory;

        Merge(List<Slot> slots, NodeId winner, Consumer<Boolean> after, long number) {
            this.number = number;
            this.slots = slots;
            this.winner = winner;
            this.after = after;
        }
    }

    private final ReplicationSettings settings;
    private final Streams streams;
    private final FullSyncSender fullSyncs;
    private final SlotStates states;
    private final BooleanSupplier requiresConfirmation;
    private final RecordWriter end = new RecordWriter();
    private long lastNumber;
    private final Queue<Merge> queue = new ArrayDeque<>();

    public MergeSender(
            ReplicationSettings settings,
            Streams streams,
            FullSyncSender fullSyncs,
            SlotStates states,
            BooleanSupplier requiresConfirmation) {
        this.settings = settings;
        this.streams = streams;
        this.fullSyncs = fullSyncs;
        this.states = states;
        this.requiresConfirmation = requiresConfirmation;
    }

    public boolean isEmpty() {
        return queue.isEmpty();
    }

    /**
     * Queues slots. Calls {@code after} with true when the winner has all their entries, and with false if the merge
     * fails.
     */
    public void add(List<Slot> slots, NodeId winner, Consumer<Boolean> after) {
        queue.add(new Merge(slots, winner, after, ++lastNumber));
    }

    /** Sends one chunk to each winner that has room. Returns false if there was none. */
    public boolean step() {
        boolean progress = false;
        for (int left = queue.size(); left > 0; left--) {
            Merge merge = queue.remove();
            try {
                progress |= step(merge);
            } catch (RuntimeException | Error e) {
                log.error("The merge of {} slots fails; it is made again", merge.slots.size(), e);
                merge.after.accept(false);
            }
        }
        return progress;
    }

    private boolean step(Merge merge) {
        PeerStream stream = streams.to(merge.winner);
        if (merge.stream == null) {
            merge.stream = stream;
        }
        if (stream == null || merge.stream != stream) { // the entries that were sent may be lost
            merge.after.accept(false);
            return false;
        }
        boolean progress = true;
        if (merge.next < merge.slots.size()) {
            progress = sendNext(merge, stream);
            queue.add(merge);
        } else if (merge.answers == merge.slots.size() && !merge.lacksMemory || isOverdue(merge, stream)) {
            merge.after.accept(merge.taken == merge.slots.size());
        } else {
            progress = false;
            queue.add(merge);
        }
        return progress;
    }

    /** Whether the winner has applied everything, and the wait for its answers or its memory is over. */
    private boolean isOverdue(Merge merge, PeerStream stream) {
        long nowNs = settings.runtime().nanoTime();
        if (stream.acknowledged() < merge.end) {
            merge.sentAtNs = nowNs;
        }
        return nowNs - merge.sentAtNs > (merge.lacksMemory ? NO_MEMORY_PAUSE_NS : ANSWER_NS);
    }

    /** Handles the winner's answer for one slot. */
    public void answered(MergeAnswer answer) {
        for (Merge merge : queue) {
            if (merge.number == answer.getNumber()) {
                merge.answers++;
                merge.taken += answer.getTaken() ? 1 : 0;
                merge.lacksMemory |= answer.getLacksMemory();
            }
        }
    }

    /** Each record names the last acknowledged write, because two merges of one slot can overlap. */
    private void beginEntries(RecordWriter record, Slot slot) {
        record.begin(RecordKind.MERGE_ENTRIES).number(slot.index());
        if (requiresConfirmation.getAsBoolean()) {
            long sequence = states.of(slot).timeline().isOnlyFromDisk()
                    ? 0
                    : slot.position().acknowledgedSequence();
            record.put((byte) 1)
                    .fixed(states.of(slot).timeline().timelines().branchOf(sequence))
                    .number(sequence);
        } else {
            record.put((byte) 0);
        }
    }

    private boolean sendNext(Merge merge, PeerStream stream) {
        if (stream.roomBelow(settings.backlogBytes()) <= 0) {
            return false;
        }
        Slot slot = merge.slots.get(merge.next);
        slot.lock();
        try {
            long lastTombstone = FullSyncSender.deletions(slot); // nothing is deleted here any more
            if (merge.tombstone < lastTombstone) {
                merge.tombstone =
                        fullSyncs.sendDeletions(slot, stream, merge.tombstone, lastTombstone, this::beginEntries);
            } else {
                merge.cursor = fullSyncs.sendChunk(slot, stream, merge.cursor, this::beginEntries, entry -> false);
                if (merge.cursor == 0) {
                    end.begin(RecordKind.MERGE_END).number(slot.index()).number(merge.number);
                    end.end();
                    stream.append(end);
                    merge.next++;
                    merge.tombstone = 0;
                }
            }
        } finally {
            slot.unlock();
        }
        merge.end = stream.end();
        merge.sentAtNs = settings.runtime().nanoTime();
        return true;
    }
}
