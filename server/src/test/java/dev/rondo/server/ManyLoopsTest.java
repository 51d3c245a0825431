package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
    private static final int INCREMENTS = 500;
    private static final int COUNTERS = 100;

    private static String element(int index) {
        return index + "x".repeat(500);
    }

    @Test
    void busyClientsKeepTheirStateWhenTheyMoveToAnotherLoop() {
        try (PlainNode node = new PlainNode()) {
            WireClient other = node.connect();
            other.call("SELECT", "3");
            List<WireClient> busy = onOneLoop(node);
            busy.forEach(client -> client.call("SELECT", "3"));
            busy.forEach(client -> client.call("WATCH", "watched"));

            await().atMost(Duration.ofSeconds(60)).until(() -> {
                countTogether(busy, "");
                return hasMoved(other);
            });
            countTogether(busy, "");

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

    @Test
    void clientsOfOneBusySlotStayOnTheirLoop() {
        try (PlainNode node = new PlainNode()) {
            List<WireClient> busy = onOneLoop(node);

            for (int i = 0; i < 3; i++) {
                countTogether(busy, "{same}");
            }

            assertFalse(hasMoved(busy.get(0)));
        }
    }

    /** The two loops take connections in turns. */
    private static List<WireClient> onOneLoop(PlainNode node) {
        List<WireClient> clients = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            clients.add(node.connect());
            node.connect().call("PING");
        }
        return clients;
    }

    private static boolean hasMoved(WireClient client) {
        return !String.valueOf(client.call("INFO", "stats")).contains("eventloop_connections_moved:0\r");
    }

    /** All clients send a long pipeline at once. Each increments keys of its own in turns, and checks the replies. */
    private static void countTogether(List<WireClient> clients, String prefix) {
        clients.get(0).call("FLUSHDB");
        for (int i = 0; i < clients.size(); i++) {
            WireClient client = clients.get(i);
            StringBuilder round = new StringBuilder();
            for (int counter = 0; counter < COUNTERS; counter++) {
                round.append("INCR " + prefix + i + ":" + counter + "\r\n");
            }
            byte[] pipeline = Ascii.bytes(round.toString().repeat(INCREMENTS));
            new Thread(() -> client.sendRaw(pipeline)).start();
        }
        for (WireClient client : clients) {
            for (long i = 0; i < COUNTERS * INCREMENTS; i++) {
                assertEquals(1 + i / COUNTERS, client.read());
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
