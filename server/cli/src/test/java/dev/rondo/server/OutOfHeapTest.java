package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.NodeLifecycle;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.process.SeparateJvm;
import dev.rondo.server.cli.Rondo;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that has run out of heap ends, and says why. */
class OutOfHeapTest {
    private static final String SENTENCE = "has run out of memory";
    private static final String CLASS_PATH = System.getProperty("java.class.path");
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
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    @Timeout(90)
    void aReplicaWithoutMemoryForAWriteStops(String mode) throws StartException, InterruptedException {
        TestHooks full = TestHooks.NONE.withEffects(usual -> (slot, version, nowMs, command) -> {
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

    /** After one error, the collector may find a free region again. The node would then rightly go on. */
    private static void fillTheHeap() {
        int failuresInARow = 0;
        while (failuresInARow < 2) {
            try {
                ballast = new Object[] {ballast, new byte[4096]};
                failuresInARow = 0;
            } catch (OutOfMemoryError e) {
                failuresInARow++;
            }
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
            fillTheHeap();
            node.awaitStop();
        }
    }

    public static final class Embedded {
        private Embedded() {}

        public static void main(String[] arguments) throws InterruptedException {
            PlainNode node = new PlainNode();
            int port = node.port();
            new Thread(OutOfHeapTest::fillTheHeap).start();
            int exitCode = node.awaitStop();
            ballast = null;
            assertEquals(1, exitCode);
            assertThrows(UncheckedIOException.class, () -> WireClient.to(port));
        }
    }
}
