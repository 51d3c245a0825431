package dev.rondo.runtime;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;

/** The process of this JVM. */
final class JvmProcess implements ProcessFacts {
    private static final int MAX_LINE_BYTES = 512;
    private static final int PAGE_BYTES = 4096;
    private static final double TICKS_PER_SECOND = 100; // USER_HZ, which Linux fixes for /proc
    /** Index of the first CPU time in /proc/self/stat, counted from 0 after the program's name; see proc(5). */
    private static final int USER_TICKS = 11;

    @Override
    public long pid() {
        return ProcessHandle.current().pid();
    }

    @Override
    public long residentBytes() {
        String[] words = read("/proc/self/statm").split(" ", 3);
        return words.length > 1 ? Long.parseLong(words[1]) * PAGE_BYTES : 0;
    }

    @Override
    public CpuSeconds cpu() {
        String line = read("/proc/self/stat");
        String[] words = line.substring(line.lastIndexOf(')') + 1).trim().split(" ", USER_TICKS + 5);
        if (words.length < USER_TICKS + 4) {
            return new CpuSeconds(processCpuSeconds(), 0, 0, 0);
        }
        return new CpuSeconds(
                Long.parseLong(words[USER_TICKS]) / TICKS_PER_SECOND,
                Long.parseLong(words[USER_TICKS + 1]) / TICKS_PER_SECOND,
                Long.parseLong(words[USER_TICKS + 2]) / TICKS_PER_SECOND,
                Long.parseLong(words[USER_TICKS + 3]) / TICKS_PER_SECOND);
    }

    private static double processCpuSeconds() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getProcessCpuTime() / 1e9
                : 0;
    }

    @Override
    public long systemMemoryBytes() {
        return Constants.SYSTEM_MEMORY_BYTES;
    }

    @Override
    public String executable() {
        return Constants.EXECUTABLE;
    }

    /** Asks only once, as Redis does. The JVM reads several files for each answer. */
    private static final class Constants {
        static final String EXECUTABLE =
                ProcessHandle.current().info().command().orElse("");
        static final long SYSTEM_MEMORY_BYTES =
                ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                        ? system.getTotalMemorySize()
                        : 0;
    }

    /** The start of a file in /proc. The kernel answers from memory, with a single read. */
    private static String read(String file) {
        try (InputStream in = new FileInputStream(file)) {
            byte[] line = new byte[MAX_LINE_BYTES];
            return new String(line, 0, Math.max(0, in.read(line)), StandardCharsets.ISO_8859_1);
        } catch (IOException e) { // not Linux
            return "";
        }
    }
}
