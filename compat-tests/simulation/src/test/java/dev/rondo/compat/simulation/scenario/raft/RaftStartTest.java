package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.server.bootstrap.TestHooks;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Nodes of commit mode {@code raft} start with their own folder, with an empty one, or with a foreign one. */
class RaftStartTest {

    private static final String WITHOUT_JOIN = "join \"\"";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void anAcknowledgedLibrarySurvivesACrash() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);
        Machine node = cluster.node(0);
        String library = "#!lua name=l\nredis.register_function('f', function() return 7 end)";
        assertEquals(bulk("l"), cluster.ask(node, "FUNCTION", "LOAD", library));

        node.cutPower();
        node.start();

        cluster.eventually(node::hasStarted);
        assertEquals(integer(7), cluster.ask(node, "FCALL", "f", "0"));
    }

    /** A single node elects itself within a second. The other parts can take longer, for example after a long log. */
    @Test
    void theLogIsAppliedOnlyWhenTheNodeIsCompleteAndConfigured() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1, "hash-max-listpack-entries 1");
        Machine node = cluster.node(0);
        assertEquals(integer(2), cluster.route("HSET", "h", "a", "1", "b", "2"));
        cluster.stop(node);
        AtomicBoolean hasApplied = new AtomicBoolean();
        node.hooks(TestHooks.NONE
                .withEffects(applier -> (slot, version, nowMs, command, value) -> {
                    hasApplied.set(true);
                    return applier.apply(slot, version, nowMs, command, value);
                })
                .withCommits(mode -> {
                    PlantedBugs.compute(ofSeconds(5));
                    return mode;
                }));

        node.start();

        cluster.always(ofSeconds(4), () -> !hasApplied.get());
        assertEquals(bulk("hashtable"), cluster.route("OBJECT", "ENCODING", "h"));
    }

    @Test
    void aLongReplayIsNotTakenForALostMajority() {
        Cluster cluster = PlantedBugs.start(scenario, Form.REPLICATED, Mode.RAFT, 3);
        IntStream.range(0, 45).forEach(write -> assertEquals(OK, cluster.route("BUG.SLOW", "n", "1")));
        cluster.nodes().forEach(Machine::kill);

        cluster.nodes().forEach(Machine::start);

        cluster.eventually(() -> cluster.nodes().stream().allMatch(Machine::hasStarted));
        for (Machine node : cluster.nodes()) {
            assertError("LOADING No primary: the elected node still loads", cluster.ask(node, "PING"));
            assertTrue(cluster.hasLogged(node, "The elected primary still loads its keys"));
            assertFalse(cluster.hasLogged(node, "rondo recover"));
        }
        assertEquals(integer(45), cluster.route("BUG.SUM", "n"));
    }

    @Test
    void anEmptiedNodeWithoutJoinReturnsToTheClusterThatCallsIt() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3);
        Machine emptied = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "k", "kept"));

        emptied.kill();
        emptied.disk().wipe();
        emptied.configure(WITHOUT_JOIN).start();

        cluster.eventually(emptied::hasStarted);
        cluster.eventually(() -> RaftGroups.readCopy(cluster, emptied, "k").equals(bulk("kept")));
    }

    @Test
    void aNodeWithTheFolderOfAnotherClusterDoesNotJoin() {
        Cluster own = scenario.sharded(Mode.RAFT, 1);
        Machine stray = own.node(0);
        own.stop(stray);
        Machine other = scenario.sharded(Mode.RAFT, 1).node(0);

        stray.configure("join " + other.busAddress()).start();

        own.eventually(() -> !stray.isAlive());
        String reason = requireNonNull(stray.exit()).reason();
        assertTrue(reason.contains("belongs to another Raft cluster"), reason);
    }

    @Test
    void emptiedNodesWaitForTheNodeThatHasTheData() {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.RAFT, 3);
        Machine withData = cluster.node(0);
        List<Machine> empty = List.of(cluster.node(1), cluster.node(2));
        withData.configure(WITHOUT_JOIN).start();
        assertEquals(OK, cluster.route("SET", "k", "kept"));
        cluster.stop(withData);

        empty.forEach(Machine::start);
        cluster.always(ofSeconds(60), () -> empty.stream().allMatch(node -> node.isAlive() && !node.hasStarted()));
        withData.configure("join " + empty.get(0).busAddress()).start();

        cluster.awaitWhole();
        cluster.nodes().forEach(node -> assertEquals(bulk("kept"), RaftGroups.readCopy(cluster, node, "k")));
    }
}
