package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.raft.RaftGroups;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.command.Errors;
import dev.rondo.server.datatype.QuarantinedValue;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Whole nodes of both Raft forms meet effects that don't replay. {@code RepairTest} has the rare orders of events. */
class QuarantineTest {
    private static final Reply REFUSED = Reply.error(Errors.QUARANTINED);
    /** In slot 866, which the scrub of a replicated server reaches with its first step. */
    private static final String EARLY_KEY = "hello";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Form form;
    private Cluster cluster;

    @BeforeEach
    void expectFailures() {
        Replays.expectFailures(scenario);
    }

    private void start(Form newForm) {
        form = newForm;
        cluster = PlantedBugs.start(scenario, form, Mode.RAFT, 3, "busy-reply-threshold 10", "cluster-databases 2");
        awaitSteadyLeaders();
    }

    private void awaitSteadyLeaders() {
        cluster.awaitWhole();
        if (form == Form.SHARDED) {
            RaftGroups.awaitBalance(cluster);
        }
    }

    private void restartAll() {
        cluster.nodes().forEach(Machine::kill);
        cluster.nodes().forEach(Machine::start);
        awaitSteadyLeaders();
    }

    /** A key that a request may use together with another one. Only a sharded cluster needs a hash tag for that. */
    private String besides(String key, String name) {
        return form == Form.SHARDED ? "{" + key + "}" + name : name;
    }

    /** Reads the node's own keys. */
    private Reply askCopy(Machine node, int database, String... command) {
        try (RespConnection reader = cluster.connect(node, Port.REPLICA)) {
            reader.command("SELECT", Integer.toString(database));
            return reader.command(command);
        }
    }

    private void awaitOnAllNodes(Reply expected, int database, String... command) {
        for (Machine node : cluster.nodes()) {
            cluster.eventually(() -> askCopy(node, database, command).equals(expected));
        }
    }

    /**
     * Starts a script before the replicas can ask for a repair of the key. The primary gives no answer while it runs.
     */
    private void holdRepairsBack(Machine primary, String key) {
        String busy = besides(key, "busy");
        cluster.connect(primary).sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 1 " + busy + "\r\n");
        cluster.eventually(() -> isError(cluster.ask(primary, "GET", busy), "BUSY"));
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void replicasAreRepairedAndOnlyKeysThatNobodyHasAreQuarantined(Form form) {
        start(form);
        assertEquals(OK, cluster.route("BUG.DIFFER", EARLY_KEY, "1"));
        assertEquals(OK, cluster.route("BUG.THROW", "repaired", "2"));
        awaitOnAllNodes(integer(1), 0, "BUG.SUM", EARLY_KEY);
        awaitOnAllNodes(integer(2), 0, "BUG.SUM", "repaired");
        cluster.awaitWhole();
        cluster.assertEqualCopies();

        Machine primary = cluster.primaryOf("lost");
        String companion = besides("lost", "companion");
        String later = besides("lost", "later");
        RespConnection client = cluster.connect(primary);
        Replays.run(
                client,
                "MULTI; SET " + companion + " x; BUG.THROW lost 3; COPY lost lost DB 1; EXEC; SET " + later + " x");
        holdRepairsBack(primary, "lost");
        restartAll();

        awaitOnAllNodes(integer(1), 0, "BUG.SUM", EARLY_KEY);
        awaitOnAllNodes(integer(2), 0, "BUG.SUM", "repaired");
        awaitOnAllNodes(bulk("x"), 0, "GET", later);
        awaitOnAllNodes(REFUSED, 0, "BUG.SUM", "lost");
        awaitOnAllNodes(REFUSED, 1, "BUG.SUM", "lost");
        awaitOnAllNodes(REFUSED, 0, "GET", companion);
        cluster.assertEqualCopies();
        assertEquals(integer(1), cluster.route(cluster.node(1), "DEL", "lost"));
        assertEquals(OK, cluster.route(cluster.node(2), "SET", companion, "y"));
        awaitOnAllNodes(integer(0), 0, "EXISTS", "lost");
        awaitOnAllNodes(bulk("y"), 0, "GET", companion);
        for (Machine node : cluster.nodes()) {
            assertEquals(1, cluster.figure(node, "quarantined_keys"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void theScrubRepairsEveryDatabase(Form form) {
        start(form);
        Machine primary = cluster.primaryOf(EARLY_KEY);

        Replays.run(cluster.connect(primary), "BUG.ADD " + EARLY_KEY + " 1; SELECT 1; BUG.DIFFER " + EARLY_KEY + " 2");

        awaitOnAllNodes(integer(2), 1, "BUG.SUM", EARLY_KEY);
        awaitOnAllNodes(integer(1), 0, "BUG.SUM", EARLY_KEY);
        for (Machine replica : cluster.others(primary)) {
            assertEquals(1, cluster.figure(replica, "raft_scrub_differences"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void anAbortedWriteIsRolledBackAndLoadsNoCheckpoint(Form form) {
        start(form);
        Machine primary = cluster.primaryOf("k");
        long loads = cluster.figure(primary, "raft_checkpoints_loaded");
        assertEquals(OK, cluster.route("BUG.ADD", "k", "2"));

        assertTrue(cluster.askLocally(primary, "BUG.ABORT", "k", "5").isError());

        awaitOnAllNodes(integer(2), 0, "BUG.SUM", "k");
        assertEquals(loads, cluster.figure(primary, "raft_checkpoints_loaded"));
        awaitSteadyLeaders();
        cluster.assertEqualCopies();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aDeposedPrimaryFetchesOnlyTheKeysOfItsLostWrites(Form form) {
        start(form);
        Machine old = cluster.primaryOf("k");
        long loads = cluster.figure(old, "raft_checkpoints_loaded");
        RespConnection client = cluster.connect(old);
        Replays.run(client, "SET k kept");

        Runnable heal = cluster.isolate(old);
        assertError("NOQUORUM", client.command("MOVE", "k", "1"));
        cluster.sleep(ofSeconds(5));
        assertEquals(bulk("kept"), cluster.route(cluster.others(old).get(0), "GET", "k"));
        heal.run();

        awaitOnAllNodes(bulk("kept"), 0, "GET", "k");
        awaitOnAllNodes(integer(0), 1, "EXISTS", "k");
        assertEquals(1, cluster.figure(old, "raft_writes_rolled_back"));
        assertEquals(loads, cluster.figure(old, "raft_checkpoints_loaded"));
        awaitSteadyLeaders();
        cluster.assertEqualCopies();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aPrimaryThatStopsFirstRepairsItsSuccessor(Form form) {
        start(form);
        Machine primary = cluster.primaryOf("large");
        Reply length = cluster.ask(primary, "SETRANGE", "large", Integer.toString(30 << 20), "x");
        assertEquals(OK, cluster.ask(primary, "BUG.MISNAME", "large"));
        holdRepairsBack(primary, "large");
        for (Machine replica : cluster.others(primary)) {
            cluster.eventually(() -> askCopy(replica, 0, "STRLEN", "large").equals(REFUSED));
        }
        cluster.sleep(ofSeconds(1)); // the primary hears that they are not ready

        cluster.stop(primary);
        assertEquals(length, cluster.route("STRLEN", "large"));
    }

    /** Gives a key a value that does not load, puts it into the checkpoints of all nodes, and then changes it. */
    private void writeAfterUnloadableCheckpoint(String key) {
        assertEquals(OK, cluster.route("BUG.ADD", key, Long.toString(PlantedBugs.UNLOADABLE)));
        Map<Machine, Long> written = new HashMap<>();
        cluster.nodes().forEach(node -> written.put(node, cluster.figure(node, "raft_checkpoints_written")));
        cluster.causeCheckpoint(key);
        cluster.nodes()
                .forEach(node ->
                        cluster.eventually(() -> cluster.figure(node, "raft_checkpoints_written") > written.get(node)));
        cluster.sleep(ofSeconds(1)); // the checkpoints count when they are in the WAL
        assertEquals(OK, cluster.route("BUG.ADD", key, "1"));
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aKeyThatDoesNotLoadIsRepairedIfAnotherNodeStillHasIt(Form form) {
        scenario.withShortLogs();
        start(form);
        writeAfterUnloadableCheckpoint("repaired");
        Machine replica = cluster.others(cluster.primaryOf("repaired")).get(0);
        replica.kill();
        replica.start();
        awaitSteadyLeaders();
        assertTrue(cluster.hasLogged(replica, "can't be decoded"));
        awaitOnAllNodes(integer(PlantedBugs.UNLOADABLE + 1), 0, "BUG.SUM", "repaired");

        writeAfterUnloadableCheckpoint("lost");
        restartAll();
        awaitOnAllNodes(REFUSED, 0, "BUG.SUM", "lost");
        awaitOnAllNodes(integer(PlantedBugs.UNLOADABLE + 1), 0, "BUG.SUM", "repaired");
        cluster.assertEqualCopies();
        assertEquals(OK, cluster.route("SET", "lost", "new"));
        awaitOnAllNodes(bulk("new"), 0, "GET", "lost");
    }

    /** One node has no copy of the key, and runs the requests on what the key's leader sends. */
    @Test
    void aRequestOverSeveralSlotsCanOnlyDeleteOrOverwriteAQuarantinedKey() {
        cluster = scenario.sharded(Mode.RAFT, 4, "cross-slot-transactions yes");
        RaftGroups.awaitBalance(cluster);
        String quarantined =
                Ascii.string(DumpPayload.of(new QuarantinedValue("a bug", QuarantinedValue.LastState.LOST)));
        for (Machine node : cluster.nodes()) {
            String own = cluster.keyOf("own", node);
            assertEquals(OK, cluster.route("RESTORE", "lost", "0", quarantined, "REPLACE"));
            RespConnection client = cluster.connect(node);
            assertEquals(REFUSED, client.command("MGET", own, "lost"));
            Replays.run(client, "MULTI; SET " + own + " x; RENAME lost " + own + "; GET " + own);
            assertEquals(List.of(OK, REFUSED, bulk("x")), client.command("EXEC").asList());
            assertEquals(REFUSED, cluster.route("GET", "lost"));
            assertEquals(OK, client.command("MSET", own, "y", "lost", "y"));
            assertEquals(bulk("y"), cluster.route("GET", "lost"));
        }
        cluster.assertEqualCopies();
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void recoverSavesTheLastValuesAndNamesTheirKeys(Form form) throws IOException {
        cluster = PlantedBugs.start(scenario, form, Mode.RAFT, 1, "cluster-databases 2");
        Machine node = cluster.node(0);
        Replays.run(
                cluster.connect(node),
                "RPUSH {q}ueue a b; BUG.MISNAME {q}ueue; LMOVE {q}ueue {q}taken LEFT LEFT; SET {q}later x");
        Replays.run(cluster.connect(node), "SELECT 1; RPUSH other a; BUG.MISNAME other");
        node.kill();

        Replays.Recovered recovered = Replays.recover(scenario, node);

        assertEquals(
                List.of(
                        "The key \"other\" of database 1 has its last known value, without 1 writes",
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
