package dev.rondo.server.metrics;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** What the operating system reports about this process; 0 where it reports nothing. Thread-safe. */
public final class ProcessFacts {
    private static final int PAGE_BYTES = 4096;
    private static final double TICKS_PER_SECOND = 100; // USER_HZ, which Linux fixes for /proc
    /** Index of the first CPU time in /proc/self/stat, counted from 0 after the program's name; see proc(5). */
    private static final int USER_TICKS = 11;

    private ProcessFacts() {}

    /** The resident memory of the process in bytes. */
    public static long residentBytes() {
        String[] words = words(Path.of("/proc/self/statm"));
        return words.length > 1 ? Long.parseLong(words[1]) * PAGE_BYTES : 0;
    }

    /** CPU seconds in user and system mode, of this process and of its child processes that have ended. */
    public record CpuSeconds(double user, double system, double childUser, double childSystem) {}

    public static CpuSeconds cpu() {
        String[] words = words(Path.of("/proc/self/stat"));
        int nameEnd = 0;
        for (int i = 0; i < words.length; i++) {
            if (words[i].endsWith(")")) {
                nameEnd = i;
            }
        }
        int first = nameEnd + 1 + USER_TICKS;
        if (words.length < first + 4) {
            return new CpuSeconds(processCpuSeconds(), 0, 0, 0);
        }
        return new CpuSeconds(
                Long.parseLong(words[first]) / TICKS_PER_SECOND,
                Long.parseLong(words[first + 1]) / TICKS_PER_SECOND,
                Long.parseLong(words[first + 2]) / TICKS_PER_SECOND,
                Long.parseLong(words[first + 3]) / TICKS_PER_SECOND);
    }

    private static double processCpuSeconds() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? system.getProcessCpuTime() / 1e9
                : 0;
    }

    /** The memory of the machine or container in bytes, at the time of the first call. */
    public static long systemMemoryBytes() {
        return Constants.SYSTEM_MEMORY_BYTES;
    }

    /** The path of the program that this process runs; empty if it is unknown. */
    public static String executable() {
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

    private static String[] words(Path file) {
        @Nullable String text;
        try {
            text = Files.readString(file);
        } catch (IOException e) { // not Linux
            return new String[0];
        }
        return text.trim().split(" ");
    }
}
