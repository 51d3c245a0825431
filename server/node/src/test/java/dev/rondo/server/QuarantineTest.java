package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.recovery.Recovery;
import dev.rondo.server.command.Errors;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.toy.TapeType;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Real nodes meet effects that don't replay. {@code RepairTest} has the rare orders of events. */
@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@UnexplainedRepairs.Expected
class QuarantineTest {
    private static final WireClient.Err REFUSED = new WireClient.Err(Errors.QUARANTINED);

    /** In slot 866, which the scrub reaches with its first step. */
    private static final String EARLY_KEY = "hello";

    @TempDir
    Path folder;

    private RestartingNodes nodes(String... directives) {
        RestartingNodes nodes = new RestartingNodes(folder, directives);
        nodes.hooks = TestHooks.NONE.withType(TapeType.TAPE);
        nodes.configure("commit-mode raft");
        return nodes;
    }

    private static void awaitOnAllNodes(RestartingNodes nodes, Object expected, String... command) {
        for (int i = 0; i < 3; i++) {
            try (WireClient client = WireClient.to(nodes.node(i).port())) {
                client.call("RONDO", "LOCAL");
                eventually(() -> expected.equals(client.call(command)));
            }
        }
    }

    @Test
    void replicasAreRepairedAndOnlyKeysThatNobodyHasAreQuarantined() {
        try (RestartingNodes nodes = nodes("cluster-enabled no", "busy-reply-threshold 10")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            assertEquals("OK", nodes.ask(0, "TAPE.DIFFER", EARLY_KEY, "1"));
            assertEquals("OK", nodes.ask(0, "TAPE.THROW", "repaired", "2"));
            awaitOnAllNodes(nodes, 1L, "TAPE.SUM", EARLY_KEY);
            awaitOnAllNodes(nodes, 2L, "TAPE.SUM", "repaired");

            assertAnAbortedWriteLoadsNoCheckpoint(nodes);

            RondoServer primary = primaryOf(nodes);
            try (WireClient script = WireClient.to(primary.port());
                    WireClient client = WireClient.to(primary.port())) {
                script.send("EVAL", "while true do end", "1", "busy"); // the primary answers no repair meanwhile
                eventually(() -> client.call("GET", "busy") instanceof WireClient.Err);
                client.call("MULTI");
                client.call("SET", "companion", "x");
                client.call("TAPE.THROW", "lost", "3");
                assertEquals(List.of("OK", "OK"), client.call("EXEC"));
                assertEquals("OK", client.call("SET", "later", "x"));
                IntStream.range(0, 3)
                        .mapToObj(nodes::node)
                        .filter(node -> node != primary)
                        .forEach(node -> node.crash(0));
                eventually(() -> !primary.group().isPrimary());
                nodes.killAll();
            }
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);

            awaitOnAllNodes(nodes, 1L, "TAPE.SUM", EARLY_KEY);
            awaitOnAllNodes(nodes, 2L, "TAPE.SUM", "repaired");
            awaitOnAllNodes(nodes, "x", "GET", "later");
            awaitOnAllNodes(nodes, REFUSED, "TAPE.SUM", "lost");
            awaitOnAllNodes(nodes, REFUSED, "GET", "companion");
            assertEquals(1L, nodes.ask(1, "DEL", "lost"));
            assertEquals("OK", nodes.ask(2, "SET", "companion", "y"));
            awaitOnAllNodes(nodes, Arrays.asList(null, "y"), "MGET", "lost", "companion");
        }
    }

    @Test
    @Tag("slow")
    void aPrimaryThatStopsFirstRepairsItsSuccessor() {
        try (RestartingNodes nodes = nodes("cluster-enabled no", "busy-reply-threshold 10")) {
            nodes.start(0, 1, 2);
            nodes.awaitWhole(0, 1, 2);
            RondoServer primary = primaryOf(nodes);
            int replica = nodes.node(0) == primary ? 1 : 0;
            try (WireClient script = WireClient.to(primary.port());
                    WireClient client = WireClient.to(primary.port());
                    WireClient local = WireClient.to(nodes.node(replica).port())) {
                client.call("SETRANGE", "large", Integer.toString(30 << 20), "x");
                script.send("EVAL", "while true do end", "1", "busy"); // no repair begins before the stop
                eventually(() -> client.call("GET", "busy") instanceof WireClient.Err);
                assertEquals("OK", client.call("TAPE.MISNAME", "large"));
                local.call("RONDO", "LOCAL");
                eventually(() -> REFUSED.equals(local.call("STRLEN", "large")));
                eventually(() -> client.call("INFO", "raft").toString().contains("raft_replicas_in_sync:0"));
                primary.close();
            }
            assertEquals((30L << 20) + 1, nodes.ask(replica, "STRLEN", "large"));
        }
    }

    private static RondoServer primaryOf(RestartingNodes nodes) {
        return IntStream.range(0, 3)
                .mapToObj(nodes::node)
                .filter(node -> node.group().isPrimary())
                .findAny()
                .orElseThrow();
    }

    private static void assertAnAbortedWriteLoadsNoCheckpoint(RestartingNodes nodes) {
        nodes.awaitWhole(0, 1, 2);
        RondoServer primary = primaryOf(nodes);
        try (WireClient client = WireClient.to(primary.port())) {
            client.call("RONDO", "LOCAL");
            assertInstanceOf(WireClient.Err.class, client.call("TAPE.ABORT", "repaired", "5"));
            awaitOnAllNodes(nodes, 2L, "TAPE.SUM", "repaired");
            assertTrue(client.call("INFO", "raft").toString().contains("raft_checkpoints_loaded:1"));
        }
        nodes.awaitWhole(0, 1, 2);
    }

    @Test
    void aClientCanOnlyDeleteOrOverwriteAQuarantinedKey() {
        String payload = Ascii.string(DumpPayload.of(new QuarantinedValue("a bug", QuarantinedValue.LastState.LOST)));
        try (PlainNode node = PlainNode.with(TestHooks.NONE);
                WireClient client = node.connect()) {
            client.call("RPUSH", "list", "");
            client.call("RESTORE", "q", "0", payload);
            for (String line : ("GET q;MGET a q;EXISTS q;EXPIRE q 1;SET q x NX;SET q x KEEPTTL;SET q x GET;MSETNX q x;"
                            + "RENAME q a;COPY q a;MOVE q 1;BLPOP q 0;LMOVE list q LEFT LEFT;SUNIONSTORE q q;"
                            + "SORT list ALPHA GET q*;JSON.MGET q $;XREAD STREAMS q 0")
                    .split(";", -1)) {
                assertEquals(REFUSED, client.call(line.split(" ")), line);
            }
            assertEquals(REFUSED, client.call("EVAL", "return redis.pcall('GET', KEYS[1])", "1", "q"));
            assertTrue(client.call("INFO").toString().contains("quarantined_keys:1"));
            assertEquals(payload, client.call("DUMP", "q"));

            for (String line :
                    "UNLINK q;SET q x EX 9;MSET a xx b nx q x;SETEX q 9 nx;SORT list ALPHA STORE q;RENAME a q;FLUSHALL"
                            .split(";", -1)) {
                client.call("RESTORE", "q", "0", payload, "REPLACE");
                assertEquals("quarantined", client.call("TYPE", "q"));
                client.call(line.split(" "));
                assertTrue(client.call("INFO").toString().contains("quarantined_keys:0"), line);
            }

            client.call("RESTORE", "q", "0", payload);
            client.call("ACL", "SETUSER", "default", "resetkeys", "~q");
            assertEquals(REFUSED, client.call("DUMP", "q"));
            GatewayCluster.expectError("NOPERM", client.call("RESTORE", "q", "0", payload, "REPLACE"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster-enabled no", "cluster-enabled yes"})
    void recoverSavesTheLastValuesAndNamesTheirKeys(String form) throws Exception {
        try (RestartingNodes nodes = nodes(form)) {
            nodes.seedCount = 1;
            nodes.start(0);
            nodes.awaitWhole(0);
            nodes.route(0, "RPUSH", "{q}ueue", "a", "b");
            nodes.route(0, "TAPE.MISNAME", "{q}ueue");
            nodes.route(0, "LMOVE", "{q}ueue", "{q}taken", "LEFT", "LEFT");
            nodes.route(0, "SET", "{q}later", "x");
        }

        Recovery recovery = new Recovery(List.of(folder.resolve("node0")), System.currentTimeMillis());
        recovery.writeFile(folder.resolve("new/dump.rdb"));

        assertEquals(
                List.of(
                        "The key \"{q}taken\" of database 0 is missing",
                        "The key \"{q}ueue\" of database 0 has its last known value, without 2 writes"),
                recovery.report().damagedKeys().stream()
                        .map(line -> line.replaceAll(", because.*", ""))
                        .sorted()
                        .toList());
        try (RondoServer node = PlainNode.on(folder.resolve("new"));
                WireClient client = WireClient.to(node.port())) {
            assertEquals(List.of("a", "b"), client.call("LRANGE", "{q}ueue", "0", "-1"));
            assertEquals(Arrays.asList(null, "x"), client.call("MGET", "{q}taken", "{q}later"));
        }
    }
}
