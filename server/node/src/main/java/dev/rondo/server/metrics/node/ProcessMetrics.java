package dev.rondo.server.metrics.node;

import com.sun.management.UnixOperatingSystemMXBean;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.ProcessFacts;
import dev.rondo.server.metrics.Metrics;
import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;

/**
 * Metrics of the process and its JVM. They have the names that Prometheus's clients give them, so that dashboards for
 * any Java program work.
 */
final class ProcessMetrics {
    private static final double MS_PER_S = 1000;

    private ProcessMetrics() {}

    static void addTo(NodeRuntime runtime, Metrics metrics) {
        ProcessFacts.CpuSeconds cpu = runtime.process().cpu();
        metrics.counter("process_cpu_seconds", "Processor time of the process", cpu.user() + cpu.system())
                .gauge(
                        "process_start_time_seconds",
                        "When the process was started",
                        ManagementFactory.getRuntimeMXBean().getStartTime() / MS_PER_S)
                .gauge(
                        "process_resident_memory_bytes",
                        "Resident memory",
                        runtime.process().residentBytes());
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            metrics.gauge("process_open_fds", "Open file descriptors", system.getOpenFileDescriptorCount())
                    .gauge("process_max_fds", "Limit of file descriptors", system.getMaxFileDescriptorCount());
        }
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        MemoryUsage other = ManagementFactory.getMemoryMXBean().getNonHeapMemoryUsage();
        metrics.gauges("jvm_memory_used_bytes", "Memory of the JVM that is in use, with garbage", values -> {
                    values.add(heap.getUsed(), "area", "heap");
                    values.add(other.getUsed(), "area", "nonheap");
                })
                .gauges("jvm_memory_committed_bytes", "Memory that the JVM has reserved", values -> {
                    values.add(heap.getCommitted(), "area", "heap");
                    values.add(other.getCommitted(), "area", "nonheap");
                })
                .gauges("jvm_memory_max_bytes", "Limit of the memory; -1 = none", values -> {
                    values.add(heap.getMax(), "area", "heap");
                    values.add(other.getMax(), "area", "nonheap");
                })
                .gauge(
                        "jvm_threads_current",
                        "Threads",
                        ManagementFactory.getThreadMXBean().getThreadCount())
                .times("jvm_gc_collection_seconds", "Garbage collections; the name says which are pauses", times -> {
                    for (GarbageCollectorMXBean collector : ManagementFactory.getGarbageCollectorMXBeans()) {
                        times.add(
                                collector.getCollectionCount(),
                                collector.getCollectionTime() / MS_PER_S,
                                "gc",
                                collector.getName());
                    }
                });
    }
}
