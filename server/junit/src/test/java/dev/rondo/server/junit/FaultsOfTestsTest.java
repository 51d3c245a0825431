package dev.rondo.server.junit;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

/** Whatever a user's tests do, they get a clear message, and leave no thread, port or folder behind. */
class FaultsOfTestsTest {
    /** From a client port to the ports of the bus, of the transport, and of the claim on all of them. */
    private static final List<Integer> PORT_OFFSETS = List.of(0, 10_000, 10_100, 10_300);

    private static final Queue<Path> FOLDERS = new ConcurrentLinkedQueue<>();
    private static final Queue<Integer> PORTS = new ConcurrentLinkedQueue<>();
    private static final CyclicBarrier ALL_RUN = new CyclicBarrier(3);

    private final Set<Thread> threadsBefore = Thread.getAllStackTraces().keySet();

    private static void note(LocalCluster rondo) {
        rondo.nodes().forEach(node -> {
            PORT_OFFSETS.forEach(offset -> PORTS.add(node.port() + offset));
            try (Jedis jedis = new Jedis("127.0.0.1", node.port())) {
                FOLDERS.add(Path.of(jedis.configGet("dir").get("dir")));
            }
        });
    }

    @AfterEach
    void nothingIsLeft() throws IOException {
        assertEquals(List.of(), FOLDERS.stream().filter(Files::exists).toList());
        for (Integer port = PORTS.poll(); port != null; port = PORTS.poll()) {
            listen(port).close();
        }
        await().pollInSameThread().untilAsserted(() -> assertEquals(List.of(), newThreads()));
    }

    private List<String> newThreads() {
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> !threadsBefore.contains(thread))
                .map(Thread::getName)
                .toList();
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }

    abstract static class OneOfThree {
        @Test
        void isAloneOnItsServerAndFailsHalfWay(LocalCluster rondo) throws Exception {
            note(rondo);
            try (Jedis jedis = new Jedis("127.0.0.1", rondo.primaryOf("runs").port())) {
                jedis.incr("runs");
                ALL_RUN.await(1, TimeUnit.MINUTES);
                assertEquals("1", jedis.get("runs"));
            }
            rondo.kill(rondo.primaryOf("runs"));
            fail("half way");
        }
    }

    @RondoTest
    static class Single extends OneOfThree {}

    @RondoTest(form = Form.REPLICATED)
    static class Replicated extends OneOfThree {}

    @RondoTest(form = Form.SHARDED, nodes = 2)
    static class Sharded extends OneOfThree {}

    @Test
    void classesRunInParallelAndFail() {
        assertEquals(
                List.of("half way", "half way", "half way"),
                Runs.inParallel(Single.class, Replicated.class, Sharded.class));
    }

    @RondoTest(nodes = 3)
    static class SingleWithThreeNodes {
        @Test
        void neverRuns() {}
    }

    @RondoTest(form = Form.REPLICATED, directives = "maxmemory much")
    static class WrongDirective {
        @Test
        void neverRuns() {}
    }

    @Test
    void aWrongAnnotationIsExplained() {
        List<String> messages = Runs.inOrder(SingleWithThreeNodes.class, WrongDirective.class);
        assertTrue(messages.get(0).contains("add form = Form.REPLICATED"), messages.get(0));
        assertTrue(messages.get(1).matches("(?s)Rondo can't start: .*maxmemory.*"), messages.get(1));
    }

    @Test
    void aClusterWaitsForANodeThatIsShuttingDown() throws StartException {
        try (LocalCluster rondo = LocalCluster.start(1);
                Jedis jedis = new Jedis("127.0.0.1", rondo.port())) {
            note(rondo);
            jedis.shutdown();
        }
    }

    @Test
    void aPortInUseIsNamed() throws IOException {
        try (ServerSocket other = listen(0)) {
            String port = "port " + other.getLocalPort();
            String message = assertThrows(StartException.class, () -> LocalCluster.start(1, "cluster-enabled no", port))
                    .getMessage();
            assertTrue(message.contains(other.getLocalPort() + ": Address already in use"), message);
        }
    }
}
