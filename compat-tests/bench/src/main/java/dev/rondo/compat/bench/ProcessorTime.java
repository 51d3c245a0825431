package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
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

    /** The processor time of some processes in a span of time. Compilers and collector are those of JVMs. */
    record Use(double seconds, double compilerSeconds, double collectorSeconds) {
        /** The counters of threads and processes are rounded apart, so the difference could be below 0. */
        double restSeconds() {
            return Math.max(0, seconds - compilerSeconds - collectorSeconds);
        }

        Use plus(Use other) {
            return new Use(
                    seconds + other.seconds,
                    compilerSeconds + other.compilerSeconds,
                    collectorSeconds + other.collectorSeconds);
        }
    }

    /** The counters at one moment. Each thread has its own entry, since a JVM ends threads that it does not need. */
    record Reading(double seconds, Map<Path, Double> compilers, Map<Path, Double> collectors) {
        Use since(Reading earlier) {
            return new Use(
                    seconds - earlier.seconds,
                    growth(earlier.compilers, compilers),
                    growth(earlier.collectors, collectors));
        }

        private static double growth(Map<Path, Double> before, Map<Path, Double> after) {
            return after.entrySet().stream()
                    .mapToDouble(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0.0))
                    .sum();
        }
    }

    private ProcessorTime() {}

    /** Waits until the servers are idle. After many writes, a JVM may go on collecting garbage for a while. */
    static void awaitIdle(List<ServerProcess> servers) {
        if (!becomesIdle(servers, IDLE_PERIOD, Duration.ofMinutes(5))) {
            throw new IllegalStateException("The servers are still busy after 5 minutes without load");
        }
    }

    /** Like the other method, for up to two seconds. */
    static void awaitIdleBriefly(List<ServerProcess> servers) {
        awaitIdleBriefly(servers, BRIEF_TIMEOUT);
    }

    /** Like {@link #awaitIdle}, but faster and less sure. It gives up in silence, since some servers spin. */
    static void awaitIdleBriefly(List<ServerProcess> servers, Duration timeout) {
        long endNs = System.nanoTime() + timeout.toNanos();
        boolean isIdle = false;
        while (!isIdle && System.nanoTime() - endNs < 0) {
            isIdle = becomesIdle(servers, BRIEF_PERIOD, BRIEF_PERIOD);
        }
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

    /** The time of the servers and of their children. redis-server forks to write its files. */
    static double secondsOf(List<ServerProcess> servers) {
        List<ProcessHandle> descendants = ProcessHandle.current().descendants().toList();
        return servers.stream()
                .mapToDouble(server -> secondsWithChildren(server.pid(), descendants))
                .sum();
    }

    /**
     * Linux adds the time of a child to its parent only when the child has ended. So the running children must count
     * too. Otherwise all their time would belong to the turn in which they end.
     */
    private static double secondsWithChildren(long pid, List<ProcessHandle> candidates) {
        while (true) {
            double ended = sum(stat(pid), USER_OF_CHILDREN, SYSTEM_OF_CHILDREN);
            double running = candidates.stream()
                    .filter(each ->
                            each.parent().filter(parent -> parent.pid() == pid).isPresent())
                    .flatMap(child -> statIfRunning(Path.of("/proc/" + child.pid())).stream())
                    .mapToDouble(line -> sum(line, USER, SYSTEM))
                    .sum();
            String line = stat(pid);
            if (sum(line, USER_OF_CHILDREN, SYSTEM_OF_CHILDREN) == ended) { // no child has ended meanwhile
                return sum(line, USER, SYSTEM) + ended + running;
            }
        }
    }

    /** The time of this process, and of the programs that it has started and that have ended. */
    static double secondsOfLoad() {
        return sum(stat(ProcessHandle.current().pid()), USER, SYSTEM, USER_OF_CHILDREN, SYSTEM_OF_CHILDREN);
    }

    /** Like {@link #secondsOf}, with the threads of compilers and collectors. {@link Stage} knows their names. */
    static Reading read(List<ServerProcess> servers) {
        Reading reading = new Reading(secondsOf(servers), new HashMap<>(), new HashMap<>());
        for (ServerProcess server : servers) {
            try (Stream<Path> threads = Files.list(Path.of("/proc/" + server.pid(), "task"))) {
                threads.forEach(thread -> statIfRunning(thread).ifPresent(line -> addThread(thread, line, reading)));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return reading;
    }

    private static void addThread(Path thread, String line, Reading reading) {
        Stage stage = Stage.of(List.of("[" + line.substring(line.indexOf('(') + 1, line.lastIndexOf(')'))));
        if (stage == Stage.COMPILER) {
            reading.compilers.put(thread, sum(line, USER, SYSTEM));
        } else if (stage == Stage.COLLECTOR) {
            reading.collectors.put(thread, sum(line, USER, SYSTEM));
        }
    }

    private static String stat(long pid) {
        return statIfRunning(Path.of("/proc/" + pid))
                .orElseThrow(() -> new IllegalStateException("the process " + pid + " has ended"));
    }

    private static Optional<String> statIfRunning(Path processOrThread) {
        try {
            return Optional.of(Files.readString(processOrThread.resolve("stat")));
        } catch (IOException ended) {
            return Optional.empty();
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
