package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.slotOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.error;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A node that is told to stop hands over first, never waits for nobody, and ends with exit code 0. */
class LeaveTest {

    /** Far less than leave-timeout. */
    private static final Duration AT_ONCE = ofSeconds(3);

    private static final List<String> KEYS =
            IntStream.range(0, 50).mapToObj(i -> "key" + i).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aNodeWithoutPeersLeavesAtOnce() {
        for (Cluster alone : List.of(scenario.single(), scenario.sharded(Mode.ASYNC, 1))) {
            alone.node(0).stop();
            assertEndsAtOnce(alone, alone.node(0));
        }
    }

    @Test
    void nodesThatAreAllToldToStopDoNotWaitForOneAnother() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);

        cluster.nodes().forEach(Machine::stop);

        cluster.nodes().forEach(node -> assertEndsAtOnce(cluster, node));
    }

    @Test
    void theLastTwoNodesLeaveOneAfterTheOtherAndNothingIsLostBeforeTheEnd() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        KEYS.forEach(key -> assertEquals(OK, cluster.route("SET", key, key)));
        Machine last = cluster.node(2);

        for (Machine node : cluster.others(last)) {
            cluster.stop(node);
            assertEquals(0, node.exit().code());
        }

        KEYS.forEach(key -> assertEquals(bulk(key), cluster.ask(last, "GET", key)));
        last.stop();
        assertEndsAtOnce(cluster, last);
    }

    /** Otherwise a node with more data than it can copy within leave-timeout would end as if it had crashed. */
    @Test
    void aLeavingNodeHandsOverItsSlotsWithoutWaitingForCopiesAndShutdownNowEndsTheWait() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "leave-timeout 600", "away-timeout 0");
        Machine leaver = cluster.primaryOf("key");
        slowCopies(cluster);
        assertEquals(OK, cluster.ask(leaver, "SET", "key", "value"));

        leaver.stop();

        cluster.eventually(() -> cluster.figure(leaver, "cluster_slots_primary") == 0);
        cluster.eventually(() -> cluster.primaryOf("key") != leaver);
        assertEquals(bulk("value"), cluster.route("GET", "key"));
        assertEquals(1, cluster.figure(leaver, "cluster_stopping"));
        cluster.connect(leaver).sendRaw("SHUTDOWN NOW\r\n");
        assertEndsAtOnce(cluster, leaver);
        assertTrue(cluster.hasLogged(leaver, "leave now: 0 slots are still served here"));
    }

    @Test
    void aNodeThatCannotHandOverLeavesWhenItsTimeIsOver() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "leave-timeout 5", "away-timeout 0");
        Machine leaver = cluster.node(0);
        slowCopies(cluster);

        leaver.stop();

        cluster.always(ofMillis(4900), leaver::isAlive);
        assertEndsAtOnce(cluster, leaver);
        assertTrue(cluster.hasLogged(leaver, "leave-timeout is over"));
    }

    private static void slowCopies(Cluster cluster) {
        cluster.nodes().forEach(node -> assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "copy-rate", "1")));
        KEYS.forEach(key -> assertEquals(OK, cluster.route("SET", key, "x".repeat(1000))));
    }

    @Test
    void leaveTimeoutZeroLeavesAtOnce() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3, "leave-timeout 0");
        Machine leaver = cluster.node(0);

        leaver.stop();

        assertEndsAtOnce(cluster, leaver);
        assertFalse(cluster.hasLogged(leaver, "slots to hand over"));
        cluster.eventually(
                AT_ONCE,
                () -> cluster.others().stream()
                                .mapToLong(node -> cluster.figure(node, "cluster_slots_primary"))
                                .sum()
                        == 16_384);
    }

    @Test
    void aStoppingNodeAnnouncesWhereItsSlotsGo() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        Machine leaver = cluster.primaryOf("key");
        RespConnection listener = cluster.connect(leaver);
        listener.command("HELLO", "3");
        assertEquals(OK, listener.command("CLIENT", "MAINT_NOTIFICATIONS", "ON"));

        cluster.stop(leaver);

        assertMovesAreAnnounced(listener, leaver, cluster.primaryOf("key"));
    }

    /** Reads notices until every slot that was announced has moved. The slot of "key" is one of them. */
    private static void assertMovesAreAnnounced(RespConnection listener, Machine from, Machine newPrimary) {
        BitSet announced = new BitSet();
        BitSet moved = new BitSet();
        while (!moved.get(slotOf("key")) || !moved.equals(announced)) {
            List<Reply> notice = listener.read().asList();
            if (notice.get(0).asText().equals("SMIGRATING")) {
                announced.or(slots(notice.get(2)));
                continue;
            }
            assertEquals("SMIGRATED", notice.get(0).asText());
            for (Reply move : notice.get(2).asList()) {
                BitSet slots = slots(move.asList().get(2));
                moved.or(slots);
                assertEquals(from.address(), move.asList().get(0).asText());
                if (slots.get(slotOf("key"))) {
                    assertEquals(newPrimary.address(), move.asList().get(1).asText());
                }
            }
        }
    }

    private static BitSet slots(Reply ranges) {
        BitSet slots = new BitSet();
        for (String range : ranges.asText().split(",", -1)) {
            String[] ends = range.split("-", -1);
            slots.set(Integer.parseInt(ends[0]), Integer.parseInt(ends[ends.length - 1]) + 1);
        }
        return slots;
    }

    @Test
    void clusterLeaveNamesWhomItDoesNotKnow() {
        Cluster plain = scenario.single();
        assertEquals(error("ERR This instance has cluster support disabled"), plain.route("CLUSTER", "LEAVE"));
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1);
        Machine alone = cluster.node(0);
        assertEquals(error("ERR Unknown node 127.0.0.1:1"), cluster.ask(alone, "CLUSTER", "LEAVE", "127.0.0.1:1"));

        assertEquals(OK, cluster.ask(alone, "CLUSTER", "LEAVE", alone.address(), "FORCE"));

        assertEndsAtOnce(cluster, alone);
    }

    private static void assertEndsAtOnce(Cluster cluster, Machine node) {
        cluster.eventually(AT_ONCE, () -> !node.isAlive());
        assertEquals(new Machine.Exit(0, ""), node.exit());
    }
}
