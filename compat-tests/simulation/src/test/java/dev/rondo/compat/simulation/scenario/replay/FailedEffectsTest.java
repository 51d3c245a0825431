package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofSeconds;
import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.bootstrap.TestHooks;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an effect costs that fails in an AOF or in a replication stream. */
class FailedEffectsTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @BeforeEach
    void expectFailures() {
        Replays.expectFailures(scenario);
    }

    private Cluster withAof(Form form) {
        return PlantedBugs.start(scenario, form, Mode.ASYNC, 1, "appendonly yes", "cluster-databases 2");
    }

    private static Set<String> keys(RespConnection client) {
        return Set.copyOf(client.command("KEYS", "*").asTexts());
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARDED"})
    void anAofLosesOnlyTheKeysThatDependOnTheEffectAndOnlyOnce(Form form) {
        Cluster cluster = withAof(form);
        Machine node = cluster.node(0);
        RespConnection client = cluster.connect(node);
        Replays.run(client, "SET {t}other 1; BUG.THROW {t}bad 1; BUG.ADD {t}bad 2; COPY {t}bad {t}other DB 1");
        Replays.run(client, "BUG.THROW {t}set 1; SET {t}set 1; BUG.THROW {t}new 1; DEL {t}new; BUG.ADD {t}new 5");
        Replays.run(client, "INCR {t}other");

        client = Replays.restart(cluster);
        assertEquals(Set.of("{t}other", "{t}set", "{t}new"), keys(client));
        assertEquals(bulk("2"), client.command("GET", "{t}other"));
        assertEquals(integer(5), client.command("BUG.SUM", "{t}new"));
        assertEquals(2, cluster.figure(node, "aof_last_load_keys_lost"));
        assertTrue(cluster.hasLogged(node, "The key \"{t}bad\" of database 0 is not loaded"));
        assertTrue(cluster.hasLogged(node, "The key \"{t}other\" of database 1 is not loaded"));
        Replays.run(client, "BUG.ADD {t}bad 7");

        assertEquals(integer(7), Replays.restart(cluster).command("BUG.SUM", "{t}bad"));
        assertEquals(0, cluster.figure(node, "aof_last_load_keys_lost"));
    }

    @Test
    void lostKeysFollowSwapsAndEndWithFlushes() {
        Cluster cluster = withAof(Form.SINGLE);
        RespConnection client = cluster.connect(cluster.node(0));
        Replays.run(client, "BUG.THROW a 1; FLUSHALL; BUG.THROW b 1; FLUSHDB; BUG.THROW c 1; SWAPDB 0 1");
        Replays.run(client, "BUG.ADD c 1; SELECT 1; BUG.ADD a 1; BUG.ADD b 1; BUG.ADD c 1");

        client = Replays.restart(cluster);

        assertEquals(Set.of("c"), keys(client));
        Replays.run(client, "SELECT 1");
        assertEquals(Set.of("a", "b"), keys(client));
    }

    @Test
    void anErrorInAnAofOfRedisIsIgnoredAsInRedis() throws IOException {
        Cluster cluster = scenario.prepare(Form.SINGLE, Mode.ASYNC, 1, "appendonly yes");
        Machine node = cluster.node(0).hooks(TestHooks.NONE.withType(PlantedBugs.TYPE));
        StringBuilder log = new StringBuilder();
        for (String command : List.of("SET k text", "INCR k", "APPEND k s", "BUG.THROW bad 1")) {
            log.append("*" + words(command).length + "\r\n");
            Stream.of(words(command)).forEach(word -> log.append("$" + word.length() + "\r\n" + word + "\r\n"));
        }
        Files.writeString(Files.createDirectories(folderOf(node)).resolve("appendonly.aof"), log);

        node.start();

        assertEquals(bulk("texts"), cluster.route("GET", "k"));
        assertEquals(Set.of("k"), keys(cluster.connect(node)));
    }

    @Test
    void tooFewDatabasesStopTheStartAndCostNoKey() {
        Cluster cluster = withAof(Form.SINGLE);
        Machine node = cluster.node(0);
        Replays.run(cluster.connect(node), "SET k v; MOVE k 1");
        cluster.stop(node);

        node.configure("databases 1").start();

        cluster.eventually(() -> !node.isAlive());
        String reason = requireNonNull(node.exit()).reason();
        assertTrue(reason.contains("allows only 1 databases"), reason);
        node.configure("databases 2").start();
        cluster.awaitWhole();
        RespConnection client = cluster.connect(node);
        Replays.run(client, "SELECT 1");
        assertEquals(bulk("v"), client.command("GET", "k"));
    }

    @Test
    void aReplicaSyncsTheSlotOnceAndItsAofLaterRepairsThatOfThePrimary() {
        Cluster cluster =
                PlantedBugs.start(scenario, Form.SHARDED, Mode.ASYNC, 2, "appendonly yes", "appendfsync always");
        Machine replica = cluster.ownersOf("k").get(1);
        assertEquals(OK, cluster.route("BUG.ADD", "k", "1"));
        awaitSum(cluster, replica, 1);
        long rewrites = cluster.figure(replica, "aof_rewrites");

        assertEquals(OK, cluster.route("BUG.THROW", "k", "2"));
        awaitSum(cluster, replica, 3);
        cluster.eventually(() -> cluster.figure(replica, "aof_rewrites") == rewrites + 1
                && cluster.figure(replica, "aof_rewrite_in_progress") == 0);
        assertEquals(OK, cluster.route("BUG.ADD", "k", "4"));
        awaitSum(cluster, replica, 7);
        cluster.eventually(() -> cluster.figure(replica, "aof_buffer_length") == 0);
        assertEquals(1, cluster.figure(replica, "cluster_failed_effects"));

        cluster.nodes().forEach(Machine::kill);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
        cluster.nodes().forEach(node -> awaitSum(cluster, node, 7));
    }

    private static void awaitSum(Cluster cluster, Machine node, long sum) {
        RespConnection reader = cluster.connect(node, Port.REPLICA);
        cluster.eventually(ofSeconds(10), () -> reader.command("BUG.SUM", "k").equals(integer(sum)));
    }
}
