package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.process.HeapWatch;
import dev.rondo.server.cli.Rondo;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.PortProbe;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** A node that has run out of heap ends, and says why. */
@Tag("slow")
class OutOfHeapTest {
    private static final String SENTENCE = "has run out of memory";
    private static final String FREED = "The heap has room again";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
    /** Each failed allocation stops all threads for several collections. In the pause after it, the node can run. */
    private static final long PAUSE_NS = 200_000_000;

    private static volatile Object @Nullable [] ballast;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"-XX:+UseSerialGC", "-XX:+UseG1GC"})
    void aProcessExitsWithASentence(String collector) throws IOException, InterruptedException {
        String output =
                SeparateJvm.outputOf(OwnProcess.class, 1, CLASS_PATH, folder, collector, "-Xmx48m", "-Ddir=" + folder);
        assertTrue(output.contains(SENTENCE), output);
    }

    @Test
    void anEmbeddedNodeStopsAndLeavesItsJvmAlive() throws IOException, InterruptedException {
        String output = SeparateJvm.outputOf(Embedded.class, 0, CLASS_PATH, folder, "-XX:+UseG1GC", "-Xmx48m");
        assertTrue(output.contains(SENTENCE), output);
        assertFalse(output.contains("in thread \"watchdog\""), "the watchdog survives a full heap: " + output);
    }

    /**
     * The node regards such a heap as exhausted even with the memory that it has kept for its stop. G1 chooses regions
     * of 8 MB for a heap of 16 GB.
     */
    @ParameterizedTest
    @ValueSource(strings = {"-XX:G1HeapRegionSize=1m", "-XX:G1HeapRegionSize=8m"})
    void anEmbeddedNodeStopsInALargeHeapToo(String regions) throws IOException, InterruptedException {
        String output =
                SeparateJvm.outputOf(Embedded.class, 0, CLASS_PATH, folder, "-XX:+UseG1GC", "-Xmx600m", regions);
        assertTrue(output.contains(SENTENCE), output);
        assertTrue(
                output.substring(0, output.indexOf(FREED)).contains("Stopped"), "it needs no more memory: " + output);
    }

    @Test
    void whatNodesKeepForTheirStopsFitsASmallHeapWithLargeRegions() throws IOException, InterruptedException {
        SeparateJvm.assertSucceeds(
                SixNodes.class, CLASS_PATH, folder, "-XX:+UseG1GC", "-Xmx512m", "-XX:G1HeapRegionSize=32m");
    }

    @Test
    void anEmbeddedNodeFinishesItsStopWhenMemoryReturns() throws IOException, InterruptedException {
        String output = SeparateJvm.outputOf(Greedy.class, 0, CLASS_PATH, folder, "-XX:+UseSerialGC", "-Xmx48m");
        assertTrue(output.contains(SENTENCE), output);
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    @Timeout(90)
    void aReplicaWithoutMemoryForAWriteStops(String mode) throws StartException, InterruptedException {
        TestHooks full = TestHooks.NONE.withEffects(usual -> (slot, version, nowMs, command, value) -> {
            throw new OutOfMemoryError("of a test");
        });
        try (LocalCluster cluster = LocalCluster.start(full, mode.equals("raft") ? 3 : 2, "commit-mode " + mode);
                WireClient client = WireClient.to(cluster.primaryOf("k").port())) {
            List<RondoServer> replicas = new ArrayList<>(cluster.nodes());
            replicas.remove(cluster.primaryOf("k"));
            client.send("SET", "k", "v");
            await().atMost(Duration.ofSeconds(30))
                    .until(() -> !replicas.stream().allMatch(RondoServer::isRunning));
            replicas.removeIf(RondoServer::isRunning);
            assertEquals(1, replicas.get(0).awaitStop());
        }
    }

    /**
     * Fills the heap, and keeps it full. Filling it once is not enough: a later collection may find a free region
     * again, and the node then rightly goes on.
     */
    private static void keepTheHeapFull(BooleanSupplier goesOn) {
        LockSupport.parkNanos(0); // the first use of a class needs memory
        while (goesOn.getAsBoolean()) {
            if (!takeMemory()) {
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    /** Returns the exit code of the node. The heap has room again then. */
    private static int fillTheHeapUntilItStops(RondoServer node) throws InterruptedException {
        Thread filler = new Thread(() -> keepTheHeapFull(node::isRunning));
        filler.start();
        int exitCode = node.awaitStop();
        filler.join(); // its last allocation would put all the ballast back
        ballast = null;
        System.gc(); // G1's overhead limit can fail the allocation that causes the next collection, whatever that frees
        return exitCode;
    }

    private static boolean takeMemory() {
        try {
            ballast = new Object[] {ballast, new byte[4096]};
            return true;
        } catch (OutOfMemoryError e) {
            return false;
        }
    }

    public static final class OwnProcess {
        private OwnProcess() {}

        public static void main(String[] arguments) throws Exception {
            Config config = new Config()
                    .set("cluster-enabled", "no")
                    .set("port", "" + PlainNode.freePort())
                    .set("dir", System.getProperty("dir"));
            NodeLifecycle node = Rondo.prepare(config, System.nanoTime());
            node.open();
            keepTheHeapFull(() -> true);
        }
    }

    public static final class SixNodes {
        private SixNodes() {}

        public static void main(String[] arguments) throws StartException {
            List<RondoServer> nodes = new ArrayList<>();
            try {
                while (nodes.size() < 6) {
                    nodes.add(startEmbedded());
                }
            } finally {
                nodes.forEach(RondoServer::close);
            }
        }
    }

    /** Leaves the node the memory that it has kept for its stop. */
    public static final class Embedded {
        private Embedded() {}

        public static void main(String[] arguments) throws InterruptedException, StartException {
            RondoServer node = startEmbedded();
            int port = node.port();
            int exitCode = fillTheHeapUntilItStops(node);
            System.out.println(FREED);
            assertEquals(1, exitCode);
            assertThrows(UncheckedIOException.class, () -> WireClient.to(port));
        }
    }

    /** Takes that memory too, as soon as the stop begins. The JVM ends only if the node ends its threads later. */
    public static final class Greedy extends AppenderBase<ILoggingEvent> {
        private Greedy() {}

        public static void main(String[] arguments) throws InterruptedException, StartException {
            RondoServer node = startEmbedded();
            int port = node.port();
            Greedy greedy = new Greedy();
            greedy.start();
            ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).addAppender(greedy);
            int exitCode = fillTheHeapUntilItStops(node);
            assertEquals(1, exitCode);
            await().atMost(Duration.ofSeconds(30)).until(() -> PortProbe.isFree(port));
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (event.getMessage().equals(HeapWatch.SENTENCE)) {
                while (takeMemory()) {
                    // until nothing is left
                }
            }
        }
    }

    private static RondoServer startEmbedded() throws StartException {
        return RondoServer.builder()
                .set("cluster-enabled", "no")
                .set("io-threads", "2")
                .start();
    }
}
