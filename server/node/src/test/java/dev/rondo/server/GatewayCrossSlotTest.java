package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The gateway keeps what {@code cross-slot-transactions yes} promises. */
@Tag("slow")
class GatewayCrossSlotTest {
    private static GatewayCluster cluster;
    private final WireClient client = cluster.connect();
    private final String near = keyOf(cluster.near, "ok:");
    private final String far = keyOf(cluster.far, "ok:");

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster("commit-mode", "raft", "cross-slot-transactions", "yes");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void cleanUp() {
        assertEquals("OK", cluster.connect().call("CONFIG", "SET", "cross-slot-transactions", "yes"));
        assertEquals("OK", cluster.connect().call("FLUSHALL"));
        cluster.disconnect();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nobodySeesHalfOfACommand(boolean gatewayWrites) {
        WireClient writer = gatewayWrites ? client : cluster.far.connect();
        WireClient reader = gatewayWrites ? cluster.far.connect() : client;
        CompletableFuture<Void> writes = CompletableFuture.runAsync(() -> {
            for (int i = 0; i < 40; i++) {
                assertEquals("OK", writer.call("MSET", far, "v" + i, near, "v" + i));
                assertEquals(2L, writer.call(i % 2 == 0 ? "DEL" : "UNLINK", far, near));
            }
        });
        try {
            while (!writes.isDone()) {
                List<?> both = assertInstanceOf(List.class, reader.call("MGET", far, near));
                assertEquals(both.get(0), both.get(1));
                assertNotEquals(1L, reader.call("EXISTS", far, near));
            }
        } finally {
            writes.join();
        }
    }

    @Test
    void aWriteThatOneNodeHasNoMemoryForChangesNothing() {
        ask(cluster.far, "CONFIG SET maxmemory 1");
        Object reply = client.call("MSET", near, "1", far, "1");
        eventually(() -> client.call("SET", near, "2", "XX") instanceof WireClient.Err); // its follower is full
        ask(cluster.far, "CONFIG SET maxmemory 0");
        eventually(() -> client.call("SET", near, "2", "XX") == null);
        expectError("OOM", reply);
        assertEquals(0L, client.call("EXISTS", near, far));
    }

    @ParameterizedTest
    @ValueSource(strings = {"WATCH %1$s %2$s", "WATCH %1$s,WATCH %2$s", "WATCH %2$s,WATCH %1$s"})
    void watchTakesKeysOfSeveralNodes(String watches) {
        for (String changed : List.of(near, far, "unwatched")) {
            for (String watch : watches.formatted(near, far).split(",", -1)) {
                assertEquals("OK", client.call(words(watch)));
            }
            cluster.connect().call("INCR", changed);
            client.call("MULTI");
            client.call("INCR", "count");
            assertEquals(changed.equals("unwatched") ? List.of(1L) : null, client.call("EXEC"), changed);
        }
    }

    @Test
    void aTransactionCanWriteOnAnotherNodeThanItWatches() {
        for (boolean changes : List.of(true, false)) {
            client.call("WATCH", near);
            cluster.connect().call(changes ? "INCR" : "GET", near);
            client.call("MULTI");
            client.call("INCR", far);
            assertEquals(changes ? null : List.of(1L), client.call("EXEC"));
        }
    }

    @Test
    void adviceNamesASettingOnlyIfItHelps() {
        String setting = "cross-slot-transactions";
        assertFalse(
                expectError("CROSSSLOT", client.call("BLPOP", near, far, "1")).contains(setting));
        assertFalse(expectError("ERR", client.call("WAIT", "1", "0")).contains("commit-mode replica"));
        client.call("CONFIG", "SET", setting, "no");
        assertFalse(
                expectError("CROSSSLOT", client.call("BLPOP", near, far, "1")).contains(setting));
        assertTrue(expectError("CROSSSLOT", client.call("MSETNX", near, "1", far, "1"))
                .contains(setting));
        client.call("CONFIG", "SET", setting, "yes");
        assertEquals(1L, client.call("MSETNX", near, "1", far, "1"));
    }
}
