package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.server.LocalCluster;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.StartException;
import io.netty.channel.epoll.Epoll;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * SET and GET leave almost no garbage. Even a few bytes matter for the latency: every 4 KB of a growing heap cost the
 * event loop a page fault.
 */
class GarbageTest {
    private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    private static final int REQUESTS = 40_000;
    private static final int KEYS = 1000;
    /** Half of the smallest array. Without epoll, Java's selector adds about 13 bytes. */
    private static final int MAX_BYTES_FOR_A_REQUEST = Epoll.isAvailable() ? 8 : 8 + 13;

    @ParameterizedTest
    @CsvSource({"1, 1", "20, 1", "1, 4000"})
    void setAndGetInTurnsLeaveAlmostNoGarbage(int connections, int depth) throws StartException {
        assertAlmostNoGarbage(connections, depth, "io-threads 1");
    }

    @Test
    void theAppendOnlyLogAddsAlmostNoGarbage(@TempDir Path folder) throws StartException {
        assertAlmostNoGarbage(1, 1, "io-threads 1", "dir " + folder, "appendonly yes", "appendfsync no");
    }

    private static void assertAlmostNoGarbage(int connections, int depth, String... directives) throws StartException {
        Set<Thread> others = Thread.getAllStackTraces().keySet();
        try (LocalCluster cluster = LocalCluster.start(1, directives)) {
            int port = cluster.nodes().get(0).port();
            List<WireClient> clients = Stream.generate(() -> WireClient.to(port))
                    .limit(connections)
                    .toList();
            send(clients, depth); // creates the keys, and loads classes
            long loop = loopThread(others);
            long before = THREADS.getThreadAllocatedBytes(loop);

            send(clients, depth);

            long each = (THREADS.getThreadAllocatedBytes(loop) - before) / REQUESTS;
            clients.forEach(WireClient::close);
            assertTrue(each < MAX_BYTES_FOR_A_REQUEST, each + " bytes for each request");
        }
    }

    private static long loopThread(Set<Thread> others) {
        List<Thread> loops = Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("client-") && !others.contains(thread))
                .toList();
        assertEquals(1, loops.size());
        return loops.get(0).getId();
    }

    private static void send(List<WireClient> clients, int depth) {
        int turn = 0;
        for (int sent = 0; sent < REQUESTS; sent += clients.size() * depth) {
            ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
            for (int i = 0; i < depth; i++, turn++) {
                String key = "key:" + (KEYS + turn / 2 % KEYS);
                pipeline.writeBytes(
                        turn % 2 == 0 ? WireClient.request("SET", key, "value") : WireClient.request("GET", key));
            }
            clients.forEach(client -> client.sendRaw(pipeline.toByteArray()));
            for (WireClient client : clients) {
                for (int i = 0; i < depth; i++) {
                    assertFalse(client.read() instanceof WireClient.Err);
                }
            }
        }
    }
}
