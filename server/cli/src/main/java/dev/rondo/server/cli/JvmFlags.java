package dev.rondo.server.cli;

import com.sun.management.OperatingSystemMXBean;
import dev.rondo.server.bootstrap.process.GcPacing;
import dev.rondo.server.cli.support.ProcessInput;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.jvm.JvmOptions;
import dev.rondo.server.jvm.Sizing;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;

/** Prints the flags that size the JVM of a node. The launcher runs this first, and adds the user's flags after them. */
final class JvmFlags {
    /** In a larger heap, each reference takes eight bytes instead of four. */
    private static final long COMPRESSED_HEAP_BYTES = 31L << 30;

    private static final Pattern HEAP_FLAG = Pattern.compile("-Xmx|-XX:MaxHeapSize|-XX:MaxRAM");

    private JvmFlags() {}

    /** Takes the user's flags as one argument, then the arguments of the launcher. */
    public static void main(String[] args) {
        List<String> flags = new ArrayList<>(collectorFlags(args[0]));
        if (!HEAP_FLAG.matcher(args[0]).find()) {
            long limitBytes = CgroupLimit.read(Path.of("/"));
            long totalBytes =
                    ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize();
            long memoryBytes = Math.min(limitBytes, totalBytes);
            if (memoryBytes < Sizing.MIN_MEMORY_BYTES) {
                System.err.println("rondo: a node needs at least " + (Sizing.MIN_MEMORY_BYTES >> 20)
                        + " MB of memory, and this one has " + (memoryBytes >> 20) + " MB");
                System.exit(1);
            }
            long heapBytes = heapBytes(memoryBytes, limitBytes <= totalBytes, () -> maxmemory(args));
            flags.add("-Xmx" + heapBytes);
            flags.add("-XX:MaxDirectMemorySize=" + (memoryBytes - heapBytes));
        }
        System.out.println(String.join(" ", flags));
    }

    /** Leaves out the flags that this version of Java lacks. */
    private static List<String> collectorFlags(String userFlags) {
        List<String> flags = new ArrayList<>();
        if (userFlags.contains("+UseShenandoahGC")) {
            flags.add("-XX:+UnlockExperimentalVMOptions");
            for (String flag : GcPacing.FLAGS) {
                if (JvmOptions.value(flag.replaceAll("^-XX:[+-]?|=.*", "")).isPresent()) {
                    flags.add(flag);
                }
            }
        } else if (userFlags.contains("+UseG1GC")) { // it would grow until it has most of the machine
            flags.addAll(List.of("-XX:MaxNewSize=64m", "-XX:MinHeapFreeRatio=5", "-XX:MaxHeapFreeRatio=15"));
        }
        return flags;
    }

    /**
     * The heap is as large as the memory allows, so that CONFIG SET can raise maxmemory. It gives up compressed
     * references only if the user asks for so much data.
     *
     * @param isLimit whether the memory is the limit of a container, and not that of the machine
     */
    static long heapBytes(long memoryBytes, boolean isLimit, LongSupplier maxmemory) {
        long heapBytes = Sizing.heapIn(memoryBytes);
        if (heapBytes <= COMPRESSED_HEAP_BYTES) {
            return heapBytes;
        }
        long maxBytes = maxmemory.getAsLong();
        boolean wantsMore = maxBytes == 0 ? isLimit : maxBytes > Sizing.dataIn(COMPRESSED_HEAP_BYTES);
        return wantsMore ? heapBytes : COMPRESSED_HEAP_BYTES;
    }

    private static long maxmemory(String[] args) {
        if (args[1].equals("recover")) {
            return Long.MAX_VALUE;
        }
        try {
            return ConfigReader.read(ProcessInput.arguments(args).subList(2, args.length), Map.of())
                    .get(Config.MAX_MEMORY);
        } catch (ConfigException e) {
            return 0; // the node reports it
        }
    }
}
