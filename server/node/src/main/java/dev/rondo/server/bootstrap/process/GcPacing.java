package dev.rondo.server.bootstrap.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.rondo.server.jvm.JvmOptions;
import dev.rondo.server.keyspace.NodeMemory;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Optional;

/**
 * Tells Shenandoah at which size of the heap to start a collection. The heap may be as large as the machine, but the
 * process takes only the data and a budget for garbage. So its size follows maxmemory, also after CONFIG SET. Confined
 * to one thread.
 */
public final class GcPacing {
    /** The flags that keep the process close to its data. Most are experimental. */
    public static final List<String> FLAGS = List.of(
            // The heuristics stay the default. In a full heap, "compact" moves more objects than there is room for.
            // By default, a quarter of each region may stay garbage, and empty regions are kept for five minutes.
            "-XX:ShenandoahGarbageThreshold=10",
            // While the data grows, the collector takes new regions instead of empty ones. So these must go soon.
            "-XX:ShenandoahUncommitDelay=1000",
            // The allocation buffers of threads would grow with the heap, and use up the budget while they are empty.
            // ResizeTLAB must stay on. Without it, each thread takes a whole region of the reserve in each collection.
            "-XX:TLABSize=128k",
            // A region must hold many slabs, and the budget many regions. Otherwise partly used ones waste much.
            "-XX:ShenandoahMinRegionSize=2m",
            "-XX:ShenandoahTargetNumRegions=8192",
            // A heap that runs out stops the whole node. It is better that the threads that allocate much wait.
            "-XX:ShenandoahPacingMaxDelay=100",
            // The C library would keep some 40 MB that the compiler has freed.
            "-XX:TrimNativeHeapInterval=5000");

    /** The budget is maxmemory divided by this. */
    private static final int MAXMEMORY_DIVISOR = 7;
    /** A collection takes time even without data, so a small maxmemory still gets this budget. */
    private static final long MIN_BYTES = 48L << 20;
    /** With this budget, or half of the data, collections cost so little that more memory would be wasted. */
    private static final long AMPLE_BYTES = 512L << 20;
    /** About what collections leave besides the memory that is counted. */
    private static final long UNCOUNTED_BYTES = 48L << 20;

    private static final String OPTION = "SoftMaxHeapSize";
    /** Shenandoah keeps this part of the whole heap for moving objects, and counts it against the soft limit. */
    private static final double RESERVE = 0.05;
    /** Shenandoah starts a collection when this part of the soft limit is used, or sooner. */
    private static final double TRIGGER = 0.9;

    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final NodeMemory memory;
    private long softMaxBytes; // 0 before the first tick

    private GcPacing(NodeMemory memory) {
        this.memory = memory;
    }

    /** The pacing of a JVM that nothing else uses. Returns nothing for other collectors, or if the user set a limit. */
    public static Optional<GcPacing> ofJvm(NodeMemory memory) {
        boolean isOurs = JvmOptions.isOn("UseShenandoahGC")
                && ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
                        .noneMatch(flag -> flag.contains(OPTION));
        return isOurs ? Optional.of(new GcPacing(memory)) : Optional.empty();
    }

    /**
     * The use of the heap at which a collection should start.
     *
     * @param maxBytes maxmemory, or 0
     * @param leftBytes what the last collection has left. A trigger below that would cause collections without a break
     */
    static long triggerBytes(long maxBytes, long countedBytes, long leftBytes) {
        long budgetBytes = Math.max(AMPLE_BYTES, countedBytes / 2);
        if (maxBytes > 0) {
            budgetBytes = Math.min(budgetBytes, Math.max(MIN_BYTES, maxBytes / MAXMEMORY_DIVISOR));
        }
        // New data uses up the budget too, because the collection must move it out of regions with garbage.
        return Math.max(Math.min(leftBytes, countedBytes + UNCOUNTED_BYTES) + budgetBytes, leftBytes + budgetBytes / 2);
    }

    /** Must be called several times a second, also while the node loads its data. */
    public void tick() {
        long leftBytes = pools.stream()
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        long triggerBytes = triggerBytes(
                memory.rules().maxBytes(),
                memory.usage().usedBytes() + memory.usage().logBytes(),
                leftBytes);
        long wanted = Math.min(heapBytes, (long) ((triggerBytes + heapBytes * RESERVE) / TRIGGER));
        if (Math.abs(wanted - softMaxBytes) > MIN_BYTES / 8) {
            softMaxBytes = wanted;
            options.setVMOption(OPTION, Long.toString(wanted));
        }
    }
}
