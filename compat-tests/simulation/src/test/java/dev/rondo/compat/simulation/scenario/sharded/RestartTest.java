package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.expect;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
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
import dev.rondo.compat.testkit.SlotOwners;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes start again with the folder that they had. */
class RestartTest {
    private static final int KEYS = 300;
    private static final int CHANGED = 12;
    private static final String VALUE = "x".repeat(4000);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine away;
    private List<List<Integer>> owners;

    @Test
    void aCrashedNodeFetchesOnlyWhatItsSnapshotLacks() {
        fill(Mode.ASYNC, "appendonly yes");
        cluster.sleep(ofMillis(100));
        cluster.ask(away, "BGREWRITEAOF");
        cluster.eventually(() -> cluster.figure(away, "aof_base_size") > KEYS * VALUE.length() / 4);
        long sent = sentByTheOthers();

        away.kill();
        change();
        assertEquals(sent, sentByTheOthers(), "bytes copied while the node is away");
        returnAndCheck();

        assertFetchedLittleSince(sent);
    }

    @Test
    void withoutReplicasANodeHandsOverItsDataAndFetchesOnlyTheChangesBack() {
        fill(Mode.ASYNC, "appendonly yes", "replicas 0");

        cluster.stop(away);
        change();
        long sent = sentByTheOthers();
        returnAndCheck();

        assertFetchedLittleSince(sent);
    }

    @Test
    void inModeReplicaWritesGoOnWithOtherReplicasAndANodeWithoutDataIsRefilled() {
        fill(Mode.REPLICA);

        cluster.stop(away);
        change();

        returnAndCheck();
    }

    private void fill(Mode mode, String... directives) {
        cluster = scenario.prepare(Form.SHARDED, mode, 3, directives);
        cluster.nodes()
                .forEach(node -> node.configure("rdbcompression no", "rebalance-slots 16384")
                        .start());
        cluster.awaitWhole();
        away = cluster.node(0);
        owners = owners();
        RespConnection client = cluster.connect(away, Port.GATEWAY);
        IntStream.range(0, KEYS).forEach(i -> assertEquals(OK, client.command("SET", "key" + i, VALUE)));
    }

    private void change() {
        cluster.eventually(() -> cluster.others().stream().allMatch(node -> cluster.figure(node, "cluster_size") == 2));
        for (int i = 0; i < CHANGED; i++) {
            assertEquals(integer(1), cluster.route("DEL", "key" + i));
            assertEquals(OK, cluster.route("SET", "key" + (CHANGED + i), "changed"));
        }
        cluster.sleep(ofSeconds(5));
    }

    /** Each slot must get its former owners, and all of them must have each key. */
    private void returnAndCheck() {
        away.start();
        cluster.awaitWhole();
        assertTrue(owners.equals(owners()), "slots have other owners");
        for (int place = 0; place < 3; place++) {
            RespConnection client = cluster.connect(cluster.node(place), Port.REPLICA);
            for (int i = 0; i < KEYS; i++) {
                if (owners.get(slotOf("key" + i)).contains(place)) {
                    expect(i < CHANGED ? "null" : i < 2 * CHANGED ? "changed" : VALUE, client, "GET key" + i);
                }
            }
        }
    }

    private List<List<Integer>> owners() {
        return SlotOwners.ask(cluster.connect(cluster.node(1)), cluster.machines()::placeOf);
    }

    private long sentByTheOthers() {
        return cluster.others(away).stream()
                .mapToLong(node -> cluster.figure(node, "sync_sent_bytes"))
                .sum();
    }

    private void assertFetchedLittleSince(long sent) {
        long fetched = sentByTheOthers() - sent;
        assertTrue(fetched < KEYS * VALUE.length() / 20, fetched + " bytes");
    }

    /** It would found another cluster, answer that the cluster's keys do not exist, and take writes. */
    @Test
    void theFirstNodeReturnsToItsClusterWithoutJoin() {
        cluster = scenario.prepare(Form.SHARDED, Mode.ASYNC, 1, "rebalance-slots 16384");
        Machine first = cluster.node(0).configure("join \"\"");
        restart(cluster, first);
        Machine second = cluster.join();
        cluster.awaitWhole();
        cluster.stop(first);

        restart(cluster, first);

        assertEquals(2, cluster.figure(first, "cluster_known_nodes"), "at once");
        cluster.awaitWhole();
        assertEquals(2, cluster.figure(second, "cluster_size"));
    }

    /** The slots of the new cluster would replace those from the disk. */
    @Test
    void aNodeWithDataDoesNotJoinAClusterThatWasBegunWithoutIt() {
        cluster = scenario.sharded(Mode.ASYNC, 1, "appendonly yes");
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "key", "on disk"));
        cluster.stop(node);
        Cluster other = scenario.sharded(Mode.ASYNC, 1, "appendonly yes");

        String refusal =
                refusalOf(cluster, node.configure("join " + other.node(0).busAddress()));

        assertTrue(refusal.contains("belongs to another cluster"), refusal);
        assertEquals(OK, other.ask(other.node(0), "SET", "key", "new"));
        other.stop(other.node(0));
        restart(cluster, node.configure("join \"\""));
        assertEquals(bulk("on disk"), cluster.ask(node, "GET", "key"));
    }

    @Test
    void aClusterWithoutALogStartsEmpty() {
        cluster = scenario.sharded(Mode.ASYNC, 1);
        assertEquals(OK, cluster.route("SET", "k", "v"));
        cluster.stop(cluster.node(0));

        restart(cluster, cluster.node(0));

        assertTrue(cluster.ask(cluster.node(0), "GET", "k").isNil());
    }

    /** Otherwise they would begin a cluster that refuses the third node. */
    @Test
    void twoEmptyNodesWaitForTheOneThatMayHaveData() {
        cluster = scenario.sharded(
                Mode.ASYNC, 3, "appendonly yes", "appendfsync always", "replicas 2", "restart-timeout 20");
        assertEquals(OK, cluster.route("SET", "key", "on disk"));
        cluster.sleep(Duration.ofSeconds(1));
        cluster.nodes().forEach(Machine::kill);

        for (Machine emptied : cluster.nodes().subList(1, 3)) {
            emptied.disk().wipe();
            emptied.start();
        }
        cluster.always(Duration.ofSeconds(10), () -> cluster.nodes().stream().noneMatch(Machine::hasStarted));
        cluster.node(0).start();

        cluster.awaitWhole();
        assertEquals(bulk("on disk"), cluster.route("GET", "key"));
    }
}
