package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.recovery.Recovery;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** All nodes of mode raft crash in the middle of transactions over several slots. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class RecoveryTest {
    private static final int CLIENTS = 8;

    private final AtomicLongArray acknowledged = new AtomicLongArray(CLIENTS);

    @Test
    void twoFoldersHaveEveryAcknowledgedTransactionAndNoHalfOfOne(@TempDir Path folder) throws Exception {
        ExecutorService clients = Executors.newFixedThreadPool(CLIENTS);
        try (RestartingNodes nodes = new RestartingNodes(folder, "commit-mode raft", "cross-slot-transactions yes")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            IntStream.range(0, CLIENTS)
                    .forEach(i -> clients.execute(
                            () -> countUntilTheCrash(i, nodes.node(i % 3).port())));
            eventually(() -> IntStream.range(0, CLIENTS).allMatch(i -> acknowledged.get(i) > 10));
        } finally {
            clients.shutdown();
        }
        assertTrue(clients.awaitTermination(1, TimeUnit.MINUTES));

        new Recovery(List.of(folder.resolve("node0"), folder.resolve("node1")), System.currentTimeMillis())
                .writeFile(folder.resolve("new/dump.rdb"));

        try (RondoServer node = PlainNode.on(folder.resolve("new"));
                WireClient client = WireClient.to(node.port())) {
            for (int i = 0; i < CLIENTS; i++) {
                client.call("SELECT", Integer.toString(i % 2));
                String left = (String) client.call("GET", "left" + i);
                assertEquals(left, client.call("GET", "right" + i));
                assertTrue(Long.parseLong(left) >= acknowledged.get(i), left + " of " + acknowledged);
            }
        }
    }

    private void countUntilTheCrash(int number, int port) {
        try (WireClient client = WireClient.to(port)) {
            client.call("SELECT", Integer.toString(number % 2));
            while ("OK".equals(client.call("MULTI"))) {
                client.call("INCR", "left" + number);
                client.call("INCR", "right" + number);
                if (client.call("EXEC") instanceof List<?> counts) {
                    acknowledged.set(number, (Long) counts.get(0));
                }
            }
        } catch (UncheckedIOException expected) {
            // the node has crashed
        }
    }
}
