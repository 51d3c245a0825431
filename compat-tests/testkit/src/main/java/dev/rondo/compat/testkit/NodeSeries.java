package dev.rondo.compat.testkit;

import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.process.LogSetup;
import dev.rondo.server.cli.Rondo;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.ConfigReader;
import dev.rondo.server.config.StartException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * A process that runs nodes one after the other, so that tests need not start a JVM for each. While a node runs, the
 * process behaves like {@code rondo server}: signals reach the node, and the process ends if the node stops.
 *
 * <ul>
 *   <li>A line of standard input starts a node. It has the directives, separated by {@link #SEPARATOR}.
 *   <li>The next line ends the node without a handover. Then the process prints {@link #VACANT}.
 *   <li>The process ends with its input, or if a node has left threads or memory behind.
 * </ul>
 */
public final class NodeSeries {
    /** Separates the arguments in a line. */
    public static final String SEPARATOR = "\0";
    /** The last line of output while the process waits for its next node. */
    public static final String VACANT = "This JVM can run another node";

    /**
     * A node waits for its seeds for as long as its own start has taken. A node that starts at once must still wait for
     * seeds in new JVMs, which take about this long on a busy machine.
     */
    private static final long USUAL_START_NS = TimeUnit.SECONDS.toNanos(5);

    private static final long THREADS_END_MS = 2000;
    private static final long MOST_HEAP_LEFT_BYTES = 48L << 20;
    /** Threads that belong to the JVM or to a library, and not to a node. */
    private static final Pattern COMMON_THREADS = Pattern.compile(
            "CompletableFutureDelayScheduler|(ForkJoinPool|globalEventExecutor|process reaper|Attach Listener).*");

    private volatile @Nullable NodeLifecycle running;

    private NodeSeries() {}

    /** Takes no arguments. */
    public static void main(String[] args) throws IOException, InterruptedException {
        new NodeSeries().run(new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)));
        Runtime.getRuntime().halt(0);
    }

    private void run(BufferedReader input) throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(this::stop, "shutdown"));
        Set<Thread> ownThreads = Thread.getAllStackTraces().keySet();
        long upNs = TimeUnit.MILLISECONDS.toNanos(
                ManagementFactory.getRuntimeMXBean().getUptime());
        for (String line = input.readLine(); line != null; line = input.readLine()) {
            List<String> directives = List.of(line.split(SEPARATOR, -1));
            long startNs = System.nanoTime() - upNs;
            new Thread(() -> serve(directives, startNs), "node").start();
            if (input.readLine() == null || !vacate(ownThreads)) {
                return;
            }
            System.out.println(VACANT);
            upNs = USUAL_START_NS;
        }
    }

    private void serve(List<String> directives, long startNs) {
        try {
            LogSetup.install();
            Config config = ConfigReader.read(directives, System.getenv());
            NodeLifecycle server = Rondo.prepare(config, startNs);
            running = server;
            server.open();
            int exitCode = server.awaitStop();
            if (running != null) {
                System.exit(exitCode);
            }
        } catch (ConfigException | StartException | InterruptedException | RuntimeException e) {
            System.err.println("rondo: " + e);
            Runtime.getRuntime().halt(1);
        }
    }

    private void stop() {
        NodeLifecycle server = running;
        if (server != null) {
            server.close();
            Rondo.haltAfter(server);
        }
    }

    /** Ends the node. Returns false if something of it is left. */
    private boolean vacate(Set<Thread> ownThreads) throws InterruptedException {
        crash();
        for (Thread thread : Thread.getAllStackTraces().keySet()) {
            if (!ownThreads.contains(thread)
                    && !COMMON_THREADS.matcher(thread.getName()).matches()) {
                thread.join(THREADS_END_MS);
                if (thread.isAlive()) {
                    System.out.println("The node has left the thread " + thread.getName());
                    return false;
                }
            }
        }
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() <= MOST_HEAP_LEFT_BYTES;
    }

    private void crash() {
        NodeLifecycle server = running;
        running = null;
        if (server != null) {
            server.crash(0);
        }
    }
}
