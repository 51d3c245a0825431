package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Later requests overwrite the arrays of SET, GET and similar commands. Clients must not notice that. */
class BorrowedArgumentsTest {
    private final PlainNode node = new PlainNode("io-threads", "1");
    private final WireClient client = node.connect();

    @AfterEach
    void stop() {
        node.close();
    }

    private void pipeline(int times, String... words) {
        client.sendRaw(Ascii.bytes(Ascii.string(WireClient.request(words)).repeat(times)));
        for (int i = 0; i < times; i++) {
            client.read();
        }
    }

    @ParameterizedTest
    @CsvSource({"1,1", "254,500", "254,501", "255,1", "255,500", "255,501", "500,500", "501,1"})
    void storedValuesStayAsTheyAre(int keyBytes, int valueBytes) {
        for (String letter : List.of("a", "b")) { // a new key, and then a present one
            client.call("SET", "k".repeat(keyBytes), letter.repeat(valueBytes));
            client.call("SET", "o".repeat(keyBytes), "o".repeat(valueBytes));

            assertEquals(letter.repeat(valueBytes), client.call("GET", "k".repeat(keyBytes)));
        }
    }

    @Test
    void aReplicaKeepsTheValuesOfEffectsWhoseArraysItReuses() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(2)) {
            RondoServer primary = cluster.primaryOf("{a}");
            Map<String, String> written = new LinkedHashMap<>();
            try (WireClient writer = WireClient.to(primary.port())) {
                for (String letter : List.of("a", "b")) {
                    for (int bytes : List.of(2, 500, 501)) {
                        String text = letter.repeat(bytes);
                        String key = "{a}" + letter.repeat(251) + bytes % 10; // too long to be packed with a value
                        writer.call("SET", key, text);
                        writer.call("RPUSH", "{a}list", text);
                        written.put(key, text);
                        writer.call("SET", "{a}" + letter + bytes, text);
                        writer.call("RPUSH", "{a}list", text);
                        written.put("{a}" + letter + bytes, text);
                    }
                }
                assertEquals(1L, writer.call("WAIT", "1", "0"));
            }

            cluster.kill(primary);
            cluster.awaitWhole();

            try (WireClient reader = WireClient.to(cluster.primaryOf("{a}").port())) {
                written.forEach((key, value) -> assertEquals(value, reader.call("GET", key)));
                assertEquals(List.copyOf(written.values()), reader.call("LRANGE", "{a}list", "0", "-1"));
            }
        }
    }

    @Test
    void aKeyDoesNotGetTheSlotOfAnEarlierKeyInItsArray() {
        client.call("SET", "b", "found");
        pipeline(8, "MGET", "a");

        assertEquals("found", client.call("GET", "b"));
    }

    @Test
    void aQueuedCommandKeepsArraysThatWereBorrowedBefore() {
        WireClient other = node.connect();
        client.call("MULTI");
        other.call("SET", "x", "x");
        client.call("SET", "a", "b");
        other.call("SET", "y", "y");
        client.call("EXEC");

        assertEquals("b", client.call("GET", "a"));
    }

    @Test
    void theSlowLogKeepsItsArguments() {
        client.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
        client.call("SET", "a", "b");
        client.call("SET", "c", "d");

        String entries = String.valueOf(client.call("SLOWLOG", "GET"));
        assertTrue(entries.contains("[SET, a, b]"), entries);
    }

    @Test
    void aTrackedKeyIsInvalidated() {
        client.call("HELLO", "3");
        client.call("CLIENT", "TRACKING", "ON");
        client.call("GET", "a");
        client.call("GET", "b");
        node.connect().call("SET", "a", "new");

        assertEquals(new WireClient.Push(List.of("invalidate", List.of("a"))), client.read());
    }

    @Test
    void onlyACommandThatBorrowsPassesItsArraysOn() {
        List<byte[]> keys = new CopyOnWriteArrayList<>();
        Seams noting = Seams.NONE.withCommits(
                mode -> CommitMode.async((effects, nowMs) -> keys.add(effects.command(0)[1]), slot -> 0, mode.rules()));
        try (PlainNode observed = PlainNode.with(noting)) {
            WireClient writer = observed.connect();
            writer.call("SET", "a", "x");
            writer.call("SADD", "b", "x");
            writer.call("SET", "c", "x");
        }

        assertSame(keys.get(0), keys.get(1));
        assertNotSame(keys.get(1), keys.get(2));
    }
}
