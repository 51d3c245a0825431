package dev.rondo.server.cluster.table;

import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.replication.replica.RefusedSyncs;
import java.util.BitSet;
import java.util.function.LongSupplier;

/** Tells the planner how much memory this node has, and what each slot takes. Thread-safe. It takes no slot lock. */
public final class MemoryReporter {
    /** A change is news if it exceeds the limit divided by this number. */
    private static final int NEWS_DIVISOR = 100;

    private final Keyspace keyspace;
    private final NodeMemory memory;
    private final RefusedSyncs refusedSyncs;
    private final LongSupplier diskBytes;
    private volatile MemoryReport last = MemoryReport.UNKNOWN;

    /** @param diskBytes the {@link DiskCapacity} */
    public MemoryReporter(Keyspace keyspace, RefusedSyncs refusedSyncs, LongSupplier diskBytes) {
        this.diskBytes = diskBytes;
        this.keyspace = keyspace;
        this.memory = keyspace.memory();
        this.refusedSyncs = refusedSyncs;
    }

    public MemoryReport report() {

        MemoryReport report = new MemoryReport(
                memory.policy().nominalLimitBytes(),
                memory.policy().nominalRefillBytes(),
                refillBytes(),
                watermarkBytes(),
                memory.usage().storedBytes(),
                evicts(),
                SlotSizes.of(slot -> keyspace.slot(slot).bytes()),
                refusedSlots());
        last = report;
        return report;
    }

    /** Whether the planner should get a new report. */
    public boolean hasChanged() {
        MemoryReport known = last;
        long stepBytes = known.limitBytes() / NEWS_DIVISOR;
        return memory.policy().nominalLimitBytes() != known.limitBytes()
                || evicts() != known.evicts()
                || Math.abs(memory.usage().storedBytes() - known.usedBytes()) > stepBytes
                || Math.abs(watermarkBytes() - known.watermarkBytes()) > stepBytes
                || Math.abs(refillBytes() - known.refillBytes()) > stepBytes
                || !refusedSlots().equals(known.refused());
    }

    private long refillBytes() {
        return Math.min(memory.policy().nominalRefillBytes(), diskBytes.getAsLong());
    }

    private long watermarkBytes() {
        return Math.min(memory.policy().watermarkBytes(), diskBytes.getAsLong());
    }

    /** Evictions don't help if the disk is full before the memory. */
    private boolean evicts() {
        return memory.policy().isCache()
                && diskBytes.getAsLong() >= memory.policy().watermarkBytes();
    }

    /** A failover may have made this node the primary of a slot that it has refused. */
    private BitSet refusedSlots() {
        BitSet slots = new BitSet();
        refusedSyncs.unplaceable().stream()
                .filter(slot -> !keyspace.slot(slot).isInSync())
                .forEach(slots::set);
        return slots;
    }
}
