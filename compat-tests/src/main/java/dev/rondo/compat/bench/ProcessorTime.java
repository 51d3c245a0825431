package dev.rondo.compat.bench;

import dev.rondo.compat.process.ServerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.awaitility.Awaitility;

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
    private static final int MAX_BRIEF_PERIODS = 25;
    /** Servers are idle if they use less than this share of one core. */
    private static final double IDLE_SHARE = 0.15;

    private ProcessorTime() {}

    /** Waits until the servers are idle. After many writes, a JVM may go on collecting garbage for a while. */
    static void awaitIdle(List<ServerProcess> servers) {
        double[] last = {secondsOf(servers)};
        Awaitility.await()
                .atMost(Duration.ofMinutes(5))
                .pollInterval(IDLE_PERIOD)
                .until(() -> {
                    double before = last[0];
                    last[0] = secondsOf(servers);
                    return last[0] - before < IDLE_SHARE * IDLE_PERIOD.toMillis() / 1000;
                });
    }

    /** Like {@link #awaitIdle}, but faster and less sure. It gives up after two seconds, since some servers spin. */
    static void awaitIdleBriefly(List<ServerProcess> servers) {
        for (int i = 0; i < MAX_BRIEF_PERIODS; i++) {
            double before = secondsOf(servers);
            LockSupport.parkNanos(BRIEF_PERIOD.toNanos());
            if (secondsOf(servers) - before < IDLE_SHARE * BRIEF_PERIOD.toMillis() / 1000) {
                return;
            }
        }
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

    private static double seconds(String process) {
        try {
            String line = Files.readString(Path.of("/proc", process, "stat"));
            String[] values = line.substring(line.lastIndexOf(')') + 2).split(" ");
            long ticks = 0;
            for (int field : List.of(USER, SYSTEM, USER_OF_CHILDREN, SYSTEM_OF_CHILDREN)) {
                ticks += Long.parseLong(values[field - FIRST]);
            }
            return ticks / TICKS_PER_SECOND;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
