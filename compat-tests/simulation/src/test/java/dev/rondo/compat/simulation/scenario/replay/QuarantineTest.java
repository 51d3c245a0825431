package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.command.Errors;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes meet effects that don't replay. {@code RepairTest} has the rare orders of events. */
class QuarantineTest {

    private static final Reply REFUSED = Reply.error(Errors.QUARANTINED);

    /** In slot 866, which the scrub reaches with its first step. */
    private static final String EARLY_KEY = "hello";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @BeforeEach
    void expectFailures() {
        Replays.expectFailures(scenario);
    }

    private Cluster replicated() {
        return PlantedBugs.start(scenario, Form.REPLICATED, Mode.RAFT, 3, "busy-reply-threshold 10");
    }

    private static void awaitOnAllNodes(Cluster cluster, Reply expected, String... command) {
        for (Machine node : cluster.nodes()) {
            cluster.eventually(() -> cluster.askLocally(node, command).equals(expected));
        }
    }

    /** The primary answers no request for a repair while a script runs. */
    private static void holdRepairsBack(Cluster cluster, Machine primary) {
        cluster.connect(primary).sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 1 busy\r\n");
        cluster.eventually(() -> isError(cluster.ask(primary, "GET", "busy"), "BUSY"));
    }

    @Test
    void replicasAreRepairedAndOnlyKeysThatNobodyHasAreQuarantined() {
        Cluster cluster = replicated();
        assertEquals(OK, cluster.route("BUG.DIFFER", EARLY_KEY, "1"));
        assertEquals(OK, cluster.route("BUG.THROW", "repaired", "2"));
        awaitOnAllNodes(cluster, integer(1), "BUG.SUM", EARLY_KEY);
        awaitOnAllNodes(cluster, integer(2), "BUG.SUM", "repaired");
        cluster.awaitWhole();
        assertAnAbortedWriteLoadsNoCheckpoint(cluster);

        Machine primary = cluster.primary();
        holdRepairsBack(cluster, primary);
        RespConnection client = cluster.connect(primary);
        Replays.run(client, "MULTI; SET companion x; BUG.THROW lost 3");
        assertEquals(List.of(OK, OK), client.command("EXEC").asList());
        assertEquals(OK, client.command("SET", "later", "x"));
        cluster.nodes().forEach(Machine::kill);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();

        awaitOnAllNodes(cluster, integer(1), "BUG.SUM", EARLY_KEY);
        awaitOnAllNodes(cluster, integer(2), "BUG.SUM", "repaired");
        awaitOnAllNodes(cluster, bulk("x"), "GET", "later");
        awaitOnAllNodes(cluster, REFUSED, "BUG.SUM", "lost");
        awaitOnAllNodes(cluster, REFUSED, "GET", "companion");
        assertEquals(integer(1), cluster.ask(cluster.node(1), "DEL", "lost"));
        assertEquals(OK, cluster.ask(cluster.node(2), "SET", "companion", "y"));
        awaitOnAllNodes(cluster, integer(0), "EXISTS", "lost");
        awaitOnAllNodes(cluster, bulk("y"), "GET", "companion");
    }

    private static void assertAnAbortedWriteLoadsNoCheckpoint(Cluster cluster) {
        Machine primary = cluster.primary();
        assertTrue(cluster.askLocally(primary, "BUG.ABORT", "repaired", "5").isError());
        awaitOnAllNodes(cluster, integer(2), "BUG.SUM", "repaired");
        assertEquals(1, cluster.figure(primary, "raft_checkpoints_loaded"));
        cluster.awaitWhole();
    }

    @Test
    void aPrimaryThatStopsFirstRepairsItsSuccessor() {
        Cluster cluster = replicated();
        Machine primary = cluster.primary();
        Machine replica = cluster.others(primary).get(0);
        Reply length = cluster.ask(primary, "SETRANGE", "large", Integer.toString(30 << 20), "x");
        holdRepairsBack(cluster, primary);
        assertEquals(OK, cluster.ask(primary, "BUG.MISNAME", "large"));
        cluster.eventually(() -> cluster.askLocally(replica, "STRLEN", "large").equals(REFUSED)
                && cluster.figure(primary, "raft_replicas_in_sync") == 0);

        cluster.stop(primary);

        assertEquals(length, cluster.ask(replica, "STRLEN", "large"));
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void recoverSavesTheLastValuesAndNamesTheirKeys(Form form) throws IOException {
        Cluster cluster = PlantedBugs.start(scenario, form, Mode.RAFT, 1);
        Machine node = cluster.node(0);
        Replays.run(
                cluster.connect(node),
                "RPUSH {q}ueue a b; BUG.MISNAME {q}ueue; LMOVE {q}ueue {q}taken LEFT LEFT; SET {q}later x");
        node.kill();

        Replays.Recovered recovered = Replays.recover(scenario, node);

        assertEquals(
                List.of(
                        "The key \"{q}taken\" of database 0 is missing",
                        "The key \"{q}ueue\" of database 0 has its last known value, without 2 writes"),
                recovered.damagedKeys().stream()
                        .map(line -> line.replaceAll(", because.*", ""))
                        .sorted()
                        .toList());
        RespConnection client = recovered.client();
        assertEquals(
                List.of("a", "b"), client.command(words("LRANGE {q}ueue 0 -1")).asTexts());
        assertTrue(client.command("GET", "{q}taken").isNil());
        assertEquals(bulk("x"), client.command("GET", "{q}later"));
    }
}
