package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static dev.rondo.server.GatewayCluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** An error of the gateway tells the truth: a refusal has changed nothing, and advice helps. */
@Tag("slow")
class GatewayErrorsTest {
    private static GatewayCluster cluster;
    private final WireClient client = cluster.connect();
    private final String near = keyOf(cluster.near, "ok:");
    private final String far = keyOf(cluster.far, "ok:");

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster("busy-reply-threshold", "10", "replicas", "0");
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void cleanUp() {
        assertEquals("OK", cluster.connect().call(words("CONFIG SET maxmemory 0")));
        assertEquals("OK", cluster.connect().call("FLUSHALL"));
        cluster.disconnect();
    }

    @Test
    void aCommandWithOneForbiddenKeyChangesNothing() {
        WireClient limited = cluster.connectAs("limited", "~ok:* +@all");
        expectError("NOPERM", limited.call("MSET", near, "1", far, "1", "no", "1"));
        assertEquals(0L, client.call("DBSIZE"));
        assertEquals("OK", limited.call("MSET", near, "1", far, "1"));
        expectError("NOPERM", limited.call("DEL", near, far, "no"));
        expectError("NOPERM", limited.call("UNLINK", near, far, "no"));
        assertEquals(2L, client.call("DBSIZE"));
    }

    @Test
    void aWriteThatOnlySomeNodesRefuseIsNoRefusal() {
        assertEquals("OK", ask(cluster.far, "CONFIG SET maxmemory 1"));
        assertTrue(
                expectError("PARTIAL", client.call("MSET", far, "1", near, "1")).contains("OOM"));
        assertEquals("OK", ask(cluster.near, "CONFIG SET maxmemory 1"));
        expectError("OOM", client.call("MSET", far, "2", near, "2"));
        assertEquals(Arrays.asList(null, "1"), client.call("MGET", far, near));
    }

    @Test
    void aChangeOfAllNodesThatOneRefusesIsNoRefusal() {
        client.call("MSET", near, "1", far, "1");
        WireClient looping = cluster.connect();
        looping.send("EVAL", "while true do end", "1", far);
        try {
            eventually(() -> client.call("GET", far) instanceof Err);
            assertTrue(expectError("PARTIAL", client.call("FLUSHALL")).contains("BUSY"));
        } finally {
            ask(cluster.far, "SCRIPT KILL");
        }
        expectError("ERR", looping.read());
    }

    @Test
    void aMistakeInACommandForAllNodesIsAPlainError() {
        expectError("ERR syntax error", client.call("FLUSHALL", "NOW"));
        expectError("ERR Unknown option", client.call("CONFIG", "SET", "nothing", "1"));
    }

    @Test
    void aRefusedWatchWatchesNothing() {
        WireClient limited = cluster.connectAs("limited", "~ok:* +@all");
        expectError("NOPERM", limited.call("WATCH", far, keyOf(cluster.far, "no")));
        client.call("SET", far, "1");
        assertEquals(List.of(2L), increment(limited, far));
    }

    @Test
    void aRefusedUnwatchKeepsTheWatch() {
        WireClient limited = cluster.connectAs("limited", "~* +@all -unwatch");
        limited.call("WATCH", far);
        expectError("NOPERM", limited.call("UNWATCH"));
        client.call("SET", far, "1");
        assertNull(increment(limited, far));
    }

    @Test
    void aRefusedExecEndsTheWatchAsInRedis() {
        client.call("WATCH", far);
        client.call("MULTI");
        expectError("EXECABORT", client.call("EXEC", "now"));
        client.call("SET", far, "1");
        assertEquals(List.of(2L), increment(client, far));
    }

    @Test
    void aTransactionStaysWholeIfItsUserLosesMultiMeanwhile() {
        WireClient limited = cluster.connectAs("limited", "~* +@all");
        limited.call("MULTI");
        limited.call("INCR", far);
        client.call("ACL", "SETUSER", "limited", "-multi");
        assertEquals(List.of(1L), limited.call("EXEC"));
    }

    private static Object increment(WireClient by, String key) {
        by.call("MULTI");
        by.call("INCR", key);
        return by.call("EXEC");
    }

    @Test
    void adviceNamesNoSettingOfAnotherMode() {
        for (String command : List.of("RENAME", "WATCH")) {
            String advice = expectError("CROSSSLOT", client.call(command, near, far));
            assertTrue(
                    advice.contains("hash tag")
                            && advice.contains("cluster-enabled no")
                            && !advice.contains("cross-slot-transactions"),
                    advice);
        }
    }

    @Test
    void theErrorOfAScriptGetsNoAdvice() {
        assertEquals(new Err("CROSSSLOT mine"), client.call("EVAL", "return {err='CROSSSLOT mine'}", "1", far));
    }

    @Test
    void aBusyScriptDelaysOnlyItsSlotAndCanBeKilledAsItsErrorAdvises() {
        String free = keyOf(cluster.far, "free");
        WireClient looping = cluster.connect();
        looping.send("EVAL", "while true do end", "1", far);
        try {
            eventually(() ->
                    client.call("GET", far) instanceof Err busy && busy.text().contains("SCRIPT KILL"));
            assertNull(client.call("GET", free));
            assertEquals("OK", client.call("SCRIPT", "KILL"));
        } finally {
            ask(cluster.far, "SCRIPT KILL");
        }
        expectError("ERR", looping.read());
        expectError("NOTBUSY", client.call("SCRIPT", "KILL"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLUSTER INFO",
                "ASKING",
                "READONLY",
                "READWRITE",
                "CLIENT TRACKING ON",
                "SSUBSCRIBE a",
                "WAIT 0 0",
                "WAITAOF 0 0 0",
                "SELECT 16",
                "SWAPDB 0 1",
                "SCAN x"
            })
    void whatCannotWorkIsRefused(String command) {
        expectError("ERR", client.call(words(command)));
        pipeline(client, List.of("CLIENT REPLY SKIP", command));
        assertEquals("PONG", client.call("PING"));
    }

    @Test
    void aTransactionTakesOnlySomeCommandsWithoutKeys() {
        client.call("MULTI");
        for (String command : List.of(
                "GET " + far,
                "PING",
                "ECHO a",
                "TIME",
                "PUBLISH a b",
                "EVAL return 0",
                "EVALSHA a 0",
                "FCALL a 0",
                "UNWATCH")) {
            assertEquals("QUEUED", client.call(words(command)), command);
        }
        assertEquals(9, assertInstanceOf(List.class, client.call("EXEC")).size());
        client.call("MULTI");
        expectError("ERR dbsize can't be part", client.call("DBSIZE"));
    }
}
