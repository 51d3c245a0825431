package dev.rondo.compat.simulation.scenario.defaults;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.folderOf;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A node never starts empty beside a snapshot or an AOF that it does not load. */
class IgnoredFilesTest {
    private static final Reply VALUE = bulk("value");
    private static final String IMPORT = "run mv /data/dump.rdb /data/import-dump.rdb, start the nodes,"
            + " and run rondo import /data/import-dump.rdb --to HOST:PORT";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    /** The snapshot of a single server that has run these commands. */
    private byte[] snapshotAfter(String command) throws IOException {
        Cluster single = scenario.single();
        assertEquals(OK, single.route(words(command)));
        single.stop(single.node(0));
        return Files.readAllBytes(folderOf(single.node(0)).resolve("dump.rdb"));
    }

    private static Path putSnapshot(Machine node, byte[] snapshot) throws IOException {
        return Files.write(Files.createDirectories(folderOf(node)).resolve("dump.rdb"), snapshot);
    }

    private static void assertRefused(Cluster cluster, String remedy) {
        String refusal = refusalOf(cluster, cluster.node(0));
        assertTrue(refusal.contains(remedy), refusal);
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARDED"})
    void anAofThatIsOffIsRefusedWithTheOptionThatLoadsIt(Form form) {
        Cluster cluster = scenario.start(form, Mode.ASYNC, 1, "appendonly yes");
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route(words("SET key value")));
        node.kill();

        node.configure("appendonly no");
        assertRefused(
                cluster,
                "/data/appendonlydir has data that this node would not load; start it with"
                        + " --appendonly yes, or move the AOF away to start empty");

        restart(cluster, node.configure("appendonly yes"));
        assertEquals(VALUE, cluster.route("GET", "key"));
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE", "SHARDED"})
    void theSingleFileOfAnOldRedisIsRefusedAndStaysInItsPlace(Form form) throws IOException {
        Cluster cluster = scenario.prepare(form, Mode.ASYNC, 1, "save 3600 1");
        putSnapshot(cluster.node(0), snapshotAfter("FLUSHALL"));
        Files.writeString(
                folderOf(cluster.node(0)).resolve("appendonly.aof"), "*3\r\n$3\r\nSET\r\n$3\r\nkey\r\n$5\r\nvalue\r\n");

        assertRefused(cluster, "--appendonly yes");
        assertTrue(Files.exists(folderOf(cluster.node(0)).resolve("appendonly.aof")));
    }

    @Test
    void aSingleServerSaysThatAFolderIsThatOfAShardedNode() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "appendonly yes");
        assertEquals(OK, cluster.route(words("SET key value")));
        cluster.stop(cluster.node(0));

        cluster.node(0).leaveOut("appendonly", "join", "gateway-port").configure("cluster-enabled no");

        assertRefused(cluster, "--cluster-enabled yes");
    }

    @ParameterizedTest
    @CsvSource({"ASYNC, save 3600 1", "ASYNC, save \"\"", "RAFT, save \"\""})
    void aNewShardedNodeRefusesASnapshotUnlessItIsEmpty(Mode mode, String directive) throws IOException {
        Cluster cluster = scenario.prepare(Form.SHARDED, mode, 1, directive);
        putSnapshot(cluster.node(0), snapshotAfter("SET key value"));

        assertRefused(cluster, IMPORT + "; or serve it as a single server, with --cluster-enabled no");

        putSnapshot(cluster.node(0), snapshotAfter("FLUSHALL"));
        restart(cluster, cluster.node(0));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"SINGLE | remove /data/appendonlydir", "SHARDED | " + IMPORT})
    void aSnapshotThatIsPutBesideAnEmptyAofIsRefused(Form form, String remedy) throws IOException {
        Cluster cluster = scenario.start(form, Mode.ASYNC, 1, "appendonly yes");
        cluster.stop(cluster.node(0));

        putSnapshot(cluster.node(0), snapshotAfter("SET key value"));

        assertRefused(cluster, remedy);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPLICATED", "SHARDED"})
    void aSnapshotThatIsPutBesideAnEmptyRaftLogIsRefused(Form form) throws IOException {
        Cluster cluster = scenario.start(form, Mode.RAFT, 3);
        cluster.sleep(Duration.ofSeconds(70));
        cluster.stop(cluster.node(0));

        putSnapshot(cluster.node(0), snapshotAfter("SET key value"));

        assertRefused(cluster, IMPORT);
    }

    @ParameterizedTest
    @CsvSource({"SINGLE, ASYNC, yes", "SHARDED, ASYNC, yes", "SHARDED, RAFT, no", "REPLICATED, REPLICA, no"})
    void aSnapshotThatIsPutBesideALogThatHasDeletedItsKeysIsRefused(Form form, Mode mode, String appendOnly)
            throws IOException {
        Cluster cluster = scenario.start(form, mode, 1, "appendonly " + appendOnly);
        assertEquals(OK, cluster.route(words("SET trial 1")));
        assertEquals(integer(1), cluster.route("DEL", "trial"));
        cluster.stop(cluster.node(0));

        Path file = putSnapshot(cluster.node(0), snapshotAfter("SET key value"));

        for (int start = 0; start < 2; start++) { // a supervisor tries again
            assertRefused(cluster, form == Form.SINGLE ? "remove /data/appendonlydir" : IMPORT);
        }
        Files.delete(file);
        restart(cluster, cluster.node(0));
    }

    /** An empty queue is no reason to stay down after a crash. */
    @ParameterizedTest
    @CsvSource({"SINGLE, ASYNC, yes", "SHARDED, ASYNC, yes", "SHARDED, RAFT, no", "REPLICATED, REPLICA, no"})
    void aLogThatHasDeletedTheKeysOfItsOwnSnapshotIsLoaded(Form form, Mode mode, String appendOnly) {
        Cluster cluster = scenario.start(form, mode, 1, "appendonly " + appendOnly);
        assertEquals(OK, cluster.route(words("SET key value")));
        assertEquals(OK, cluster.route("SAVE"));
        assertEquals(integer(1), cluster.route("DEL", "key"));

        restart(cluster, cluster.node(0));

        assertTrue(cluster.route("GET", "key").isNil());
    }

    @Test
    void aGroupStartsBesideItsOwnSnapshot() {
        Cluster group = scenario.replicated(Mode.REPLICA, 1);
        assertEquals(OK, group.route(words("SET key value")));
        group.sleep(Duration.ofSeconds(2));
        assertEquals(OK, group.route("SAVE"));

        restart(group, group.node(0));

        assertEquals(VALUE, group.route("GET", "key"));
    }

    @Test
    void anAofThatWasRewrittenAfterTheDeletionOfItsKeysIsLoaded() {
        Cluster cluster = scenario.single("appendonly yes");
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route(words("SET key value")));
        assertEquals(OK, cluster.route("SAVE"));
        assertEquals(integer(1), cluster.route("DEL", "key"));
        cluster.route("BGREWRITEAOF");
        cluster.eventually(() -> cluster.figure(node, "aof_rewrite_in_progress") == 0);

        restart(cluster, node);

        assertTrue(cluster.route("GET", "key").isNil());
    }

    @Test
    void aShardedNodeWithoutAnAofRefusesItsOwnSnapshotUnlessOtherNodesHaveTheKeys() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2, "rebalance-slots 16384");
        Machine node = cluster.node(0);
        String key = cluster.keyOf("key", node);
        assertEquals(OK, cluster.route("SET", key, "value"));
        assertEquals(OK, cluster.ask(node, "SAVE"));

        cluster.stop(node);
        restart(cluster, node);
        cluster.awaitWhole();
        assertEquals(VALUE, cluster.route("GET", key));

        cluster.nodes().forEach(Machine::kill);
        assertRefused(cluster, IMPORT);
    }
}
