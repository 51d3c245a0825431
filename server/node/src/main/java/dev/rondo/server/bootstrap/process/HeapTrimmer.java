package dev.rondo.server.bootstrap.process;

import static dev.rondo.server.jvm.JvmOptions.isOn;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Threads;
import dev.rondo.runtime.Worker;
import dev.rondo.server.keyspace.NodeMemory;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Asks for a collection when much data has gone, or after MEMORY PURGE. The JVM then gives the free parts of the heap
 * back to the system. A quiet node would otherwise keep them for minutes. Confined to one thread.
 */
public final class HeapTrimmer {
    /** Minimum time between two trims. Data must also be gone for this time. It is jemalloc's default for Redis. */
    static final long DELAY_NS = TimeUnit.SECONDS.toNanos(10);
    /** The pause after a trim is at least this many times as long as the trim. Any client may ask for trims. */
    private static final int PAUSE_FACTOR = 9;
    /** A smaller gain is not worth a collection, unless somebody asks for it. */
    static final long MIN_GAIN_BYTES = 64 << 20;

    /** The heap of a JVM. */
    interface Collector {
        /** Starts to collect garbage, and to give back what is free afterwards. */
        void trim();

        boolean isTrimming();
    }

    private final Collector heap;
    private final NodeMemory memory;
    private long trimBeganAtNs;
    private long nextTrimAtNs;
    private long keptDataAtNs; // when the node last had most of its data
    private long mostUsedBytes; // since the last trim

    HeapTrimmer(Collector heap, NodeMemory memory, long nowNs) {
        this.heap = heap;
        this.memory = memory;
        this.nextTrimAtNs = nowNs;
        this.keptDataAtNs = nowNs;
    }

    /**
     * The trimmer for a JVM that nothing else uses. Returns nothing if a collection on request would stop the node: the
     * others could take it for dead.
     */
    public static Optional<HeapTrimmer> ofJvm(NodeRuntime runtime, NodeMemory memory) {
        boolean isConcurrent =
                isOn("UseZGC") || (isOn("ExplicitGCInvokesConcurrent") && (isOn("UseShenandoahGC") || isOn("UseG1GC")));
        return isConcurrent
                ? Optional.of(new HeapTrimmer(new JvmCollector(runtime), memory, runtime.nanoTime()))
                : Optional.empty();
    }

    /** Must be called several times a second. */
    public void tick(long nowNs) {
        if (heap.isTrimming()) {
            nextTrimAtNs = nowNs + Math.max(DELAY_NS, PAUSE_FACTOR * (nowNs - trimBeganAtNs));
            return;
        }
        long usedBytes = memory.usage().usedBytes();
        mostUsedBytes = Math.max(mostUsedBytes, usedBytes);
        if (mostUsedBytes - usedBytes < Math.max(MIN_GAIN_BYTES, mostUsedBytes / 2)) {
            keptDataAtNs = nowNs;
        }
        boolean hasLostData = nowNs - keptDataAtNs >= DELAY_NS;
        if (nowNs - nextTrimAtNs >= 0 && (memory.allocator().takePurgeRequest() || hasLostData)) {
            trimBeganAtNs = nowNs;
            nextTrimAtNs = nowNs + DELAY_NS;
            keptDataAtNs = nowNs;
            mostUsedBytes = usedBytes;
            heap.trim();
        }
    }

    private static final class JvmCollector implements Collector {
        private final Threads threads;
        private @Nullable Worker thread;

        JvmCollector(Threads threads) {
            this.threads = threads;
        }

        @Override
        public void trim() {
            thread = threads.spawn("trim-heap", JvmCollector::collect);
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
