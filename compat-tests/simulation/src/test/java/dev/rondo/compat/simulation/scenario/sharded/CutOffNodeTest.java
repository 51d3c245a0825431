package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes in commit mode {@code replica} are cut off, and clients go on using them. */
class CutOffNodeTest {

    private static final List<String> ELEMENTS =
            IntStream.range(0, 100).mapToObj(Integer::toString).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void acknowledgedWritesSurviveWhatTheCutOffNodeHasRefused() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
        Machine alone = cluster.node(0);
        Machine other = cluster.node(1);
        List<String> tags = List.of("{" + cluster.keyOf("", alone) + "}", "{" + cluster.keyOf("", other, alone) + "}");
        tags.forEach(tag -> assertEquals(OK, cluster.route("SET", tag + "old", "kept")));

        Runnable heal = cluster.isolate(alone);
        cluster.eventually(
                () -> cluster.figure(alone, "cluster_size") == 1 && cluster.figure(other, "cluster_size") == 2);
        for (String tag : tags) {
            ELEMENTS.forEach(
                    each -> assertEquals(integer(Long.parseLong(each) + 1), cluster.route(other, "RPUSH", tag, each)));
        }
        assertError("NOREPLICAS", flushOwnSlots(cluster.connect(alone)));
        for (String tag : tags) {
            assertError("NOREPLICAS", cluster.ask(alone, "RPUSH", tag, "refused"));
            assertError("NOREPLICAS", setBoth(cluster.connect(alone), tag + "a", tag + "b"));
            assertEquals(OK, cluster.route(other, "SET", tag + "a", "acknowledged"));
        }

        heal.run();
        cluster.awaitWhole();
        for (String tag : tags) {
            assertEquals(ELEMENTS, cluster.route("LRANGE", tag, "0", "-1").asTexts());
            assertEquals(bulk("kept"), cluster.route("GET", tag + "old"));
            assertEquals(bulk("acknowledged"), cluster.route("GET", tag + "a"));
            assertTrue(cluster.route("GET", tag + "b").isNil(), "half of a transaction");
        }
    }

    /** Both owners of a slot stand still. They learn of the new table before they are members again. */
    @Test
    void aReplacedNodeIsReadyWhileItServesSlotsThatNobodyElseHas() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 4, "appendonly yes");
        Machine owner = cluster.node(3);
        String key = cluster.keyOf("", owner, cluster.node(1));

        List<Runnable> resume = List.of(owner.pause(), cluster.node(1).pause());
        cluster.sleep(Duration.ofSeconds(6));
        resume.forEach(Runnable::run);
        cluster.eventually(() -> cluster.hasLogged(owner, "this node was replaced"));

        assertEquals(integer(0), cluster.ask(owner, "EXISTS", key));
        assertEquals("Ready.", cluster.page(owner, "/ready").body());
    }

    /**
     * The links break one after the other. So for a moment, the coordinator counts on a primary that it can't reach,
     * and gives its slots another replica. With that replica, both sides of the split would acknowledge writes.
     */
    @Test
    void aPrimaryGivesNoReplicaToANodeThatOnlyTheTableOfAnotherSideNames() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 4);
        Machine coordinator = cluster.coordinator();
        Machine neighbour = cluster.others(coordinator).get(0);
        Machine primary = cluster.others(coordinator).get(1);
        Machine replica = cluster.others(coordinator).get(2);
        List<String> keys = IntStream.range(0, 20)
                .mapToObj(number -> cluster.keyOf(number + ":", primary, replica))
                .toList();

        List<Runnable> heal =
                new ArrayList<>(List.of(cluster.cut(coordinator, replica), cluster.cut(neighbour, replica)));
        cluster.sleep(Duration.ofMillis(1700));
        heal.add(cluster.cut(coordinator, primary));
        cluster.eventually(() -> cluster.figure(neighbour, "cluster_known_nodes") == 2);
        heal.add(cluster.cut(neighbour, primary));
        cluster.sleep(Duration.ofSeconds(5));

        for (String key : keys) {
            assertEquals(integer(1), cluster.ask(primary, "INCR", key));
            assertError("CLUSTERDOWN", cluster.ask(neighbour, "INCR", key));
        }
        heal.forEach(Runnable::run);
        cluster.awaitWhole();
        keys.forEach(key -> assertEquals(bulk("1"), cluster.route("GET", key)));
    }

    /** Without RONDO LOCAL, the flush would not begin, because the node reaches no owner of some slots. */
    private static Reply flushOwnSlots(RespConnection client) {
        client.command("RONDO", "LOCAL");
        return client.command("FLUSHALL");
    }

    private static Reply setBoth(RespConnection client, String one, String other) {
        client.command("MULTI");
        client.command("SET", one, "refused");
        client.command("SET", other, "refused");
        return client.command("EXEC");
    }
}
