package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.text;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Nodes that are asked to stop keep the majority and the last copy. */
class SafeStopsTest {
    private static final int KEYS = 20;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine first;

    private void startSafe(Mode mode) {
        cluster = scenario.sharded(mode, 3, "rebalance-slots 16384");
        first = cluster.node(0);
        awaitCheck("The cluster can lose any one node");
        IntStream.range(0, KEYS).forEach(i -> assertEquals(OK, cluster.route("SET", "key" + i, "value")));
    }

    private String rondo(String subcommand) {
        return text(cluster.ask(first, "RONDO", subcommand));
    }

    private void awaitCheck(String words) {
        cluster.eventually(() -> rondo("CHECK").contains(words));
    }

    private void awaitExit(Machine node) {
        cluster.eventually(() -> !node.isAlive());
        assertEquals(0, node.exit().code());
    }

    private void awaitMembers(int count) {
        cluster.eventually(() -> cluster.ask(first, "RONDO", "NODES").asList().size() == count);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICA", "RAFT"})
    void nodesLeaveOneAtATimeAndTheLastOneStaysWithAllKeys(Mode mode) {
        startSafe(mode);
        List<Machine> leaving = cluster.others(first);
        List<RespConnection> clients = leaving.stream().map(cluster::connect).toList();

        clients.forEach(client -> send(client, "CLUSTER LEAVE"));
        List<Reply> replies = clients.stream().map(RespConnection::read).toList();
        assertEquals(1, Collections.frequency(replies, OK), replies.toString());
        int winner = replies.indexOf(OK);
        assertError(".*is stopping", replies.get(1 - winner));
        awaitExit(leaving.get(winner));
        awaitMembers(2);
        cluster.awaitWhole();
        awaitCheck(mode == Mode.RAFT ? "would lose their majority" : "would get NOREPLICAS");

        assertEquals(
                OK,
                cluster.ask(first, "CLUSTER", "LEAVE", leaving.get(1 - winner).address()));
        awaitExit(leaving.get(1 - winner));
        awaitMembers(1);

        assertError(".*last copy", cluster.ask(first, "CLUSTER", "LEAVE"));
        IntStream.range(0, KEYS).forEach(i -> assertEquals(bulk("value"), cluster.route("GET", "key" + i)));
        assertEquals(OK, cluster.ask(first, "CLUSTER", "LEAVE", "FORCE"));
        awaitExit(first);
    }

    @Test
    void aRestartWaitsForItsLastCopiesAndIsTakenBackIfTheyFindNoRoom() {
        cluster = scenario.sharded(Mode.ASYNC, 2, "replicas 0", "leave-timeout 0", "rebalance-slots 16384");
        first = cluster.node(0);
        Machine other = cluster.node(1);
        String runId = cluster.info(first, "run_id");
        String value = "x".repeat(10_000);
        IntStream.range(0, 200).forEach(i -> assertEquals(OK, cluster.route("SET", "key" + i, value)));

        assertEquals(OK, cluster.ask(first, "CONFIG", "SET", "copy-rate", "10kb"));
        assertEquals(OK, cluster.ask(first, "RONDO", "RESTART"));
        assertEquals(OK, cluster.ask(other, "CONFIG", "SET", "maxmemory", "1mb"));
        assertEquals(OK, cluster.ask(first, "CONFIG", "SET", "copy-rate", "100mb"));
        cluster.eventually(
                () -> !rondo("CHECK").contains("is stopping") && rondo("NODES").contains("myself"));
        assertEquals(runId, cluster.info(first, "run_id"));

        assertEquals(OK, cluster.ask(other, "CONFIG", "SET", "maxmemory", "0"));
        cluster.eventually(() -> rondo("RESTART").equals("OK"));
        cluster.eventually(() -> !Set.of("", runId).contains(cluster.info(first, "run_id")));
        cluster.awaitWhole();
        IntStream.range(0, 200).forEach(i -> assertEquals(integer(1), cluster.route("EXISTS", "key" + i)));
    }

    @Test
    void whileANodeIsAwayNoOtherRestartsUntilItIsRemoved() {
        startSafe(Mode.ASYNC);
        cluster.stop(cluster.node(2));
        cluster.eventually(() -> rondo("NODES").contains("away"));

        assertError(
                ".*would lose their last copy",
                cluster.ask(first, "RONDO", "RESTART", cluster.node(1).address()));

        assertEquals(OK, cluster.ask(first, "CLUSTER", "LEAVE", cluster.node(2).address()));
        awaitCheck("The cluster can lose any one node");
    }
}
