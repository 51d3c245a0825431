package dev.rondo.server.memory;

import java.util.BitSet;

/**
 * The limits that are set for the memory of a node: by its directives, by the size of its heap, and by the other nodes.
 * This class only keeps them. {@link MemoryPolicy} tells what follows from them. Thread-safe.
 */
public final class MemoryLimits {
    /** Who evicts when this node is above its limit. */
    public enum Evictors {
        /** This node has no replicas. It evicts at once. */
        ALONE,
        /** This node has replicas, but their primaries can't evict. It evicts what the owners of its slots request. */
        ONLY_THIS_NODE,
        /** The primaries of its replicas evict their shares too. */
        ALL_PRIMARIES
    }

    volatile EvictionRules rules = EvictionRules.NONE;
    volatile EffectCarrier carrier = EffectCarrier.FILE;

    volatile long heapBytes = Long.MAX_VALUE;
    volatile long nominalHeapBytes = Long.MAX_VALUE;
    volatile long defaultLimitBytes = Long.MAX_VALUE;
    volatile long headroomBytes;
    volatile boolean isHeapUnconfirmed;

    volatile long maxGrowthBytes = Long.MAX_VALUE;
    volatile long maxWriteBytes = Long.MAX_VALUE;
    volatile long keptForWritesBytes;
    volatile Evictors evictors = Evictors.ALONE;
    volatile BitSet fullSlots = new BitSet();

    // ---- from the directives ----

    /** Maxmemory and the rules of eviction. */
    public EvictionRules rules() {
        return rules;
    }

    public void rules(EvictionRules newRules) {
        rules = newRules;
    }

    /** Must be called before the first write. */
    public void carrier(EffectCarrier ofNode) {
        carrier = ofNode;
    }

    // ---- from the measurements of the heap ----

    /** Sets how many bytes can be stored before the heap is full. Must be called regularly. */
    public void heapBytes(long bytes) {
        heapBytes = bytes;
    }

    /** Sets what the heap can hold if the JVM needs no more for itself than usual. */
    public void nominalHeapBytes(long bytes) {
        nominalHeapBytes = bytes;
    }

    /** Sets the limit that applies while maxmemory is 0. */
    public void defaultLimitBytes(long bytes) {
        defaultLimitBytes = bytes;
    }

    /** Sets how much of the heap is still there for clients and replication when it is full. */
    public void headroomBytes(long bytes) {
        headroomBytes = bytes;
    }

    /** Sets whether the last measurements of the heap may have counted much garbage. */
    public void markHeapUnconfirmed(boolean yes) {
        isHeapUnconfirmed = yes;
    }

    // ---- from the reports of other nodes ----

    /**
     * Sets the allowance for writes.
     *
     * @param totalBytes the limit for {@link MemoryUsage#growthBytes}
     * @param atOnceBytes the limit for a single write; deletions don't raise it, because they may be on other replicas
     */
    public void allowGrowthTo(long totalBytes, long atOnceBytes) {
        maxGrowthBytes = totalBytes;
        maxWriteBytes = Math.max(0, atOnceBytes);
    }

    /** Sets how much of the free heap is kept from clients, because a primary may write it at any time. */
    public void keptForWritesBytes(long bytes) {
        keptForWritesBytes = bytes;
    }

    public void evictors(Evictors who) {
        evictors = who;
    }

    /**
     * Sets the slots with a replica on a {@linkplain MemoryPolicy#isFull full} node. The set must not change any more.
     */
    public void fullSlots(BitSet slots) {
        fullSlots = slots;
    }
}
