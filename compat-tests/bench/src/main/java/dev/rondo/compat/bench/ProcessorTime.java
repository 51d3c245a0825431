package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The processor time that processes have used so far, as Linux counts it. Stateless. */
final class ProcessorTime {
    /** The unit of the fields, on every platform of Linux that has a JVM. */
    private static final double TICKS_PER_SECOND = 100;
    /** Index of the first field after the name of the program, which is in parentheses and may contain spaces. */
    private static final int FIRST = 3;

    private static final int USER = 14;
    private static final int SYSTEM = 15;
    private static final int USER_OF_CHILDREN = 16;
    private static final int SYSTEM_OF_CHILDREN = 17;

    private static final Duration IDLE_PERIOD = Duration.ofMillis(500);
    private static final Duration BRIEF_PERIOD = Duration.ofMillis(80);
    private static final Duration BRIEF_TIMEOUT = Duration.ofSeconds(2);
    /** Servers are idle if they use less than this share of one core. */
    private static final double IDLE_SHARE = 0.15;

    private ProcessorTime() {}

    /** Waits until the servers are idle. After many writes, a JVM may go on collecting garbage for a while. */
    static void awaitIdle(List<ServerProcess> servers) {
        if (!becomesIdle(servers, IDLE_PERIOD, Duration.ofMinutes(5))) {
            throw new IllegalStateException("The servers are still busy after 5 minutes without load");
        }
    }

    /**
     * Like {@link #awaitIdle}, but faster and less sure. It gives up after two seconds, since some servers spin. It
     * also waits for children, because their time shows only when they have ended.
     */
    static void awaitIdleBriefly(List<ServerProcess> servers) {
        long endNs = System.nanoTime() + BRIEF_TIMEOUT.toNanos();
        boolean isIdle = false;
        while (!isIdle && System.nanoTime() - endNs < 0) {
            isIdle = becomesIdle(servers, BRIEF_PERIOD, BRIEF_PERIOD)
                    && servers.stream().noneMatch(ProcessorTime::hasChildren);
        }
    }

    private static boolean hasChildren(ServerProcess server) {
        return ProcessHandle.of(server.pid())
                .flatMap(process -> process.children().findAny())
                .isPresent();
    }

    private static boolean becomesIdle(List<ServerProcess> servers, Duration period, Duration timeout) {
        for (long left = timeout.dividedBy(period); left > 0; left--) {
            double before = secondsOf(servers);
            try {
                Thread.sleep(period.toMillis());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new IllegalStateException("interrupted", e);
            }
            if (secondsOf(servers) - before < IDLE_SHARE * period.toMillis() / 1000) {
                return true;
            }
        }
        return false;
    }

    /** The time of the servers, and of their children that have ended. redis-server forks to write its files. */
    static double secondsOf(List<ServerProcess> servers) {
        return servers.stream()
                .mapToDouble(server -> seconds(Long.toString(server.pid())))
                .sum();
    }

    /** The time of this process, and of the programs that it has started and that have ended. */
    static double secondsOfLoad() {
        return seconds("self");
    }

    /** The time of the threads of the JIT compilers; 0 for servers without a JVM. */
    static double secondsOfCompilers(List<ServerProcess> servers) {
        double sum = 0;
        for (ServerProcess server : servers) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + server.pid(), "task"))) {
                sum += threads.mapToDouble(ProcessorTime::secondsIfCompiler).sum();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return sum;
    }

    private static double secondsIfCompiler(Path thread) {
        try {
            String line = Files.readString(thread.resolve("stat"));
            return line.contains("Compiler") ? sum(line, USER, SYSTEM) : 0;
        } catch (IOException ended) {
            return 0;
        }
    }

    private static double seconds(String process) {
        try {
            String line = Files.readString(Path.of("/proc", process, "stat"));
            return sum(line, USER, SYSTEM, USER_OF_CHILDREN, SYSTEM_OF_CHILDREN);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static double sum(String line, int... fields) {
        String[] values = line.substring(line.lastIndexOf(')') + 2).split(" ");
        return IntStream.of(fields)
                        .mapToLong(field -> Long.parseLong(values[field - FIRST]))
                        .sum()
                / TICKS_PER_SECOND;
    }
}
