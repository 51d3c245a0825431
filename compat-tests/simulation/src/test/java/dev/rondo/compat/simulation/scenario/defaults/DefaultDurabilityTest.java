package dev.rondo.compat.simulation.scenario.defaults;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What nodes keep if their configuration says nothing of the disk or the commit mode. */
class DefaultDurabilityTest {
    private static final int KEYS = 30;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster start(Form form, int nodes, String... directives) {
        Cluster cluster = scenario.prepare(form, Mode.ASYNC, nodes, "rebalance-slots 16384");
        cluster.nodes()
                .forEach(node -> node.leaveOut("save", "commit-mode")
                        .configure(directives)
                        .start());
        cluster.awaitWhole();
        return cluster;
    }

    private static void setAll(Cluster cluster, String value) {
        IntStream.range(0, KEYS).forEach(i -> assertEquals(OK, cluster.route("SET", "key" + i, value)));
    }

    private static void assertAll(Cluster cluster, String value) {
        IntStream.range(0, KEYS).forEach(i -> assertEquals(bulk(value), cluster.route("GET", "key" + i)));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1", "SHARDED, 1", "SHARDED, 3", "REPLICATED, 3"})
    void theKeysOutlastAStopOfAllNodes(Form form, int nodes) {
        Cluster cluster = start(form, nodes);
        setAll(cluster, "kept");

        cluster.nodes().forEach(Machine::stop);
        cluster.eventually(() -> cluster.others().isEmpty());
        cluster.nodes().forEach(Machine::start);

        cluster.awaitWhole();
        assertAll(cluster, "kept");
    }

    @Test
    void theLinesOfAStockFileLeaveTheAofOfAShardedNodeOn() {
        Cluster cluster = start(Form.SHARDED, 1, "save 900 1", "save 300 10", "appendonly no");
        assertEquals(OK, cluster.route(words("CONFIG SET appendonly no")));
        setAll(cluster, "kept");

        restart(cluster, cluster.node(0));

        assertAll(cluster, "kept");
    }

    @Test
    void savePointsSwitchTheAofOfARunningShardedNode() {
        Cluster cluster = start(Form.SHARDED, 1);
        Machine node = cluster.node(0);

        assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "save", ""));
        cluster.eventually(() -> cluster.figure(node, "aof_enabled") == 0);
        setAll(cluster, "kept");
        assertEquals(OK, cluster.ask(node, "CONFIG", "SET", "save", "3600 1"));
        cluster.stop(node);
        restart(cluster, node);

        assertAll(cluster, "kept");
    }

    @Test
    void aClusterWithoutADiskGetsOneByARollingRestart() {
        Cluster cluster = start(Form.SHARDED, 3, "save \"\"");
        setAll(cluster, "kept");
        for (Machine node : cluster.nodes()) {
            cluster.stop(node);
            node.leaveOut("save").start();
            cluster.awaitWhole();
        }

        restart(cluster, cluster.nodes().toArray(Machine[]::new));

        assertAll(cluster, "kept");
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, 1, everysec", "SINGLE, 1, no", "SHARDED, 1, everysec", "SHARDED, 3, everysec"})
    void aKillCostsNoAcknowledgedWriteOfAnAof(Form form, int nodes, String policy) {
        Cluster cluster = start(form, nodes, "appendonly yes", "appendfsync " + policy);
        RespConnection client = cluster.connect(cluster.primaryOf("counter"));
        assertEquals(bulk("lib"), client.command("FUNCTION", "LOAD", library(1)));
        cluster.nodes().forEach(node -> node.slowDisk(ofMillis(20).toNanos()));
        IntStream.rangeClosed(1, 20).forEach(i -> assertEquals(integer(i), client.command("INCR", "counter")));

        restart(cluster, cluster.nodes().toArray(Machine[]::new));
        assertEquals(bulk("20"), cluster.route("GET", "counter"));

        assertEquals(bulk("lib"), cluster.route("FUNCTION", "LOAD", "REPLACE", library(2)));
        restart(cluster, cluster.nodes().toArray(Machine[]::new));
        assertEquals(integer(2), cluster.route(words("FCALL version 0")));
    }

    private static String library(int version) {
        return "#!lua name=lib\nredis.register_function('version', function() return " + version + " end)";
    }

    @Test
    void aSlowDiskDelaysAReplyAndAFullOneRefusesIt() {
        Cluster cluster = start(Form.SHARDED, 1, "commit-timeout 50");
        Machine node = cluster.node(0);
        Runnable speedUp = node.slowDisk(ofMillis(900).toNanos());
        long slowestNs = 0;
        for (int i = 0; i < 200; i++) { // only some writes are slow
            long beganNs = cluster.simulation().scheduler().nowNs();
            assertEquals(OK, cluster.ask(node, "SET", "key", "slow"));
            slowestNs = Math.max(slowestNs, cluster.simulation().scheduler().nowNs() - beganNs);
        }
        assertTrue(slowestNs > ofMillis(100).toNanos(), "no reply has outlasted commit-timeout");
        speedUp.run();

        node.fillDisk(0);

        assertError("MISCONF", cluster.ask(node, "SET", "key", "x".repeat(100_000)));
    }

    @Test
    void aSingleServerThatCannotSaveOutlastsItsSignalUntilItCan() {
        Cluster single = start(Form.SINGLE, 1);
        Machine node = single.node(0);
        setAll(single, "kept");
        Runnable free = node.fillDisk(0);

        node.stop();
        single.sleep(ofMinutes(1));
        assertAll(single, "kept");
        free.run();

        single.eventually(() -> !node.isAlive());
        assertEquals(0, node.exit().code());
        restart(single, node);
        assertAll(single, "kept");
    }

    @Test
    void aSingleServerThatCannotSaveStopsWithoutItsKeysIfItIsTold() {
        Cluster single = start(Form.SINGLE, 1);
        Machine node = single.node(0);
        node.fillDisk(0);
        node.stop();
        single.eventually(() -> single.hasLogged(node, "SHUTDOWN NOSAVE stops it"));

        single.ask(node, "SHUTDOWN", "NOSAVE");

        single.eventually(ofSeconds(1), () -> !node.isAlive());
    }

    @Test
    void noWriteAfterTheReplyOfBgsaveIsInTheFile() {
        Cluster single = start(Form.SINGLE, 1);
        Machine node = single.node(0);
        setAll(single, "kept");
        RespConnection client = single.connect(node);

        client.queue(List.of("BGSAVE"));
        IntStream.range(0, KEYS).forEach(i -> client.queue(List.of("DEL", "key" + i)));
        client.flush();
        assertEquals(Reply.status("Background saving started"), client.read());
        single.eventually(() -> single.figure(node, "rdb_bgsave_in_progress") == 0);

        restart(single, node);
        assertAll(single, "kept");
    }

    /** The first node to stop does not know that the others have gone on. */
    @Test
    void slotsWaitForTheNodesWithNewerDataHoweverLateTheseAre() {
        Cluster cluster = start(Form.SHARDED, 3);
        setAll(cluster, "old");
        Machine first = cluster.node(0);
        String key = cluster.keyOf("key", first);
        assertEquals(OK, cluster.route("SET", key, "old"));
        first.kill();
        setAll(cluster, "new");
        assertEquals(OK, cluster.route("SET", key, "new"));
        List<Machine> others = cluster.others(first);
        others.forEach(Machine::kill);

        restart(cluster, first);
        cluster.sleep(ofMinutes(6));
        assertError("CLUSTERDOWN", cluster.ask(first, "GET", key));
        others.forEach(Machine::start);

        cluster.awaitWhole();
        assertAll(cluster, "new");
        assertEquals(bulk("new"), cluster.route("GET", key));
    }

    @Test
    void aResetServesTheCopiesThatAreLeftAfterTheLossOfADisk() {
        Cluster cluster = start(Form.SHARDED, 3);
        setAll(cluster, "kept");
        cluster.sleep(ofSeconds(1));
        cluster.nodes().forEach(Machine::kill);
        restart(cluster, cluster.node(0), cluster.node(1));
        cluster.sleep(ofSeconds(70));
        assertEquals("fail", cluster.info(cluster.node(0), "cluster_state"));
        assertTrue(cluster.hasLogged(cluster.coordinator(), "CONFIG SET lost-slots reset"));

        assertEquals(OK, cluster.ask(cluster.node(0), words("CONFIG SET lost-slots reset")));

        assertAll(cluster, "kept");
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "REPLICATED"})
    void aNodeWithTheFolderOfAnotherClusterChangesNoUser(Form form) {
        Cluster cluster = start(form, 1);
        assertEquals(OK, cluster.route(words("ACL SETUSER alice on >secret")));
        Cluster other = start(form, 1);
        assertEquals(OK, other.route(words("ACL SETUSER alice on")));
        assertEquals(integer(1), other.route(words("ACL DELUSER alice")));
        assertEquals(OK, other.route(words("ACL SETUSER bob on")));
        Machine stranger = other.node(0);
        other.stop(stranger);

        stranger.configure("join " + cluster.node(0).busAddress()).start();
        cluster.sleep(ofSeconds(30));

        assertEquals(
                List.of("alice", "default"),
                cluster.ask(cluster.node(0), "ACL", "USERS").asTexts());
    }

    @Test
    void aPrimaryOfAReplicatedServerThatIsCutOffAcknowledgesNothing() {
        Cluster group = start(Form.REPLICATED, 3);
        Machine primary = group.primary();
        assertEquals("replica", group.info(primary, "commit_mode"));

        group.isolate(primary);

        assertTrue(group.askLocally(primary, "SET", "job", "lost").isError());
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "raft"})
    void theDefaultOfAGroupIsTheModeReplicaAndNoOther(String other) {
        Cluster group = start(Form.REPLICATED, 3);
        Machine node = group.node(2);
        group.stop(node);

        String refusal = refusalOf(group, node.configure("commit-mode " + other));

        assertTrue(refusal.contains("commit-mode " + other + ", its group has replica"), refusal);
        restart(group, node.configure("commit-mode replica"));
        group.awaitWhole();
    }
}
