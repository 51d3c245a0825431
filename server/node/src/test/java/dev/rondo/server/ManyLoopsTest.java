package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node with several event loops. */
@Tag("slow")
class ManyLoopsTest {
    private static final int LISTS = 50;
    private static final int ELEMENTS = 100;

    private static String element(int index) {
        return index + "x".repeat(500);
    }

    @Test
    void aReplicaKeepsTheOrderOfEachKeysWrites() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(2, "io-threads 4")) {
            eventually(() ->
                    cluster.nodes().stream().noneMatch(node -> node.table().hasMoves()));
            RondoServer primary = cluster.primaryOf("list0");
            List<String> keys = IntStream.iterate(0, i -> i + 1)
                    .mapToObj(i -> "list" + i)
                    .filter(key -> cluster.primaryOf(key) == primary)
                    .limit(LISTS)
                    .toList();
            ByteArrayOutputStream pipeline = new ByteArrayOutputStream();
            for (int i = 0; i < LISTS * ELEMENTS; i++) {
                pipeline.writeBytes(WireClient.request("RPUSH", keys.get(i % LISTS), element(i / LISTS)));
            }
            try (WireClient client = WireClient.to(primary.port())) {
                client.sendRaw(pipeline.toByteArray());
                IntStream.range(0, LISTS * ELEMENTS).forEach(i -> client.read());
                assertEquals(1L, client.call("WAIT", "1", "0"));
            }
            assertTrue(Thread.getAllStackTraces().keySet().stream()
                    .anyMatch(thread -> thread.getName().equals("apply-records")));

            cluster.kill(primary);
            cluster.awaitWhole();
            List<String> elements = IntStream.range(0, ELEMENTS)
                    .mapToObj(ManyLoopsTest::element)
                    .toList();
            try (WireClient client = WireClient.to(cluster.primaryOf("list0").port())) {
                keys.forEach(key -> assertEquals(elements, client.call("LRANGE", key, "0", "-1"), key));
            }
        }
    }
}
