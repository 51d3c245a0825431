package dev.rondo.server.replication.replica;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.SlotRecord;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.StreamReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the records of a slot while a script reads the slot. When the script ends, the records are applied before
 * anyone else can use the slot.
 *
 * <p>Waiting records are not acknowledged, and neither is anything that follows them in their stream. So the wait is
 * limited in time and in bytes. Above a limit, the script loses the slot.
 */
public final class DeferredRecords {
    private static final Logger log = LoggerFactory.getLogger(DeferredRecords.class);
    /**
     * Maximum time for which records wait for a script. It is checked with each message, and an idle sender sends one
     * each second. The sender's clients may wait for the acknowledgement, so this is far below their timeout.
     */
    private static final long MAX_WAIT_NS = 500_000_000;

    /** Maximum number of bytes that are not acknowledged because of waiting records. */
    private final long maxBytes;

    private final LongSupplier nanoTime;
    private final SlotStates states;
    private final ReplicaApplier replicaApplier;
    private final Consumer<Set<NodeId>> whenApplied;

    /**
     * Starts without records.
     *
     * @param replicaApplier applies the records
     * @param whenApplied is told whose records have waited and are applied now. Called under the lock of the slot.
     */
    public DeferredRecords(
            ReplicationSettings settings,
            SlotStates states,
            ReplicaApplier replicaApplier,
            Consumer<Set<NodeId>> whenApplied) {
        this.maxBytes = settings.backlogBytes() / 2; // above the backlog, the peer sends no full syncs
        this.nanoTime = settings.runtime()::nanoTime;
        this.states = states;
        this.replicaApplier = replicaApplier;
        this.whenApplied = whenApplied;
    }

    /**
     * Keeps the current record of a stream for later if a script reads the (locked) slot. Returns false if the record
     * must be applied now.
     */
    public boolean keeps(SlotState state, SlotRecord record) {
        Slot slot = state.slot();
        if (!slot.isOccupied() || !state.phase().isReplica()) {
            return false;
        }
        if (record.fields().remaining() > maxBytes) {
            slot.displace();
            return false;
        }
        List<SlotRecord> waiting = state.waiting;
        if (waiting == null) {
            waiting = new ArrayList<>();
            slot.whenReleased(() -> catchUp(state));
            state.waiting = waiting;
        }
        waiting.add(record.copy());
        record.reader().await(slot, record.end(), nanoTime.getAsLong());
        return true;
    }

    /** Applies the records that have waited for a script. Runs under the slot's lock, on any thread. */
    private void catchUp(SlotState state) {
        List<SlotRecord> records = Objects.requireNonNull(state.waiting);
        state.waiting = null;
        Set<NodeId> senders = new HashSet<>();
        for (SlotRecord each : records) {
            replicaApplier.apply(state, each);
            each.reader().applied(each.end());
            senders.add(each.from());
        }
        whenApplied.accept(senders);
    }

    /** Takes slots from scripts that keep records of a stream waiting for too long. Takes the locks of these slots. */
    public void endLongWaits(StreamReader reader) {
        Slot before = null;
        for (Slot late = overdue(reader); late != null; late = overdue(reader)) {
            if (late == before) {
                throw new IllegalStateException("the waiting records of slot " + late.index() + " are lost");
            }
            log.info("Slot {} is taken from a script that has read it for too long", late.index());
            late.lock();
            try {
                states.of(late).settle(); // does nothing if the script has just ended
            } finally {
                late.unlock();
            }
            before = late;
        }
    }

    private @Nullable Slot overdue(StreamReader reader) {
        return reader.overdue(nanoTime.getAsLong(), MAX_WAIT_NS, maxBytes);
    }
}
