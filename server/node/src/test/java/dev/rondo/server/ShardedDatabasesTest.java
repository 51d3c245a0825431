package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients see of the databases that share the slots of a cluster node. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class ShardedDatabasesTest {
    private static PlainNode node;

    private final WireClient zero = node.connect();
    private final WireClient one = node.connect();

    @BeforeAll
    static void start() {
        node = new PlainNode(PlainNode.clusterOfOne("commit-mode", "raft", "cross-slot-transactions", "yes"));
        eventually(node::isWhole);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @BeforeEach
    void empty() {
        assertEquals("OK OK", run(one, "SELECT 1; FLUSHALL"));
    }

    /** Runs commands that semicolons separate. Returns their replies, except for QUEUED. */
    static String run(WireClient client, String commands) {
        List<String> replies = new ArrayList<>();
        for (String command : commands.split("; ")) {
            Object reply = client.call(command.split(" "));
            replies.add(reply instanceof WireClient.Err error ? error.text() : String.valueOf(reply));
        }
        replies.removeIf("QUEUED"::equals);
        return String.join(" ", replies);
    }

    @Test
    void commandsOnAllKeysSeeOnlyTheSelectedDatabase() {
        run(zero, "SET {a}0 0; SET b 0");
        run(one, "SET {a}1 1 EX 1000");
        int slot = KeySlot.of(Ascii.bytes("a"));

        assertEquals("1 [{a}1] [0, [{a}1]] {a}1", run(one, "DBSIZE; KEYS *; SCAN 0 MATCH {a}*; RANDOMKEY"));
        assertEquals(
                "1 [{a}1]", run(one, "CLUSTER COUNTKEYSINSLOT " + slot + "; CLUSTER GETKEYSINSLOT " + slot + " 9"));
        assertEquals("2 [{a}0]", run(zero, "DBSIZE; KEYS *{a}*"));
        assertTrue(run(zero, "INFO keyspace").contains("db0:keys=2,expires=0,avg_ttl=0\r\ndb1:keys=1,expires=1,"));
        assertEquals("OK 0 [] null", run(one, "SELECT 15; DBSIZE; KEYS *; RANDOMKEY"));
        assertEquals("ERR DB index is out of range", run(one, "SELECT 16"));
    }

    @Test
    void flushDbEmptiesOneDatabaseAndFlushAllEmptiesAll() {
        run(zero, "SET a session");
        assertEquals("OK OK OK 0 OK", run(one, "SET a cache; SET b cache; FLUSHDB; DBSIZE; SET a again"));
        assertEquals("session OK null", run(zero, "GET a; FLUSHDB; GET a"));
        assertEquals("again", run(one, "GET a"));
        run(zero, "FLUSHALL");
        assertEquals("0", run(one, "DBSIZE"));
    }

    @Test
    void keysAreMovedAndCopiedButDatabasesAreNotSwapped() {
        assertEquals("OK 1 0 OK 0 1", run(zero, "SET a x; MOVE a 1; EXISTS a; SET a y; MOVE a 1; COPY a {a}2 DB 1"));
        assertEquals("[x, y]", run(one, "MGET a {a}2"));
        assertEquals("ERR SWAPDB is not allowed in cluster mode", run(one, "SWAPDB 0 1"));
    }

    @Test
    void aNameThatLooksLikeAStoredKeyStaysInItsDatabase() {
        String forged = Ascii.string(StoredKey.of(1, Ascii.bytes("{a}")));
        run(one, "SET {a} secret");
        assertNull(zero.call("SET", forged, "other", "GET"));
        assertEquals(List.of(forged), zero.call("KEYS", "*"));
        assertEquals("secret", run(one, "GET {a}"));
    }

    @Test
    void aSelectOutlastsATransactionButNotAScript() {
        assertEquals("OK [1, OK, 5] 5", run(zero, "MULTI; INCR a; SELECT 2; INCRBY a 5; EXEC; GET a"));
        String script = "EVAL redis.call('select',0);return(redis.call('incr',KEYS[1])) 1 a";
        assertEquals("2 5", run(zero, script + "; GET a"));
        assertEquals("OK [3, 5]", run(zero, "MULTI; " + script + "; GET a; EXEC"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"a", "a b"})
    void aWatchConcernsOnlyItsDatabase(String keys) {
        run(one, "SET a 1; WATCH " + keys);
        run(zero, "SET a 0; SET b 0; FLUSHDB; SET a 0");
        assertEquals("OK [2] OK", run(one, "MULTI; INCR a; EXEC; WATCH " + keys));
        run(zero, "SELECT 1; FLUSHDB");
        assertEquals("OK OK null", run(one, "SELECT 0; MULTI; INCR a; EXEC"));
    }

    @Test
    void aClientWaitsOnlyForItsDatabase() {
        one.send("BLPOP", "queue", "0");
        eventually(() -> run(zero, "INFO clients").contains("blocked_clients:1"));
        assertEquals("1 2 1", run(zero, "RPUSH queue a; RPUSH queue b; MOVE queue 1"));
        assertEquals(List.of("queue", "a"), one.read());
        assertEquals("[b]", run(one, "LRANGE queue 0 -1"));
    }

    @Test
    void eventsAndInvalidationsHaveTheNameOfTheKey() {
        run(zero, "CONFIG SET notify-keyspace-events Kx; PSUBSCRIBE __keyspace@*:short");
        run(one, "SET short lived PX 1");
        assertEquals(List.of("pmessage", "__keyspace@*:short", "__keyspace@1__:short", "expired"), zero.read());

        WireClient cache = node.connect();
        run(cache, "HELLO 3; SELECT 1; CLIENT TRACKING ON; GET a");
        run(one, "SET a 1");
        assertEquals(new WireClient.Push(List.of("invalidate", List.of("a"))), cache.read());
    }

    @Test
    void aTransactionSpansSlotsAndDatabases() {
        run(zero, "MSET a 10 b 20");
        run(one, "MSET a 1 c 3");
        assertEquals(
                "OK [11, 1, OK, 2, 21, 1]",
                run(zero, "MULTI; INCR a; MOVE b 1; SELECT 1; INCR a; INCR b; COPY c d DB 0; EXEC"));
        assertEquals("[2, 21, 3, null] OK [11, null, null, 3]", run(zero, "MGET a b c d; SELECT 0; MGET a b c d"));

        assertEquals("21", run(one, "EVAL return(redis.call('get',KEYS[2])) 2 a b"));
        String refusal = run(one, "EVAL redis.call('select',0);redis.call('incr',KEYS[1]) 2 a b");
        assertTrue(refusal.contains("a key that its request does not name"), refusal);
        assertEquals("11", run(zero, "GET a"));
    }
}
