package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.text;
import static dev.rondo.compat.testkit.resp.Reply.error;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a client gets that knows only some of the nodes, or asks them one after the other while slots move. */
class OutdatedMapTest {
    private static final List<String> KEYS =
            IntStream.range(0, 90).mapToObj(i -> "key:" + i).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine returning;
    private Machine one;
    private Machine two;

    private void start(Mode mode, String... directives) {
        cluster = scenario.prepare(Form.SHARDED, mode, 3, directives);
        cluster.nodes().forEach(node -> node.configure("rebalance-slots 16384").start());
        returning = cluster.node(0);
        one = cluster.node(1);
        two = cluster.node(2);
        awaitEqualShares();
        KEYS.forEach(key -> assertEquals(OK, cluster.route("SET", key, "value")));
    }

    private void awaitEqualShares() {
        cluster.awaitWhole();
        cluster.eventually(() ->
                cluster.nodes().stream().allMatch(node -> cluster.figure(node, "cluster_slots_primary") >= 21 * 256));
    }

    private void stopAndStart(Machine node) {
        cluster.stop(node);
        node.start();
        awaitEqualShares();
    }

    private List<String> keys(Machine... nodes) {
        return Stream.of(nodes)
                .flatMap(node -> cluster.ask(node, "KEYS", "*").asTexts().stream())
                .toList();
    }

    /** Adds the keys of one call of SCAN, and returns the next cursor. */
    private String scan(Machine node, String cursor, Set<String> found) {
        List<Reply> page = cluster.ask(node, "SCAN", cursor).asList();
        found.addAll(page.get(1).asTexts());
        return page.get(0).asText();
    }

    private void scanToEnd(Machine node, String from, Set<String> found) {
        String cursor = from;
        do {
            cursor = scan(node, cursor, found);
        } while (!cursor.equals("0"));
    }

    private String lineOfReturningNode() {
        return cluster.ask(one, "CLUSTER", "NODES")
                .asText()
                .lines()
                .filter(line -> line.contains(returning.address() + "@"))
                .collect(Collectors.joining("\n"));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    void theOtherNodesAnswerForOneThatHasReturned(Mode mode) {
        start(mode);
        assertEquals(KEYS.size(), keys(returning, one, two).size(), "the founding leaves no former slots");
        cluster.stop(returning);
        cluster.eventually(() -> lineOfReturningNode().matches(".* master,fail - 0 0 \\d+ disconnected"));
        assertTrue(text(cluster.ask(one, "CLUSTER", "SHARDS")).contains("health, fail"));
        Set<String> found = new HashSet<>();
        String cursor = scan(one, "0", found);

        returnWhileWatching();

        scanToEnd(one, cursor, found);
        scanToEnd(two, "0", found);
        assertEquals(Set.copyOf(KEYS), found, "a scan that began before the return");
        assertEquals(Set.copyOf(KEYS), Set.copyOf(keys(one, two)));

        stopAndStart(keys(one).size() > cluster.ask(one, "DBSIZE").asLong() ? one : two); // it has former slots
        assertEquals(Set.copyOf(KEYS), Set.copyOf(keys(one, two)), "after a restart of a node that the client knows");

        assertEquals(OK, cluster.ask(one, "FLUSHDB"));
        assertEquals(OK, cluster.ask(two, "FLUSHDB"));
        assertEquals(integer(0), cluster.ask(returning, "DBSIZE"));
    }

    /** Whenever the node is shown as connected, it has slots and accepts clients. */
    private void returnWhileWatching() {
        returning.start();
        assertTrue(cluster.simulation().await(ofSeconds(30), ofMillis(10), () -> {
            String line = lineOfReturningNode();
            assertTrue(line.matches(".* (disconnected.*|connected \\d.*)"), line);
            return line.contains(" connected");
        }));
        assertEquals(status("PONG"), cluster.ask(returning, "PING"));
        awaitEqualShares();
    }

    @Test
    void aFlushAtTheOldNodesLeavesNoKeyWhileSlotsMoveToANewOne() {
        cluster = scenario.sharded(Mode.REPLICA, 2, "rebalance-slots 16384");
        List<Machine> old = cluster.nodes();
        List<String> some = KEYS.subList(0, 12);

        cluster.join();
        Worker move = cluster.simulation().runtime().spawn("move", this::awaitEqualShares);

        for (boolean isLast = false; !isLast; ) {
            isLast = move.awaitEnd(ofMillis(10).toNanos());
            some.forEach(key -> assertEquals(OK, cluster.route("SET", key, "value")));
            old.forEach(node -> assertEquals(OK, cluster.ask(node, "FLUSHALL")));
            some.forEach(key -> assertEquals(integer(0), cluster.route("EXISTS", key), key));
        }
    }

    @Test
    void afterReadonlyANodeAnswersForEachKeyThatItHasNamed() {
        start(Mode.ASYNC, "replicas 0");
        keys(returning);
        stopAndStart(returning);

        int named = 0;
        for (Machine node : cluster.nodes()) {
            Set<String> found = new HashSet<>();
            scanToEnd(node, "0", found);
            assertEquals(Set.copyOf(keys(node)), found);
            named += found.size();
            RespConnection client = cluster.connect(node, Port.REPLICA);
            found.forEach(key -> send(client, "TYPE " + key));
            found.forEach(key -> assertEquals(status("string"), client.read(), key));
        }
        assertTrue(named > KEYS.size());
    }

    @Test
    void formerSlotsAreLeftOutForALocalClientAndAfterTheirTime() {
        start(Mode.ASYNC);
        keys(returning);
        stopAndStart(returning);
        assertTrue(keys(returning, one, two).size() > KEYS.size());

        List<String> local = new ArrayList<>();
        long counted = 0;
        for (Machine node : cluster.nodes()) {
            RespConnection client = cluster.connect(node);
            counted += client.command("DBSIZE").asLong();
            client.command("RONDO", "LOCAL");
            local.addAll(client.command("KEYS", "*").asTexts());
        }
        assertEquals(KEYS.size(), local.size());
        assertEquals(KEYS.size(), counted);

        assertEquals(OK, cluster.route("CONFIG", "SET", "former-slots-timeout", "1"));
        cluster.eventually(ofSeconds(3), () -> keys(returning, one, two).size() == KEYS.size());
    }

    @Test
    void subscriptionsToShardChannelsOutliveTheMovesOfTheirSlots() {
        start(Mode.ASYNC, "replicas 0", "former-slots-timeout 0");
        cluster.stop(returning);
        List<RespConnection> subscribers = List.of(cluster.connect(one), cluster.connect(two));
        List<List<String>> channels = List.of(keys(one), keys(two));
        assertEquals(KEYS.size(), channels.get(0).size() + channels.get(1).size());
        for (int i = 0; i < 2; i++) {
            for (String channel : channels.get(i)) {
                expect("[ssubscribe", subscribers.get(i), "SSUBSCRIBE " + channel);
            }
        }

        returning.start();
        awaitEqualShares();

        for (int i = 0; i < 2; i++) {
            for (String channel : channels.get(i)) {
                cluster.route("SPUBLISH", channel, "news");
                assertEquals(
                        List.of("smessage", channel, "news"),
                        subscribers.get(i).read().asTexts());
                expect("[sunsubscribe", subscribers.get(i), "SUNSUBSCRIBE " + channel);
            }
        }
    }

    @Test
    void whileSlotsHaveNoNodeCommandsOnAllKeysAreRefused() {
        start(Mode.ASYNC, "replicas 0");
        long own = cluster.ask(one, "DBSIZE").asLong();

        returning.kill();

        Reply down = error("CLUSTERDOWN Hash slot not served");
        cluster.eventually(ofSeconds(2), () -> down.equals(cluster.ask(one, "KEYS", "*")));
        assertEquals(down, cluster.ask(one, "SCAN", "0"));
        assertEquals(down, cluster.ask(one, "FLUSHALL"));
        RespConnection client = cluster.connect(one);
        client.command("RONDO", "LOCAL");
        assertEquals(own, client.command("KEYS", "*").asList().size());
    }
}
