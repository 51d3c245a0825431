package dev.rondo.server.engine;

import dev.rondo.runtime.Heap;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.jvm.Sizing;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.MemoryLimits;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Measures how much data the JVM's heap has room for, and passes the limit to {@link MemoryLimits}. A JVM with a heap
 * full of data does nothing but collect garbage. The limit prevents this, whatever clients write.
 *
 * <p>Garbage collections leave more memory in use than the memory accounting knows of, such as the JVM's own objects.
 * The limit is reduced by this surplus. The minimum of the last three collections counts, because most collectors also
 * leave garbage.
 */
public final class HeapMeter implements AutoCloseable {
    /** Maximum part of the heap to use. Beyond it, collectors take more and more time. */
    private static final double MOST_USED = 0.85;
    /** The part of the heap beyond that for clients, and for writes that other nodes have accepted. */
    private static final double HEADROOM = 0.05;

    private static final int COLLECTIONS = 3;
    /**
     * The least surplus, but at most a quarter of the heap. Clients can fill a small heap before the first measurement.
     * Later ones can be too low: the accounting counts the gaps behind large arrays, and Shenandoah's figure does not.
     */
    private static final long ASSUMED_SURPLUS_BYTES = 32L << 20;

    /** For how long a measurement may keep a node with little data from taking more. */
    static final long TRUSTED_NS = TimeUnit.SECONDS.toNanos(10);
    /** While the heap counts as full, the meter asks this often for a collection, unless there was one anyway. */
    static final long REMEASURE_NS = TimeUnit.MINUTES.toNanos(5);

    /** The first time comes sooner if the surplus is large. A huge value is such a surplus, but only while it loads. */
    static final long CONFIRM_NS = TimeUnit.SECONDS.toNanos(2);

    /** For so long, writes wait instead of being refused if only a large surplus makes the heap full. */
    static final long UNCONFIRMED_NS = 4 * CONFIRM_NS;

    private static final long NS_BETWEEN_WARNINGS = TimeUnit.MINUTES.toNanos(1);
    private static final Logger log = LoggerFactory.getLogger(HeapMeter.class);

    private final NodeRuntime runtime;
    private final NodeMemory memory;
    private final long heapBytes;
    private final long[] surplus = new long[COLLECTIONS]; // guarded by this
    private int collections; // guarded by this
    private long measuredAtNs; // or when a measurement was asked for; guarded by this
    private long measuredWithBytes; // the size of the data then; guarded by this
    private boolean hasAsked; // for a collection, since the heap became full; guarded by this
    private volatile Runnable stopListening = () -> {};
    private long hadRoomAtNs;
    private long warnedAtNs;

    /** Measures nothing before {@link #start}. */
    public HeapMeter(NodeRuntime runtime, NodeMemory memory) {
        this(runtime, memory, Runtime.getRuntime().maxMemory());
    }

    public HeapMeter(NodeRuntime runtime, NodeMemory memory, long heapBytes) {
        this.runtime = runtime;
        this.measuredAtNs = runtime.nanoTime();
        this.hadRoomAtNs = runtime.nanoTime();
        this.warnedAtNs = runtime.nanoTime() - NS_BETWEEN_WARNINGS;
        this.memory = memory;
        this.heapBytes = heapBytes;
        Arrays.fill(surplus, assumedSurplus());
    }

    private long assumedSurplus() {
        return Math.min(ASSUMED_SURPLUS_BYTES, heapBytes / 4);
    }

    /** Sets the first limit, and starts to listen to the garbage collectors. */
    public void start() {
        tick();
        Heap heap = runtime.heap();
        stopListening = heap.afterFullCollections(leftBytes -> collected(leftBytes, heap::usedBytes));
    }

    /**
     * Called soon after a collection of all objects.
     *
     * @param leftBytes what the collection has left. The surplus can't be more. So a large value that has caused the
     *     collection is no surplus, even if it is not counted yet, or deleted already
     * @param usedBytes tells how much of the heap is in use now. The figure that the collector reports would not do:
     *     clients may have added data since then, and the surplus would seem smaller than it is.
     */
    synchronized void collected(long leftBytes, LongSupplier usedBytes) {
        long countedBytes = memory.usage().usedBytes(); // first, for the same reason
        long uncountedBytes = Math.min(leftBytes, usedBytes.getAsLong() - countedBytes);
        surplus[collections++ % COLLECTIONS] = Math.max(assumedSurplus(), uncountedBytes);
        measuredAtNs = runtime.nanoTime();
        measuredWithBytes = memory.usage().dataBytes();
    }

    /**
     * Forgets a large surplus that may be gone. Most collectors collect all objects only when the heap is full. So a
     * limit that is too low would prevent the collection that corrects it.
     */
    synchronized void forgetOutdated(long nowNs) {
        long usedBytes = memory.usage().usedBytes();
        long dataBytes = memory.usage().dataBytes();
        boolean isFullWithLittle = usedBytes < heapBytes / 4 && usedBytes > heapBytes * MOST_USED - minSurplus();
        hasAsked &= memory.policy().isHeapFull();
        long pauseNs = !hasAsked && isSurplusLarge() ? CONFIRM_NS : REMEASURE_NS;
        if (measuredWithBytes - dataBytes > Math.max(dataBytes, assumedSurplus())) {
            Arrays.fill(surplus, assumedSurplus());
            measuredWithBytes = 0;
        } else if (isFullWithLittle && nowNs - measuredAtNs >= TRUSTED_NS) {
            surplus[collections % COLLECTIONS] = assumedSurplus(); // the next measurement replaces it
        } else if (memory.policy().isHeapFull() && nowNs - measuredAtNs >= pauseNs) {
            hasAsked = true;
            measuredAtNs = nowNs;
            memory.allocator().requestPurge();
        }
    }

    /** Updates the limit. Must be called several times a second, after the memory accounting is updated. */
    public void tick() {
        tick(runtime.nanoTime());
    }

    void tick(long nowNs) {
        forgetOutdated(nowNs);
        // G1 may measure nothing before the heap is full, so the Raft logs count at once.
        long surplusBytes =
                Math.max(minSurplus(), assumedSurplus() + memory.usage().logBytes());
        hadRoomAtNs = memory.policy().isHeapFull() ? hadRoomAtNs : nowNs;
        memory.limits().markHeapUnconfirmed(isSurplusLarge() && nowNs - hadRoomAtNs < UNCONFIRMED_NS);
        memory.limits().heapBytes((long) (heapBytes * MOST_USED) - surplusBytes);
        memory.limits().nominalHeapBytes((long) (heapBytes * MOST_USED) - assumedSurplus());
        memory.limits().headroomBytes((long) (heapBytes * HEADROOM));
        memory.limits().defaultLimitBytes(Sizing.dataIn(heapBytes));
        if (memory.policy().isLimitedByHeap() && nowNs - warnedAtNs >= NS_BETWEEN_WARNINGS) {
            warnedAtNs = nowNs;
            log.warn(
                    "The heap of {} MB is nearly full, {} MB of it with data: writes that need memory are refused, or"
                            + " make room as maxmemory-policy says. Give the node more memory, or set maxmemory",
                    heapBytes >> 20,
                    memory.usage().dataBytes() >> 20);
        }
    }

    /** A concurrent collection also leaves all the garbage that fast writes have made meanwhile. */
    private boolean isSurplusLarge() {
        return minSurplus() > 2 * assumedSurplus();
    }

    private synchronized long minSurplus() {
        long least = Long.MAX_VALUE;
        for (long bytes : surplus) {
            least = Math.min(least, bytes);
        }
        return least;
    }

    @Override
    public void close() {
        stopListening.run();
    }
}
