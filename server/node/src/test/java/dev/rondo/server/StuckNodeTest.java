package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.StartException;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes with a thread that stops while it holds the lock of a slot. Their heartbeats go on. */
@Tag("slow")
class StuckNodeTest {
    private static final List<String> KEYS =
            IntStream.range(0, 40).mapToObj(i -> "key" + i).toList();

    /** The next write to each of these slots stops its event loop. */
    private final Set<Integer> writeTraps = ConcurrentHashMap.newKeySet();
    /** The next effect in each of these slots stops the thread of a replica. */
    private final Set<Integer> effectTraps = ConcurrentHashMap.newKeySet();

    private final CompletableFuture<Void> released = new CompletableFuture<>();
    private final List<WireClient> clients = new ArrayList<>();
    private LocalCluster cluster;

    @AfterEach
    void stop() {
        released.complete(null);
        clients.forEach(WireClient::close);
        cluster.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void aStuckCoordinatorIsReplacedAndReturnsByItself(String mode) throws StartException {
        start(3, "commit-mode " + mode);
        RondoServer stuck = coordinator();

        String contested = stopEventLoop(stuck);

        awaitStuck(stuck);
        assertAllKeysAre("old", without(stuck));
        setAllKeys("new", without(stuck));
        awaitReply("OK", without(stuck), "SET", contested, "acknowledged");
        WireClient late = connect(stuck);
        KEYS.forEach(key -> late.send("GET", key));

        released.complete(null);
        KEYS.forEach(key -> assertNotEquals("old", late.readPatiently(), "a replaced node shows no old value"));
        cluster.awaitWhole();
        assertAllKeysAre("new", cluster.nodes());
        awaitReply("acknowledged", cluster.nodes(), "GET", contested);
        assertTrue(ask(stuck, "INFO", "stats").contains("total_times_stuck:1"));
    }

    @Test
    void aStuckCoordinatorDoesNotBlockTheFailoverOfAnotherNode() throws StartException {
        start(3, "commit-mode replica", "replicas 2");
        RondoServer stuck = coordinator();

        stopEventLoop(stuck);
        cluster.kill(without(stuck).get(0));

        assertAllKeysAre("old", without(stuck));
    }

    @Test
    void aNodeWithStuckReplicationIsReplacedAndItsPrimaryIsNot() throws StartException {
        start(3, "commit-mode replica");
        RondoServer primary = coordinator();
        String key = spareKeyOf(primary);
        int port = primary.table().owners(slot(key)).get(1).port();
        RondoServer stuck = cluster.nodes().stream()
                .filter(node -> node.port() == port)
                .findAny()
                .orElseThrow();
        shortenTimeout(stuck);

        effectTraps.add(slot(key));
        connect(primary).send("SET", key, "1");

        awaitStuck(stuck);
        assertAllKeysAre("old", without(stuck));
        setAllKeys("new", without(stuck));
        assertTrue(ask(primary, "INFO", "stats").contains("total_times_stuck:0"));
        List<WireClient> readers =
                KEYS.stream().map(each -> readOnly(stuck, each)).toList();

        released.complete(null);
        readers.forEach(each -> assertNotEquals("old", each.readPatiently(), "a replaced node shows no old value"));
        cluster.awaitWhole();
        assertAllKeysAre("new", cluster.nodes());
    }

    @Test
    void slotsWithoutAnotherCopyWaitForTheStuckNodeAndAreNotReset() throws StartException {
        start(3, "commit-mode replica", "lost-slots reset");
        RondoServer stuck = coordinator();
        RondoServer last = without(stuck).get(0);

        stopEventLoop(stuck);
        cluster.kill(without(stuck).get(1));

        eventually(() -> last.table().members().size() == 1);
        assertFalse(last.table().lost().isEmpty());
        released.complete(null);
        assertAllKeysAre("old", cluster.nodes());
    }

    @Test
    void nodesThatAreAllStuckKeepTheirSlots() throws StartException {
        start(2);
        List<RondoServer> nodes = cluster.nodes();
        nodes.forEach(this::stopEventLoop);
        nodes.forEach(StuckNodeTest::awaitStuck);

        released.complete(null);

        cluster.awaitWhole();
        assertAllKeysAre("old", nodes);
        nodes.forEach(node -> assertTrue(ask(node, "INFO", "cluster").contains("cluster_withdrawals:0")));
    }

    // ---- the cluster ----

    private void start(int size, String... directives) throws StartException {
        TestHooks hooks = TestHooks.NONE
                .withCommits(this::withTraps)
                .withEffects(applier -> (slot, version, nowMs, command, value) -> {
                    stopIfTrapped(effectTraps, slot);
                    return applier.apply(slot, version, nowMs, command, value);
                });
        cluster = LocalCluster.start(
                hooks,
                size,
                Stream.concat(Stream.of("enable-admin-command yes"), Stream.of(directives))
                        .toArray(String[]::new));
        eventually(() -> cluster.nodes().stream().noneMatch(node -> node.table().hasMoves()));
        setAllKeys("old", cluster.nodes());
    }

    private CommitMode withTraps(CommitMode mode) {
        Class<?>[] types = {CommitMode.class};
        return (CommitMode) Proxy.newProxyInstance(getClass().getClassLoader(), types, (proxy, method, arguments) -> {
            if (method.getName().equals("mayWrite")) {
                stopIfTrapped(writeTraps, (Slot) arguments[0]);
            }
            return method.invoke(mode, arguments);
        });
    }

    private void stopIfTrapped(Set<Integer> traps, Slot locked) {
        if (traps.remove(locked.index())) {
            released.join();
        }
    }

    /** Returns the key of the write that hangs. */
    private String stopEventLoop(RondoServer node) {
        shortenTimeout(node);
        String key = spareKeyOf(node);
        writeTraps.add(slot(key));
        connect(node).send("SET", key, "1");
        eventually(writeTraps::isEmpty);
        return key;
    }

    private static void shortenTimeout(RondoServer node) {
        assertEquals("OK", ask(node, "CONFIG", "SET", "cluster-node-timeout", "3000"));
    }

    private static void awaitStuck(RondoServer node) {
        eventually(() -> String.valueOf(node.obstacle()).startsWith("The node is stuck"));
    }

    private RondoServer coordinator() {
        return cluster.nodes().stream()
                .filter(node -> ask(node, "RONDO", "NODES")
                        .matches(".*" + ask(node, "CLUSTER", "MYID") + "[^]]*coordinator, 1.*"))
                .findAny()
                .orElseThrow();
    }

    private List<RondoServer> without(RondoServer left) {
        return cluster.nodes().stream().filter(node -> node != left).toList();
    }

    // ---- keys ----

    private String spareKeyOf(RondoServer node) {
        return Stream.iterate(0, i -> i + 1)
                .map(i -> "spare" + i)
                .filter(key -> cluster.primaryOf(key) == node)
                .findFirst()
                .orElseThrow();
    }

    private static int slot(String key) {
        return KeySlot.of(Ascii.bytes(key));
    }

    private static void setAllKeys(String value, List<RondoServer> nodes) {
        KEYS.forEach(key -> awaitReply("OK", nodes, "SET", key, value));
    }

    private static void assertAllKeysAre(String value, List<RondoServer> nodes) {
        KEYS.forEach(key -> awaitReply(value, nodes, "GET", key));
    }

    private static void awaitReply(String expected, List<RondoServer> nodes, String... command) {
        eventually(() -> nodes.stream().anyMatch(node -> expected.equals(ask(node, command))));
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(60)).pollDelay(Duration.ZERO).until(condition);
    }

    private WireClient readOnly(RondoServer node, String key) {
        WireClient client = connect(node);
        client.call("READONLY");
        client.send("GET", key);
        return client;
    }

    private WireClient connect(RondoServer node) {
        WireClient client = WireClient.to(node.port());
        clients.add(client);
        return client;
    }

    private static String ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            client.send(command);
            return String.valueOf(client.readPatiently());
        }
    }
}
