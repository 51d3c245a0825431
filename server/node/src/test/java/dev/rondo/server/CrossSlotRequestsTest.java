package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Requests with keys of several slots, as clients of a cluster of one see them. The keys a, b and c have other groups.
 */
@Tag("slow")
class CrossSlotRequestsTest {
    private static int replicaPort;
    private static PlainNode node;

    private final WireClient client = node.connect();

    @BeforeAll
    static void start() {
        replicaPort = PlainNode.freePort();
        node = new PlainNode(PlainNode.clusterOfOne(
                "commit-mode", "raft", "cross-slot-transactions", "yes", "replica-port", "" + replicaPort));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @AfterEach
    void cleanUp() {
        client.close();
        assertEquals("OK", GatewayCluster.ask(node, "CONFIG SET busy-reply-threshold 5000"));
        assertEquals("OK", GatewayCluster.ask(node, "FLUSHALL"));
    }

    private static void expectError(String beginning, Object reply) {
        String text = assertInstanceOf(Err.class, reply).text();
        assertTrue(text.startsWith(beginning), text);
    }

    @Test
    void aTransactionHasAnyKeys() {
        assertEquals("OK", client.call("MULTI"));
        assertEquals("QUEUED", client.call("SET", "a", "1"));
        assertEquals("QUEUED", client.call("INCR", "b"));
        assertEquals("QUEUED", client.call("GET", "a"));
        assertEquals("QUEUED", client.call("LPUSH", "a", "x"));
        assertEquals("QUEUED", client.call("PING"));
        List<?> replies = assertInstanceOf(List.class, client.call("EXEC"));
        assertEquals(List.of("OK", 1L, "1"), replies.subList(0, 3));
        expectError("WRONGTYPE", replies.get(3));
        assertEquals("PONG", replies.get(4));
        assertEquals("1", client.call("GET", "a"));
        assertEquals("1", client.call("GET", "b"));
    }

    /** Two slots would be two entries in two logs, and a crash could keep only one of them. */
    @Test
    void aScriptWritesToOneSlotUnlessItsRequestNamesSeveral() {
        String script = "redis.call('SET', 'a', ARGV[1]) return redis.call('SET', 'b', ARGV[1])";
        String refusal = "ERR Script attempted to access keys that do not hash to the same slot";
        expectError(refusal, client.call("EVAL", script, "1", "a", "1"));
        assertEquals(0L, client.call("EXISTS", "b"));

        client.call("MULTI");
        client.call("SET", "a", "2");
        client.call("EVAL", "return redis.call('SET', 'b', '2')", "0");
        expectError(refusal, assertInstanceOf(List.class, client.call("EXEC")).get(1));
        assertEquals(0L, client.call("EXISTS", "b"));

        assertEquals("OK", client.call("EVAL", script, "2", "a", "b", "3"));
        assertEquals("3", client.call("EVAL", "redis.call('SET', 'c', 3) return redis.call('GET', 'b')", "0"));
        assertEquals("3", client.call("GET", "c"));
    }

    @Test
    void theReplicaPortWritesNothing() {
        try (WireClient reader = WireClient.to(replicaPort)) {
            expectError("MOVED", reader.call("MSET", "a", "1", "b", "2"));
            expectError("MOVED", reader.call("EVAL", "return redis.call('SET', KEYS[1], '1')", "2", "a", "b"));
            reader.call("MULTI");
            expectError("MOVED", reader.call("SET", "a", "1"));
            expectError("EXECABORT", reader.call("EXEC"));
        }
        assertEquals(0L, client.call("EXISTS", "a", "b"));
    }

    @Test
    void aTransactionCanNameAKeySeveralTimes() {
        client.call("SET", "a", "1");
        client.call("MULTI");
        client.call("DEL", "a");
        client.call("EXISTS", "a");
        client.call("SET", "b", "1");
        assertEquals(List.of(1L, 0L, "OK"), client.call("EXEC"));
        assertEquals(0L, client.call("EXISTS", "a"));
    }

    @Test
    void commandsHaveAnyKeys() {
        assertEquals("OK", client.call("MSET", "a", "1", "b", "2", "c", "3"));
        assertEquals(0L, client.call("MSETNX", "c", "4", "d", "5"));
        assertEquals(Arrays.asList("1", "2", "3", null), client.call("MGET", "a", "b", "c", "d"));
        assertEquals(3L, client.call("EXISTS", "a", "b", "c", "d"));
        assertEquals("OK", client.call("RENAME", "a", "d"));
        assertEquals(1L, client.call("COPY", "d", "e"));
        assertEquals(Arrays.asList(null, "1", "1"), client.call("MGET", "a", "d", "e"));
        assertEquals(3L, client.call("DEL", "b", "c", "d"));
        client.call("SADD", "s", "1", "2", "3");
        client.call("SADD", "t", "2", "3", "4");
        assertEquals(2L, client.call("SINTERSTORE", "u", "s", "t"));
        assertEquals(2L, client.call("SCARD", "u"));
        assertEquals(1L, client.call("SMOVE", "s", "t", "1"));
        assertEquals(4L, client.call("SCARD", "t"));
        client.call("SET", "x", "1", "PX", "100000");
        client.call("RENAME", "x", "y");
        assertTrue((Long) client.call("PTTL", "y") > 0);
    }

    @Test
    void aWatchedKeyOfAnotherSlotStopsTheTransaction() {
        WireClient other = node.connect();
        client.call("WATCH", "c");
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("SET", "b", "1");
        other.call("SET", "c", "changed");
        assertEquals(null, client.call("EXEC"));
        assertEquals(0L, client.call("EXISTS", "a", "b"));
        client.call("WATCH", "c");
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("SET", "b", "1");
        assertEquals(List.of("OK", "OK"), client.call("EXEC"));
    }

    @Test
    void keysOfSeveralSlotsCanBeWatchedTogether() {
        WireClient other = node.connect();
        client.call("SET", "a", "1");
        for (boolean changes : new boolean[] {false, true}) {
            assertEquals("OK", client.call("WATCH", "a", "b"));
            if (changes) {
                other.call("SET", "b", "1");
            }
            client.call("MULTI");
            client.call("INCR", "a");
            assertEquals(changes ? null : List.of(2L), client.call("EXEC"));
        }
        client.call("MULTI");
        expectError("ERR WATCH inside MULTI", client.call("WATCH", "a", "b"));
    }

    @Test
    void aWatchedKeyThatComesAndGoesHasChanged() {
        WireClient other = node.connect();
        for (String key : List.of("{b}neighbour", "b")) {
            assertEquals("OK", client.call("WATCH", "a", "b"));
            other.call("SET", key, "1");
            other.call("DEL", key);
            client.call("MULTI");
            client.call("INCR", "c");
            assertEquals(key.equals("b") ? null : List.of(1L), client.call("EXEC"));
        }
    }

    @Test
    void scriptsHaveTheKeysThatTheyName() {
        client.call("SET", "a", "5");
        String move = "redis.call('INCRBY', KEYS[2], redis.call('GET', KEYS[1])) return redis.call('DEL', KEYS[1])";
        assertEquals(1L, client.call("EVAL", move, "2", "a", "b"));
        assertEquals(Arrays.asList(null, "5"), client.call("MGET", "a", "b"));
        assertEquals("5", client.call("EVAL", "return redis.call('GET', KEYS[1])", "2", "b", "a"));
        expectError("ERR", client.call("EVAL", "return redis.call('GET', 'other')", "2", "b", "a"));
        expectError("ERR", client.call("EVAL", "return redis.call('DBSIZE')", "2", "b", "a"));
        expectError("ERR", client.call("EVAL", "redis.call('SET', KEYS[1], 1) error('no')", "2", "c", "a"));
        client.call("MULTI");
        client.call("SET", "c", "7");
        client.call("EVAL", "return redis.call('INCR', KEYS[1])", "1", "b");
        assertEquals(List.of("OK", 6L), client.call("EXEC"));
        assertEquals(List.of("7", "6"), client.call("MGET", "c", "b"));
    }

    @Test
    void aScriptCannotUseAKeyThatItDoesNotName() {
        String increase = "return redis.call('INCR', '{a}n')";
        client.call("SET", "{a}n", "100");
        expectError("ERR", client.call("EVAL", increase, "2", "a", "b"));
        client.call("MULTI");
        client.call("SET", "b", "1");
        client.call("EVAL", increase, "1", "a");
        List<?> replies = assertInstanceOf(List.class, client.call("EXEC"));
        expectError("ERR", replies.get(1));
        assertEquals("100", client.call("GET", "{a}n"));
    }

    @Test
    void aClientThatWaitsIsServedByATransaction() {
        WireClient waiting = node.connect();
        waiting.sendRaw(WireClient.request("BLPOP", "b", "0"));
        org.awaitility.Awaitility.await()
                .until(() -> ((String) client.call("INFO", "clients")).contains("blocked_clients:1\r\n"));
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("RPUSH", "b", "x");
        assertEquals(List.of("OK", 1L), client.call("EXEC"));
        assertEquals(List.of("b", "x"), waiting.read());
    }

    @Test
    void aTransactionWithoutKeysChecksTheWatchedKeysOfSeveralSlots() {
        WireClient other = node.connect();
        for (boolean changes : new boolean[] {false, true}) {
            assertEquals("OK", client.call("WATCH", "a", "b"));
            if (changes) {
                other.call("SET", "b", "1");
            }
            client.call("MULTI");
            client.call("PING");
            assertEquals(changes ? null : List.of("PONG"), client.call("EXEC"));
        }
    }

    @Test
    void aTransactionWithARefusedCommandIsAborted() {
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("SET", "b", "1");
        expectError("ERR unknown command", client.call("NOSUCHCOMMAND"));
        expectError("EXECABORT", client.call("EXEC"));
        assertEquals(0L, client.call("EXISTS", "a", "b"));
    }

    @Test
    void theKeysOfARequestHaveAMaximumSizeTogether() {
        String end = Integer.toString(17 << 20);
        client.call("SETRANGE", "a", end, "x");
        client.call("SETRANGE", "b", end, "x");
        expectError("ERR The keys of a request over several slots", client.call("MGET", "a", "b"));
        assertEquals("OK", client.call("SET", "a", "free"));
    }

    @Test
    void aSlowScriptRefusesOthersInsteadOfKeepingTheirSlots() {
        client.call("CONFIG", "SET", "busy-reply-threshold", "50");
        WireClient slow = node.connect();
        slow.sendRaw(WireClient.request("EVAL", "while true do end", "0"));
        org.awaitility.Awaitility.await().until(() -> {
            client.call("MULTI");
            client.call("SET", "a", "1");
            client.call("EVAL", "return 1", "1", "b");
            return client.call("EXEC") instanceof Err error && error.text().contains("BUSY");
        });
        assertEquals("OK", client.call("SET", "a", "2"));
        assertEquals("OK", client.call("SCRIPT", "KILL"));
        assertInstanceOf(Err.class, slow.read());
    }

    @Test
    void whatNeedsTheWholeKeyspaceOrWaitsIsRefused() {
        expectError("CROSSSLOT", client.call("BLPOP", "a", "b", "0"));
        client.call("MULTI");
        client.call("SET", "a", "1");
        client.call("SET", "b", "1");
        client.call("FLUSHALL");
        expectError("CROSSSLOT", client.call("EXEC"));
    }

    @Test
    void otherCommitModesCannotChangeSeveralSlotsAtOnce() throws ConfigException {
        Config config = new Config().set("cross-slot-transactions", "yes");
        String refusal = assertThrows(ConfigException.class, () -> ConfiguredCommits.check(config))
                .getMessage();
        assertTrue(refusal.startsWith("cross-slot-transactions yes needs commit-mode raft"), refusal);
        ConfiguredCommits.check(config.set("commit-mode", "raft"));
    }

    /** Such a request has only copies of its named keys, so the pattern would find nothing. */
    @Test
    void sortReadsFurtherKeysOnlyInARequestForOneSlot() {
        client.call("RPUSH", "a", "x");
        assertEquals(1L, client.call("MSETEX", "2", "{a}x", "1", "b", "2", "NX"));
        assertEquals(List.of("1"), client.call("SORT", "a", "ALPHA", "GET", "{a}*"));
        expectError("ERR GET option of SORT denied", client.call("SORT", "a", "ALPHA", "GET", "{a}*", "STORE", "b"));
    }
}
