package dev.rondo.server.bootstrap.process;

import static dev.rondo.server.jvm.JvmOptions.isOn;

import dev.rondo.server.keyspace.MemoryUse;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Gives unused parts of the heap back to the system. The JVM alone would wait for about an hour. Taking the memory
 * again costs page faults. So there must be a reason: much data has gone, the node rests, or MEMORY PURGE asks for it.
 * Confined to one thread.
 */
final class HeapTrimmer {
    /** Minimum time between two trims. Data must also be gone for this time. It is jemalloc's default for Redis. */
    static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(10);
    /** The pause after a trim is at least this many times as long as the trim. Any client may ask for trims. */
    private static final int PAUSE_FACTOR = 9;
    /**
     * For how long clients must leave the node alone. The heap must not grow meanwhile, as it does during a full sync.
     */
    static final long CALM_NS = TimeUnit.SECONDS.toNanos(60);
    /** A smaller gain is not worth a collection, unless somebody asks for it. */
    static final long MIN_GAIN_BYTES = 64 << 20;

    /** The heap of a JVM. */
    interface Heap {
        /** The memory that the heap has taken from the system. */
        long committedBytes();

        /** Starts to collect garbage, and to give back what is free afterwards. */
        void trim();

        boolean isTrimming();
    }

    private final Heap heap;
    private final MemoryUse memory;
    private final BooleanSupplier hasNoClients;
    private long trimBeganAtNs;
    private long nextTrimAtNs;
    private long keptDataAtNs; // when the node last had most of its data
    private long workedAtNs;
    private long lastCommittedBytes;
    private long mostUsedBytes; // since the last trim
    private long leastCommittedBytes; // since the last trim

    HeapTrimmer(Heap heap, MemoryUse memory, BooleanSupplier hasNoClients, long nowNs) {
        this.heap = heap;
        this.memory = memory;
        this.hasNoClients = hasNoClients;
        this.nextTrimAtNs = nowNs;
        this.keptDataAtNs = nowNs;
        this.workedAtNs = nowNs;
        this.leastCommittedBytes = heap.committedBytes();
    }

    /**
     * The trimmer for a JVM that nothing else uses. Returns null if a collection on request would stop the node: the
     * others could take it for dead.
     */
    static @Nullable HeapTrimmer ofJvm(MemoryUse memory, BooleanSupplier hasNoClients) {
        boolean isConcurrent =
                isOn("UseZGC") || (isOn("ExplicitGCInvokesConcurrent") && (isOn("UseShenandoahGC") || isOn("UseG1GC")));
        return isConcurrent ? new HeapTrimmer(new JvmHeap(), memory, hasNoClients, System.nanoTime()) : null;
    }

    /** Must be called several times a second. */
    void tick(long nowNs) {
        if (heap.isTrimming()) {
            nextTrimAtNs = nowNs + Math.max(PATIENCE_NS, PAUSE_FACTOR * (nowNs - trimBeganAtNs));
            return;
        }
        long usedBytes = memory.usedBytes();
        long committedBytes = heap.committedBytes();
        mostUsedBytes = Math.max(mostUsedBytes, usedBytes);
        leastCommittedBytes = Math.min(leastCommittedBytes, committedBytes);
        if (mostUsedBytes - usedBytes < Math.max(MIN_GAIN_BYTES, mostUsedBytes / 2)) {
            keptDataAtNs = nowNs;
        }
        if (!hasNoClients.getAsBoolean() || committedBytes > lastCommittedBytes) {
            workedAtNs = nowNs;
        }
        lastCommittedBytes = committedBytes;
        boolean hasLostData = nowNs - keptDataAtNs >= PATIENCE_NS;
        boolean hasGrown = committedBytes - leastCommittedBytes >= Math.max(MIN_GAIN_BYTES, usedBytes / 4);
        boolean rests = hasGrown && nowNs - workedAtNs >= CALM_NS;
        if (nowNs - nextTrimAtNs >= 0 && (memory.takePurgeRequest() || hasLostData || rests)) {
            trimBeganAtNs = nowNs;
            nextTrimAtNs = nowNs + PATIENCE_NS;
            keptDataAtNs = nowNs;
            mostUsedBytes = usedBytes;
            leastCommittedBytes = Long.MAX_VALUE;
            heap.trim();
        }
    }

    private static final class JvmHeap implements Heap {
        private @Nullable Thread thread;

        @Override
        public long committedBytes() {
            return Runtime.getRuntime().totalMemory();
        }

        @Override
        public void trim() {
            thread = new Thread(JvmHeap::collect, "trim-heap");
            thread.setDaemon(true);
            thread.start();
        }

        /** If Shenandoah finds many empty regions, it leaves the half-empty ones to the next collection. */
        private static void collect() {
            System.gc();
            System.gc();
        }

        @Override
        public boolean isTrimming() {
            return thread != null && thread.isAlive();
        }
    }
}
