package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.text;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.server.keyspace.KeySlot;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What an operator can change about the members of a running cluster. */
class MemberChangesTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void zoneAndWeightChangeWithoutARestart() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "rebalance-slots 16384");
        Machine node = cluster.node(0);

        assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "zone", "east"));
        cluster.eventually(() -> hasAllSlots(cluster, node));

        assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "weight", "200"));
        cluster.eventually(() -> cluster.figure(node, "cluster_slots_primary") == KeySlot.SLOTS / 2);
        cluster.eventually(() -> cluster.nodes().stream()
                .allMatch(each -> cluster.figure(each, "cluster_slots_moving") == 0
                        && cluster.page(each, "/ready").status() == 200));
        assertEquals("ok", cluster.info(node, "cluster_state"));
    }

    private static boolean hasAllSlots(Cluster cluster, Machine node) {
        return cluster.figure(node, "cluster_slots_moving") == 0
                && cluster.figure(node, "cluster_slots_primary") + cluster.figure(node, "cluster_slots_replica")
                        == KeySlot.SLOTS;
    }

    @Test
    void aNodeThatIsAwayCanBeToldToLeave() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "rebalance-slots 16384");
        Machine other = cluster.node(2);
        String id = cluster.ask(cluster.node(0), "CLUSTER", "MYID").asText();
        cluster.node(0).kill();
        cluster.eventually(() -> isAway(cluster, other));

        assertEquals(OK, cluster.ask(other, "CLUSTER", "LEAVE", id));

        cluster.awaitWhole();
        assertFalse(isAway(cluster, cluster.node(1)));
    }

    private static boolean isAway(Cluster cluster, Machine asked) {
        return text(cluster.ask(asked, "RONDO", "NODES")).contains("away");
    }

    @Test
    void aNodeWithANameReturnsWithAnEmptyFolderAtAnotherAddress() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "node-name pod-0", "rebalance-slots 16384");
        Machine first = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "k", "kept"));
        Machine second = cluster.join("node-name pod-1");
        cluster.awaitWhole();
        Reply id = cluster.ask(second, "CLUSTER", "MYID");
        cluster.stop(second);
        cluster.eventually(() -> isAway(cluster, first));

        Machine moved = cluster.join("node-name pod-1");
        cluster.awaitWhole();

        assertEquals(id, cluster.ask(moved, "CLUSTER", "MYID"));
        assertEquals(bulk("kept"), cluster.connect(moved, Port.REPLICA).command("GET", "k"));
        assertFalse(isAway(cluster, first));
    }

    @Test
    void modeRaftRefusesAName() {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.RAFT, 1, "node-name a");

        assertTrue(refusalOf(cluster, cluster.node(0)).contains("needs a new id"));
    }
}
