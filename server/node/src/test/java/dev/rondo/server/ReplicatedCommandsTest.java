package dev.rondo.server;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.LargeClaims;
import dev.rondo.server.net.FreePorts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/** The commands of a single server in a replicated one. All tests share a group. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class ReplicatedCommandsTest {
    private final Map<Integer, Integer> replicaPorts = new ConcurrentHashMap<>();
    private final List<WireClient> clients = new ArrayList<>();
    private LocalCluster group;
    private WireClient primary;
    private WireClient replica;

    @BeforeAll
    void start() throws StartException {
        group = LocalCluster.start(
                TestHooks.NONE,
                3,
                port -> List.of(
                        "cluster-enabled no",
                        "commit-mode " + System.getProperty("rondo.commit-mode", "raft"),
                        "enable-debug-command yes",
                        "replica-port " + replicaPorts.computeIfAbsent(port, any -> freePort())));
    }

    private static int freePort() {
        return assertDoesNotThrow(() -> FreePorts.take(1)).iterator().next();
    }

    @BeforeEach
    void connect() {
        primary = connect(group.primary().port());
        replica = readerOf(group.replicas().get(0));
        run(primary, "FLUSHALL");
        awaitEqualDigests();
    }

    @AfterEach
    void compare() {
        try {
            awaitEqualDigests();
        } finally {
            clients.forEach(WireClient::close);
            clients.clear();
        }
    }

    @AfterAll
    void stop() {
        group.close();
    }

    private WireClient connect(int port) {
        WireClient client = WireClient.to(port);
        clients.add(client);
        return client;
    }

    private WireClient readerOf(RondoServer node) {
        return connect(requireNonNull(replicaPorts.get(node.port())));
    }

    /** Runs commands that are separated by semicolons, and returns the last reply. */
    private static String run(WireClient client, String lines) {
        String reply = "";
        for (String line : lines.split("; ", -1)) {
            reply = String.valueOf(client.call(line.split(" ")));
        }
        return reply;
    }

    private static void eventually(ThrowingRunnable check) {
        await().pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(30))
                .untilAsserted(check);
    }

    private void awaitEqualDigests() {
        for (RondoServer node : group.replicas()) {
            WireClient reader = readerOf(node);
            eventually(() -> assertEquals(run(primary, "DEBUG DIGEST"), run(reader, "DEBUG DIGEST")));
        }
    }

    @Test
    void commandsOnAnyKeysAndDatabasesReachTheReplicas() {
        run(primary, "MSET w_1 9 w_2 3; RPUSH list 1 2; SORT list BY w_* STORE sorted; COPY sorted copy DB 2");
        run(primary, "MULTI; MOVE w_1 1; SELECT 1; INCR w_1; SWAPDB 0 2; SELECT 2; FLUSHDB; SET kept 1; EXEC");
        primary.call("EVAL", "redis.call('SELECT', 1); redis.call('RENAME', 'w_1', 'renamed')", "0");
        assertEquals("OK", run(primary, "DEBUG RELOAD"));
        assertEquals("OK", run(primary, "SAVE"));
        awaitEqualDigests();

        assertEquals("[2, 1]", run(replica, "LRANGE copy 0 -1"));
        assertEquals("10", run(replica, "SELECT 1; GET renamed"));
        assertEquals("[0, [kept]]", run(replica, "SELECT 2; SCAN 0"));
    }

    @Test
    void infoRaftOfThePrimaryNamesEachReplicaByItsMainPort() {
        run(primary, "SET a 1");
        for (RondoServer node : group.replicas()) {
            String line = ":address=127.0.0.1:" + node.port() + ",state=in_sync,missing=0,lag=0\r\n";
            eventually(() -> assertTrue(run(primary, "INFO raft").contains(line), line));
        }
        assertFalse(run(replica, "INFO raft").contains("raft_replica0"));
    }

    @Test
    void infoRaftOfEachNodeHasTheTermOfThePrimary() {
        eventually(() -> {
            String term = run(primary, "INFO raft").replaceAll("(?s).*role=leader,term=(\\d+).*", "$1");
            for (WireClient node : List.of(primary, replica)) {
                assertTrue(run(node, "INFO raft").contains("raft_term:" + term + "\r\n"), term);
            }
        });
    }

    @Test
    void aReplicaNeverShowsHalfATransaction() {
        for (int i = 0; i < 500; i++) {
            Stream.of("MULTI", "INCR a", "INCR b", "EXEC").forEach(line -> primary.send(line.split(" ")));
        }
        String both = "";
        while (!both.equals("[500, 500]")) {
            both = run(replica, "MGET a b");
            assertTrue(both.matches("\\[(.*), \\1]"), both);
        }
        primary = connect(group.primary().port());
    }

    @Test
    void aReplicaRefusesWritesAndLeavesExpiryToThePrimary() {
        run(primary, "DEBUG SET-ACTIVE-EXPIRE 0; SET brief 1 PX 1");
        eventually(() -> assertEquals("1", run(replica, "DBSIZE")));
        awaitEqualDigests();

        assertTrue(run(replica, "SET a 1").contains("READONLY"));
        assertTrue(run(replica, "EVAL redis.call('INCR','a') 0").contains("READONLY"));
        eventually(() -> assertEquals("0", run(replica, "EXISTS brief")));
        assertEquals("1", run(replica, "RANDOMKEY; DBSIZE"));
        run(primary, "DEBUG SET-ACTIVE-EXPIRE 1");
        eventually(() -> assertEquals("0", run(replica, "DBSIZE")));
    }

    @Test
    void blockedClientsAreServedFromAnyOfTheirKeys() {
        WireClient worker = connect(group.primary().port());
        worker.send("BRPOP", "high", "low", "0");
        replica.send("XREAD", "BLOCK", "0", "STREAMS", "one", "two", "0", "0");
        eventually(() -> assertTrue(run(primary, "INFO clients").contains("blocked_clients:1")));

        run(primary, "LPUSH low job; XADD two 1-1 f v");
        assertEquals("[low, job]", String.valueOf(worker.read()));
        assertEquals("[[two, [[1-1, [f, v]]]]]", String.valueOf(replica.read()));
    }

    @Test
    void observersHearOfWrites() {
        WireClient subscriber = connect(group.primary().port());
        run(primary, "CONFIG SET notify-keyspace-events E$; SET cached 1");
        run(subscriber, "SUBSCRIBE __keyevent@0__:incrby");
        awaitEqualDigests();
        run(replica, "HELLO 3; CLIENT TRACKING ON; GET cached; SUBSCRIBE news");

        run(primary, "INCR cached");
        assertTrue(String.valueOf(subscriber.read()).contains("cached"));
        assertTrue(String.valueOf(replica.read()).contains("invalidate"));
        run(primary, "PUBLISH news hello");
        assertTrue(String.valueOf(replica.read()).contains("hello"));
    }

    @Test
    void waitAndWaitaofCountTheReplicas() {
        assertEquals("2", run(primary, "SET a 1; WAIT 2 0"));
        assertEquals("[1, 2]", run(primary, "SET a 2; WAITAOF 1 2 0"));
        assertEquals("2", run(primary, "WAIT 3 1"));
    }

    @Test
    void replicasLoseTheKeysThatThePrimaryEvicts() {
        run(primary, "DEBUG POPULATE 200 key 1000; CONFIG SET maxmemory-policy allkeys-lru maxmemory 100kb");
        eventually(() -> assertTrue(Integer.parseInt(run(primary, "DBSIZE")) < 200));
        run(primary, "CONFIG SET maxmemory 0");
    }

    @Test
    void anEndlessScriptOfAReaderDoesNotStopAReplica() {
        run(primary, "CONFIG SET busy-reply-threshold 50");
        WireClient other = readerOf(group.replicas().get(0));
        replica.send("EVAL_RO", "while true do end", "1", "a");
        eventually(() -> assertTrue(run(other, "GET a").contains("BUSY")));

        run(primary, "SET a 1");
        assertTrue(String.valueOf(replica.read()).contains("killed"));
        run(primary, "CONFIG SET busy-reply-threshold 5000");
    }

    @Test
    void aClaimThatIsTooLargeForTheLogCostsNoElection() {
        RondoServer before = group.primary();
        LargeClaims.assertHugeClaimIsRefused(primary);
        assertEquals(before, group.primary());
    }

    @Test
    void noWriteGetsAheadOfTheFlushOfARunningScript() {
        run(primary, "CONFIG SET busy-reply-threshold 50");
        WireClient other = connect(group.primary().port());
        primary.send("EVAL", "redis.call('FLUSHDB') while redis.call('PUBSUB', 'NUMSUB', 'end')[2] == 0 do end", "0");

        eventually(() -> assertTrue(run(other, "GET missing").contains("BUSY")));
        run(other, "SUBSCRIBE end");
        assertNull(primary.read());
        run(primary, "CONFIG SET busy-reply-threshold 5000");
    }
}
