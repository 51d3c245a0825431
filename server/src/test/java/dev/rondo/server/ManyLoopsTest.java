package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A node with several event loops. */
class ManyLoopsTest {
    private static final int LISTS = 50;
    private static final int ELEMENTS = 100;
    private static final int INCREMENTS = 50_000;

    private static String element(int index) {
        return index + "x".repeat(500);
    }

    @Test
    void busyClientsKeepTheirStateWhenTheyMoveToAnotherLoop() {
        try (PlainNode node = new PlainNode()) {
            List<WireClient> busy = new ArrayList<>();
            WireClient other = node.connect();
            other.call("SELECT", "3");
            for (int i = 0; i < 4; i++) { // the two loops take connections in turns
                WireClient client = node.connect();
                client.call("SELECT", "3");
                client.call("WATCH", "watched");
                busy.add(client);
                node.connect().call("PING");
            }

            await().atMost(Duration.ofSeconds(60)).until(() -> {
                countTogether(busy);
                return !String.valueOf(other.call("INFO", "stats")).contains("eventloop_connections_moved:0\r");
            });
            countTogether(busy);

            other.call("SET", "watched", "changed");
            for (WireClient client : busy) {
                client.call("MULTI");
                assertNull(client.call("EXEC"));
                client.send("BLPOP", "queue", "0");
                other.call("RPUSH", "queue", "element");
                assertEquals(List.of("queue", "element"), client.read());
                assertEquals(1L, client.call("EVAL", "for i = 1, 1e6 do end return 1", "0"));
            }
        }
    }

    /** All clients send a long pipeline at once. Each increments a key of its own, and checks the replies. */
    private static void countTogether(List<WireClient> clients) {
        for (int i = 0; i < clients.size(); i++) {
            WireClient client = clients.get(i);
            byte[] pipeline = Ascii.bytes("DEL k" + i + "\r\n" + ("INCR k" + i + "\r\n").repeat(INCREMENTS));
            new Thread(() -> client.sendRaw(pipeline)).start();
        }
        for (WireClient client : clients) {
            client.read();
            for (long count = 1; count <= INCREMENTS; count++) {
                assertEquals(count, client.read());
            }
        }
    }

    @Test
    void aReplicaKeepsTheOrderOfEachKeysWrites() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(2, "io-threads 4")) {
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
