package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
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
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.server.backup.store.BackupStore;
import dev.rondo.server.backup.store.StoredBackup;
import dev.rondo.server.command.Errors;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Who may found and join a replicated server. */
class GroupMembersTest {

    private static final String LIBRARY = """
            #!lua name=lib
            redis.register_function('read', function() redis.call('select', 3) return redis.call('get', 'k') end)""";
    private static final Reply VALUE = bulk("in the AOF");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** After a restart of all nodes, none of them knows which of two absent voters had the new node's address. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anEmptyNodeReplacesItsPredecessorAlthoughAnotherVoterWasAbsentToo(boolean isFirstLost) {
        Cluster group = scenario.replicated(Mode.RAFT, 5);
        Machine lost = group.node(isFirstLost ? 3 : 4);
        Machine late = group.node(isFirstLost ? 4 : 3);
        group.nodes().forEach(Machine::kill);
        lost.disk().wipe();
        group.nodes().stream().filter(each -> each != lost).forEach(Machine::start);
        group.eventually(() -> group.others().stream().allMatch(Machine::hasStarted));
        Runnable resume = late.pause();
        group.sleep(ofSeconds(40));
        AtomicBoolean isPlanned = new AtomicBoolean();
        group.simulation()
                .timeline()
                .follow(line -> isPlanned.compareAndSet(false, line.contains("1 of them get other")));
        lost.start();
        assertTrue(group.simulation().await(ofSeconds(30), ofMillis(1), isPlanned::get));
        group.others(late).forEach(each -> each.slowDisk(ofMillis(300).toNanos())); // so the change takes its time
        resume.run();

        group.sleep(ofSeconds(30));
        assertEquals(5, group.figure(late, "raft_voters"));
        assertEquals("", group.info(late, "raft_absent_voters"));
    }

    @Test
    void aSingleServerBecomesAGroupThatOutlivesIt() throws IOException {
        Cluster group = scenario.prepare(Form.REPLICATED, Mode.ASYNC, 3, "appendonly yes", "backup-target /backups");
        Machine founder = group.node(2);
        copy(folderOfASingleServer(), folderOf(founder));
        group.nodes().forEach(Machine::start);
        group.awaitWhole();
        assertIsStandalone(group, group.node(0));
        group.eventually(() -> keysInBackups(group).equals(List.of(1L)));

        assertEquals(OK, group.route("CONFIG", "SET", "maxmemory", "1")); // a full group takes a node too
        group.eventually(() -> isError(group.route("SET", "more", "keys"), "OOM"));
        founder.kill();
        founder.disk().wipe();
        founder.start();
        group.awaitWhole();

        RespConnection replaced = group.connect(founder, Port.REPLICA);
        replaced.command("SELECT", "3");
        assertEquals(VALUE, replaced.command("GET", "k"));
        assertEquals(
                List.of("maxmemory", "1"),
                replaced.command(words("CONFIG GET maxmemory")).asTexts());
        assertEquals(OK, group.ask(founder, "CONFIG", "SET", "maxmemory", "0"));
        assertEquals(VALUE, group.ask(founder, "FCALL", "read", "0"));
        assertNoBackupHasAnUncommittedWrite(group);
        assertALoneNodeHidesItsCheckpoint(group);
    }

    private Path folderOfASingleServer() {
        Cluster single = scenario.single("appendonly yes", "save \"\"");
        RespConnection client = single.connect(single.node(0));
        client.command("SELECT", "3");
        client.command("SET", "k", "in the snapshot");
        client.command("SAVE");
        client.command("SET", "k", VALUE.asText());
        assertEquals(bulk("lib"), client.command("FUNCTION", "LOAD", LIBRARY));
        single.stop(single.node(0));
        return folderOf(single.node(0));
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> all = Files.walk(from)) {
            for (Path each : all.toList()) {
                Path target = to.resolve(from.relativize(each).toString());
                if (Files.isDirectory(each)) {
                    Files.createDirectories(target);
                } else {
                    Files.write(target, Files.readAllBytes(each));
                }
            }
        }
    }

    private static void assertIsStandalone(Cluster group, Machine node) {
        List<String> info = group.ask(node, "INFO").asText().lines().toList();
        assertTrue(
                info.containsAll(List.of("redis_mode:standalone", "cluster_enabled:0", "role:master")), info::toString);
        List<Reply> hello = group.ask(node, "HELLO", "3").asList();
        assertEquals(bulk("standalone"), hello.get(hello.indexOf(bulk("mode")) + 1));
        assertEquals(Reply.error(Errors.CLUSTER_DISABLED), group.ask(node, "CLUSTER", "SLOTS"));
        assertError("ERR", group.ask(node, "CONFIG", "SET", "appendonly", "yes"));
        assertError("ERR", group.ask(node, "CONFIG", "SET", "commit-mode", "replica"));
    }

    private static List<Long> keysInBackups(Cluster group) {
        List<Long> keys = new ArrayList<>();
        for (Machine node : group.nodes()) {
            try (BackupStore store = BackupStore.open("/backups", folderOf(node))) {
                StoredBackup.list(store, problem -> {})
                        .forEach(backup -> keys.add(backup.manifest().keys()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return keys;
    }

    private static void assertNoBackupHasAnUncommittedWrite(Cluster group) {
        Machine primary = group.primary();
        group.others(primary).forEach(Machine::kill);
        assertEquals(OK, group.askLocally(primary, "SET", "uncommitted", "write"));
        assertError(".*TRYAGAIN", group.askLocally(primary, "RONDO", "SNAPSHOT", "TAKE"));
        primary.kill();
    }

    private static void assertALoneNodeHidesItsCheckpoint(Cluster group) {
        Machine lone = group.node(0);
        lone.start();
        group.eventually(lone::hasStarted);
        RespConnection reader = group.connect(lone, Port.REPLICA);
        assertEquals(status("PONG"), reader.command("PING"));
        reader.command("SELECT", "3");
        for (String read : List.of("GET k", "DBSIZE", "SCAN 0", "EVAL_RO return 0")) {
            assertEquals(Reply.error(Errors.LOADING), reader.command(words(read)), read);
        }

        group.node(1).start();
        group.node(2).start();
        group.eventually(() -> reader.command("GET", "k").equals(VALUE));
    }

    @Test
    void aNodeWithOtherSettingsOrOtherDataIsRefused() throws IOException {
        Cluster group = scenario.replicated(Mode.ASYNC, 3);
        assertRefused(
                group, "same cluster-enabled", group.machines().addMachine().configure("cluster-enabled yes"));
        assertRefused(
                group, "its group has async", group.machines().addMachine().configure("commit-mode replica"));
        assertRefused(group, "its group has 16", group.machines().addMachine().configure("databases 2"));

        Machine filled = group.machines().addMachine();
        Path snapshot = folderOfASingleServer().resolve("dump.rdb");
        Files.write(Files.createDirectories(folderOf(filled)).resolve("dump.rdb"), Files.readAllBytes(snapshot));
        assertRefused(group, "its group exists already", filled);

        filled.configure("join \"\"", "replica-port 0").start();
        group.eventually(filled::hasStarted);
        RespConnection client = group.connect(filled);
        client.command("SELECT", "3");
        assertEquals(bulk("in the snapshot"), client.command("GET", "k"));
    }

    @ParameterizedTest
    @CsvSource({
        "replicated/log, SINGLE, data of a replicated server",
        "replicated/log, SHARDED, data of a replicated server",
        "raft, REPLICATED, data of a sharded cluster",
        "appendonlydir, REPLICATED, add --appendonly yes"
    })
    void aFolderThatTheNodeWouldNotLoadIsRefused(String content, Form form, String hint) throws IOException {
        Cluster cluster = scenario.prepare(form, Mode.ASYNC, 1);
        Files.createDirectories(folderOf(cluster.node(0)).resolve(content));

        assertRefused(cluster, hint, cluster.node(0));
    }

    private static void assertRefused(Cluster cluster, String hint, Machine node) {
        node.start();
        cluster.eventually(() -> !node.isAlive());
        Machine.Exit exit = requireNonNull(node.exit());
        assertTrue(exit.code() == 1 && exit.reason().contains(hint), exit::toString);
    }
}
