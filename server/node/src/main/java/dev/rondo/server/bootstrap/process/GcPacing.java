package dev.rondo.server.bootstrap.process;

import com.sun.management.HotSpotDiagnosticMXBean;
import dev.rondo.server.jvm.JvmOptions;
import dev.rondo.server.keyspace.MemoryUse;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.util.List;
import java.util.Optional;

/**
 * Tells Shenandoah how much the node may allocate between two collections. The heap may be as large as the machine, but
 * the process takes only the data and this budget. So its size follows maxmemory, also after CONFIG SET.
 *
 * <p>With {@link #FLAGS}, a collection starts whenever a fixed part of {@code SoftMaxHeapSize} was allocated. That is
 * the only option of the collector that can change at run time. Confined to one thread.
 */
public final class GcPacing {
    private static final int PERCENT_OF_SOFT_MAX = 25;

    /** The flags that keep the process close to its data. Most are experimental or diagnostic. */
    public static final List<String> FLAGS = List.of(
            "-XX:ShenandoahGCHeuristics=compact",
            "-XX:ShenandoahAllocationThreshold=" + PERCENT_OF_SOFT_MAX,
            "-XX:ShenandoahMinFreeThreshold=0",
            // "compact" alone would move objects in every collection, give back pages that it needs a second later,
            // collect an idle heap twice a minute, and clear the references of HeapWatch.
            "-XX:ShenandoahImmediateThreshold=90",
            "-XX:ShenandoahUncommitDelay=10000",
            "-XX:ShenandoahGuaranteedGCInterval=300000",
            "-XX:-ShenandoahAlwaysClearSoftRefs",
            // The allocation buffers of threads would grow with the heap, and use up the budget while they are empty.
            "-XX:TLABSize=128k",
            "-XX:-ResizeTLAB",
            // A region must hold many slabs, and the budget many regions. Otherwise partly used ones waste much.
            "-XX:ShenandoahMinRegionSize=2m",
            "-XX:ShenandoahTargetNumRegions=8192",
            // The C library would keep some 40 MB that the compiler has freed.
            "-XX:TrimNativeHeapInterval=5000");

    /** The budget is maxmemory divided by this. */
    private static final int MAXMEMORY_DIVISOR = 8;
    /** A collection takes time even without data, so a small maxmemory still gets this budget. */
    private static final long MIN_BYTES = 48L << 20;
    /** With this budget, or half of the data, collections cost so little that more memory would be wasted. */
    private static final long AMPLE_BYTES = 512L << 20;
    /** The budget of a full heap is the heap divided by this. */
    private static final int FULL_HEAP_DIVISOR = 32;

    private final HotSpotDiagnosticMXBean options = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
    private final long heapBytes = Runtime.getRuntime().maxMemory();
    private final List<MemoryPoolMXBean> pools = ManagementFactory.getMemoryPoolMXBeans().stream()
            .filter(pool -> pool.getType() == MemoryType.HEAP)
            .toList();
    private final MemoryUse memory;
    private long budgetBytes; // 0 before the first tick

    private GcPacing(MemoryUse memory) {
        this.memory = memory;
    }

    /** The pacing of a JVM that nothing else uses. Returns nothing if the JVM was started with other flags. */
    public static Optional<GcPacing> ofJvm(MemoryUse memory) {
        boolean hasFlags = JvmOptions.isOn("UseShenandoahGC")
                && JvmOptions.value("ShenandoahGCHeuristics").equals(Optional.of("compact"))
                && JvmOptions.value("ShenandoahMinFreeThreshold").equals(Optional.of("0"));
        return hasFlags ? Optional.of(new GcPacing(memory)) : Optional.empty();
    }

    /**
     * The bytes to allocate between two collections. Most of the free heap stays for what is allocated and moved during
     * a collection. Otherwise the collector would have to stop the node.
     *
     * @param maxBytes maxmemory, or 0
     * @param usedBytes what the last collection has left, or the data if that is more
     */
    static long budgetBytes(long maxBytes, long usedBytes, long heapBytes) {
        long wanted = Math.max(AMPLE_BYTES, usedBytes / 2);
        if (maxBytes > 0) {
            wanted = Math.min(wanted, Math.max(MIN_BYTES, maxBytes / MAXMEMORY_DIVISOR));
        }
        return Math.min(wanted, Math.max((heapBytes - usedBytes) / 4, heapBytes / FULL_HEAP_DIVISOR));
    }

    /** Must be called several times a second, also while the node loads its data. */
    public void tick() {
        long leftBytes = pools.stream()
                .mapToLong(pool -> pool.getCollectionUsage().getUsed())
                .sum();
        long wanted = budgetBytes(memory.rules().maxBytes(), Math.max(leftBytes, memory.usedBytes()), heapBytes);
        if (Math.abs(wanted - budgetBytes) > budgetBytes / 5) { // after each change, the JVM gives back free pages
            budgetBytes = wanted;
            long softMaxBytes = Math.min(heapBytes, wanted * 100 / PERCENT_OF_SOFT_MAX);
            options.setVMOption("SoftMaxHeapSize", Long.toString(softMaxBytes));
        }
    }
}
