package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.consensus.placement.SlotGroups;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** When the groups of commit mode {@code raft} get other leaders, and what clients meet meanwhile. */
class RaftLeadersTest {

    /** Too short for an election. */
    private static final Duration HANDOVER = ofMillis(400);

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /**
     * The replay of a write does not end on these nodes. A command like ZUNIONSTORE can take seconds. The simulation
     * fails if another thread of the node waits for the lock of the slot meanwhile.
     */
    private final Set<Machine> slow = new HashSet<>();

    @Test
    void aNodeThatStopsHandsItsGroupsToTheOthers() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3);
        RaftGroups.awaitBalance(cluster);

        cluster.node(0).stop();

        cluster.eventually(HANDOVER, () -> {
            long led = RaftGroups.ledBy(cluster, cluster.node(1)) + RaftGroups.ledBy(cluster, cluster.node(2));
            return led == SlotGroups.GROUPS;
        });
    }

    /** A node that waits for a successor gives up only after three seconds. */
    @Test
    void aSingleNodeHasNobodyToWaitFor() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);

        cluster.node(0).stop();

        cluster.eventually(ofSeconds(1), () -> !cluster.node(0).isAlive());
    }

    private Cluster withSlowReplays() {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.RAFT, 3);
        for (Machine node : cluster.nodes()) {
            node.hooks(TestHooks.NONE.withEffects(applier -> (slot, version, nowMs, command, value) -> {
                while (slow.contains(node)) {
                    PlantedBugs.compute(ofMillis(10));
                }
                return applier.apply(slot, version, nowMs, command, value);
            }));
            node.start();
        }
        cluster.awaitWhole();
        RaftGroups.awaitBalance(cluster);
        return cluster;
    }

    @Test
    void aSlowChangeDoesNotCostAFollowerItsLeaderships() {
        Cluster cluster = withSlowReplays();
        Machine follower = cluster.ownersOf("k").get(1);
        long ended = cluster.figure(follower, "raft_leaderships_ended");
        slow.add(follower);

        assertEquals(OK, cluster.route("SET", "k", "slow"));
        cluster.sleep(ofSeconds(4));
        slow.clear();

        cluster.sleep(ofMillis(50));
        assertEquals(bulk("slow"), RaftGroups.readCopy(cluster, follower, "k"));
        assertEquals(ended, cluster.figure(follower, "raft_leaderships_ended"));
    }

    /** On a real machine, the load leaves so little time for elections that handovers fail, and clients get errors. */
    @Test
    void aRestartedNodeGetsNoLeadershipUntilItHasLoadedAllGroups() {
        Cluster cluster = withSlowReplays();
        assertEquals(OK, cluster.route("SET", "k", "slow"));
        Machine restarted = cluster.node(0);
        restarted.stop();
        cluster.eventually(() -> !restarted.isAlive());
        slow.add(restarted);

        restarted.start();
        cluster.eventually(restarted::hasStarted);
        cluster.sleep(ofSeconds(4));
        assertEquals(0, RaftGroups.ledBy(cluster, restarted));

        slow.clear();
        RaftGroups.awaitBalance(cluster);
    }

    /** A leader stops while both followers apply a slow change. One of them leads, but the other one is done first. */
    @Test
    void aLeaderWhoseStateIsBehindPassesTheGroupOn() {
        Cluster cluster = withSlowReplays();
        Machine stopping = cluster.primaryOf("k");
        List<Machine> followers = cluster.others(stopping);
        String leading = "raft_group" + RaftGroups.groupOf("k") + ":role=leader";
        Predicate<Machine> leads =
                node -> RaftGroups.linesOf(cluster, node, leading).count() == 1;
        slow.addAll(followers);
        assertEquals(OK, cluster.ask(stopping, "SET", "k", "slow"));
        cluster.sleep(ofSeconds(1));

        stopping.stop();
        cluster.eventually(ofMillis(1300), () -> followers.stream().anyMatch(leads));
        stopping.pause(); // a change of the members would wait for the lock
        Machine other = followers.stream().filter(leads.negate()).findFirst().orElseThrow();
        slow.remove(other);
        cluster.sleep(ofMillis(20)); // its replay ends

        cluster.eventually(ofMillis(1500), () -> cluster.ask(other, "GET", "k").equals(bulk("slow")));
    }

    /** The election timeout is so long that the frozen leader is still the leader when it returns. */
    @Test
    void clientsWaitForALeaderButNotForEver() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3, "election-timeout 8000");
        RaftGroups.awaitBalance(cluster);
        Machine leader = cluster.primaryOf("k");
        Machine other = cluster.others(leader).get(0);
        Reply moved = Reply.error("MOVED " + slotOf("k") + " " + leader.address());

        for (int round = 0; round < 2; round++) {
            Runnable resume = leader.pause();
            cluster.sleep(ofMillis(2500)); // until then, clients are sent to the silent leader

            long waitedMs = timeOfRefusal(cluster, other).toMillis();
            assertTrue(waitedMs >= 1500 && waitedMs < 1700, "the first client has waited for " + waitedMs + " ms");
            assertTrue(timeOfRefusal(cluster, other).toMillis() < 10, "the next client has waited too");

            resume.run();
            cluster.awaitWhole();
            assertEquals(moved, cluster.ask(other, "GET", "k"));
        }
    }

    private static Duration timeOfRefusal(Cluster cluster, Machine node) {
        Duration start = cluster.simulation().now();
        assertError("CLUSTERDOWN", cluster.ask(node, "GET", "k"));
        return cluster.simulation().now().minus(start);
    }
}
