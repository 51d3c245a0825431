package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.RestartingNodes.eventually;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.recovery.Recovery;
import dev.rondo.server.keyspace.KeySlot;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Writes that are hard to replay, and the gates before writes, with each mechanism that carries effects. */
class AwkwardWritesTest {
    private final AtomicLong aheadMs = new AtomicLong();
    private final TestHooks hooks = TestHooks.NONE.withClock(() -> System.currentTimeMillis() + aheadMs.get());

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anAofReplaysThem(boolean isSharded, @TempDir Path folder) {
        String[] plain = {
            "dir", folder.toString(), "appendonly", "yes", "enable-debug-command", "yes", "cluster-databases", "2"
        };
        String[] directives = isSharded ? PlainNode.clusterOfOne(plain) : plain;
        List<Object> written;
        try (PlainNode node = PlainNode.with(hooks, directives)) {
            WireClient client = node.connect();
            write(client, node.connect());
            written = contents(client);
            checkGates(client);
            run(client, "CONFIG SET min-replicas-to-write 0");
        }
        try (PlainNode node = PlainNode.with(hooks, directives)) {
            assertEquals(written, contents(node.connect()));
            assertEquals(0, GatewayCluster.figure(node, "aof_last_load_keys_lost"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"commit-mode async", "commit-mode raft", "cluster-enabled no"})
    @Tag("slow")
    void aReplicaReplaysThem(String form) throws Exception {
        try (LocalCluster cluster =
                        LocalCluster.start(hooks, 2, form, "cluster-databases 2", "enable-debug-command yes");
                CapturedLog log = new CapturedLog();
                WireClient client = WireClient.to(lastingPrimary(cluster).port());
                WireClient user = WireClient.to(lastingPrimary(cluster).port())) {
            write(client, user);
            assertEquals(1L, user.call("WAIT", "1", "0"));
            List<Object> written = contents(client);
            for (RondoServer node : cluster.nodes()) {
                try (WireClient reader = WireClient.to(node.port())) {
                    run(reader, node.group() == null ? "READONLY" : "RONDO LOCAL");
                    eventually(() -> written.equals(contents(reader)));
                }
            }
            checkGates(client);
            assertEquals(
                    List.of(),
                    log.lines().stream().filter(line -> line.contains(" fails")).toList());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster-enabled no", "cluster-enabled yes"})
    void recoverReplaysThem(String form, @TempDir Path folder) throws Exception {
        List<Object> written;
        try (RestartingNodes nodes = new RestartingNodes(
                folder, form, "commit-mode raft", "cluster-databases 2", "enable-debug-command yes")) {
            nodes.seedCount = 1;
            nodes.start(0);
            nodes.awaitWhole(0);
            try (WireClient client = WireClient.to(nodes.node(0).port());
                    WireClient user = WireClient.to(nodes.node(0).port())) {
                write(client, user, () -> nodes.clockErrorMs = 3);
                written = contents(client);
            }
        }
        Recovery recovery = new Recovery(List.of(folder.resolve("node0")), System.currentTimeMillis());
        recovery.writeFile(folder.resolve("new/dump.rdb"));
        assertEquals(List.of(), recovery.report().damagedKeys());
        try (RondoServer node = PlainNode.on(folder.resolve("new"));
                WireClient client = WireClient.to(node.port())) {
            assertEquals(written, contents(client));
        }
    }

    /** Raft groups change their leaders until both nodes have the same share. */
    private static RondoServer lastingPrimary(LocalCluster cluster) {
        eventually(() -> cluster.nodes().stream().allMatch(node -> node.group() != null || servesHalf(node)));
        return cluster.primaryOf("{t}");
    }

    private static boolean servesHalf(RondoServer node) {
        long served = IntStream.range(0, KeySlot.SLOTS)
                .mapToObj(node.table()::primary)
                .filter(primary -> primary != null && primary.port() == node.port())
                .count();
        return served == KeySlot.SLOTS / 2;
    }

    private void write(WireClient client, WireClient user) {
        write(client, user, () -> aheadMs.addAndGet(3));
    }

    private static void write(WireClient client, WireClient user, Runnable advanceClock) {
        run(client, "DEBUG SET-ACTIVE-EXPIRE 0");
        run(
                client,
                "HSETEX {t}h PX 1 FIELDS 300"
                        + IntStream.range(0, 300).mapToObj(i -> " f" + i + " v").collect(joining()));
        advanceClock.run();
        run(client, "RENAME {t}h {t}renamed");

        run(client, "XADD {t}s 1-1 f v; XSETID {t}s 1-1 ENTRIESADDED 9223372036854775807; XGROUP CREATE {t}s g $");
        run(client, "XADD {t}s 2-1 f v; XREADGROUP GROUP g c NOACK STREAMS {t}s >");

        run(client, "ACL SETUSER alice on nopass ~* +@all db=0,1");
        run(user, "AUTH alice any; SET {t}k text; MULTI; SELECT 1; RPUSH {t}k x");
        run(client, "ACL SETUSER alice db=0");
        expectError("WRONGTYPE", ((List<?>) user.call("EXEC")).get(1));
        run(user, "APPEND {t}k s");
    }

    private static void checkGates(WireClient client) {
        run(client, "CLIENT PAUSE 600000 WRITE");
        assertEquals(
                "texts", client.call("EVAL", "#!lua flags=no-writes\nreturn redis.call('GET', KEYS[1])", "1", "{t}k"));
        run(client, "CLIENT UNPAUSE; CONFIG SET min-replicas-to-write 2");
        expectError("NOREPLICAS", client.call("FLUSHALL"));
        assertEquals("texts", client.call("GET", "{t}k"));
    }

    private static List<Object> contents(WireClient client) {
        return Stream.of("HGETALL {t}renamed", "XINFO GROUPS {t}s", "GET {t}k")
                .map(command -> client.call(command.split(" ")))
                .toList();
    }

    private static void run(WireClient client, String commands) {
        for (String command : commands.split("; ")) {
            Object reply = client.call(command.split(" "));
            assertFalse(reply instanceof WireClient.Err, () -> command + ": " + reply);
        }
    }
}
