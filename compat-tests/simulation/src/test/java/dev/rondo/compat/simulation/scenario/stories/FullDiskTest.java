package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.disk.SimulatedDisk;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No node ends because its disk is small or full. Writes are refused until there is room. */
class FullDiskTest {

    private static final long MB = 1 << 20;

    /** A node with a Raft log keeps this much free. */
    private static final long MARGIN_BYTES = 64 * MB;

    private static final int VALUE_BYTES = 64 << 10;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final SplittableRandom random = new SplittableRandom(1);

    @BeforeEach
    void useSmallSegments() {
        scenario.simulation().limit("wal-segment-bytes", 128 << 10);
    }

    @Test
    void aReplicatedServerWithFullDisksServesReadsAndGoesOnWhenThereIsRoom() {
        Cluster cluster = scenario.replicated(Mode.ASYNC, 2);
        refuseAndRecover(cluster, cluster.nodes());
        cluster.awaitWhole();
        refuseAndRecover(cluster, cluster.others(cluster.primary()));
    }

    @Test
    void modeRaftWithAFullDiskServesReadsAndGoesOnWhenThereIsRoom() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);
        refuseAndRecover(cluster, cluster.nodes());
    }

    @Test
    void writesWaitForADiskThatIsFullOnlyForAMoment() {
        Cluster cluster = scenario.replicated(Mode.ASYNC, 2);
        Machine primary = cluster.primary();
        Runnable free = fill(cluster.nodes(), MARGIN_BYTES / 2);
        cluster.eventually(() -> cluster.figure(primary, "raft_disk_full") == 1);
        cluster.sleep(ofMillis(500));
        RespConnection client = cluster.connect(primary);

        client.sendRaw("SET key value\r\n");
        cluster.sleep(ofMillis(500));
        assertTrue(cluster.ask(primary, "GET", "key").isNil());
        free.run();

        assertEquals(OK, client.read());
    }

    private static void refuseAndRecover(Cluster cluster, List<Machine> full) {
        Machine primary = cluster.primary();
        assertEquals(OK, cluster.ask(primary, "SET", "kept", "before"));

        Runnable free = fill(full, 0);

        cluster.eventually(ofSeconds(5), () -> isError(cluster.ask(primary, "SET", "last", "write"), "MISCONF"));
        assertError("MISCONF", cluster.ask(primary, "EVAL", "return redis.call('DEL', KEYS[1])", "1", "kept"));
        assertEquals(bulk("before"), cluster.ask(primary, "GET", "kept"));
        assertTrue(cluster.figure(primary, "raft_refused_disk_full") > 0);
        free.run();
        cluster.eventually(
                ofSeconds(5), () -> cluster.ask(primary, "SET", "last", "again").equals(OK));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    void noNodeOfAReplicatedServerEndsWhenAnotherProgramFillsTheDisks(Mode mode) {
        scenario.simulation().limit("checkpoint-log-bytes", 1 << 20);
        Cluster cluster = scenario.replicated(mode, 3);
        Machine first = cluster.primary();

        Runnable free = first.fillDisk(0);
        cluster.eventually(() -> cluster.others(first).stream().anyMatch(node -> isPrimary(cluster, node)));
        assertEquals(OK, write(cluster, cluster.primary(), 20 * MB)); // more than a log keeps for a follower
        cluster.eventually(() -> cluster.hasLogged(first, "the disk has no room for it"));
        free.run();
        cluster.awaitWhole();
        cluster.assertEqualCopies();

        fillAllAndRestart(cluster);
    }

    private static boolean isPrimary(Cluster cluster, Machine node) {
        return cluster.info(node, "role").equals("master");
    }

    /** In a sharded cluster, the idle groups keep the first segment unless the disk makes them write checkpoints. */
    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "REPLICATED"})
    void aRaftLogGivesUpAnAbsentNodeBeforeItFillsASmallDisk(Form form) {
        Cluster cluster = scenario.start(form, Mode.RAFT, 3);
        List<Machine> owners = cluster.ownersOf("k");
        fill(cluster.others(owners.get(1)), MARGIN_BYTES + 4 * MB);

        owners.get(1).kill();
        assertEquals(OK, write(cluster, owners.get(0), 8 * MB));
        owners.get(1).start();

        cluster.awaitWhole();
        cluster.assertEqualCopies();
    }

    @Test
    void noNodeInModeRaftEndsOnFullDisks() {
        fillAllAndRestart(scenario.sharded(Mode.RAFT, 3));
    }

    private void fillAllAndRestart(Cluster cluster) {
        Machine first = cluster.primaryOf("k");
        assertEquals(OK, cluster.ask(first, "SET", "{k}kept", "before"));
        assertEquals(OK, write(cluster, first, MB / 2));

        Runnable free = fill(cluster.nodes(), 0);
        assertTrue(write(cluster, first, 100 * MB).isError());
        awaitOnlyReads(cluster);

        cluster.nodes().forEach(Machine::kill);
        Runnable freeAgain = fill(cluster.nodes(), 0);
        cluster.nodes().forEach(Machine::start);
        awaitOnlyReads(cluster);

        free.run();
        freeAgain.run();
        cluster.eventually(() -> cluster.route("SET", "{k}kept", "after").equals(OK));
        assertEquals(cluster.nodes(), cluster.others());
        cluster.awaitWhole();
        cluster.assertEqualCopies();
    }

    private static void awaitOnlyReads(Cluster cluster) {
        cluster.eventually(() -> cluster.others().stream().allMatch(Machine::hasStarted));
        cluster.eventually(() -> isError(cluster.route("SET", "{k}other", "meanwhile"), "MISCONF"));
        assertEquals(bulk("before"), cluster.route("GET", "{k}kept"));
        assertEquals(cluster.nodes(), cluster.others());
    }

    @Test
    void aNodeWithATornAofStartsOnAFullDisk() throws IOException {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "appendonly yes");
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.ask(node, "SET", "kept", "before"));
        cluster.stop(node);
        SimulatedDisk.Mount mount = node.disk().mount((operation, path, bytes) -> {});
        Path folder = mount.files().getPath(Machine.FOLDER, "appendonlydir");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.incr.aof")) {
            String torn = "*3\r\n$99999\r\n" + "x".repeat(90_000);
            Files.writeString(files.iterator().next(), torn, StandardOpenOption.APPEND);
        }
        mount.close();

        Runnable free = node.fillDisk(0);
        node.start();

        assertEquals(bulk("before"), cluster.route("GET", "kept"));
        assertTrue(cluster.hasLogged(node, "no room for a copy"));
        free.run();
        cluster.eventually(() -> cluster.route("SET", "kept", "after").equals(OK));
    }

    private static Runnable fill(List<Machine> nodes, long freeBytes) {
        List<Runnable> cures =
                nodes.stream().map(node -> node.fillDisk(freeBytes)).toList();
        return () -> cures.forEach(Runnable::run);
    }

    /** Writes values that can't be compressed to 5 keys of one slot. Returns the first error, or OK. */
    private Reply write(Cluster cluster, Machine node, long bytes) {
        byte[] value = new byte[VALUE_BYTES / 4 * 3];
        random.nextBytes(value);
        String text = Base64.getEncoder().encodeToString(value);
        RespConnection client = cluster.connect(node);
        Reply reply = OK;
        for (int i = 0; i < bytes / VALUE_BYTES && reply.equals(OK); i++) {
            reply = client.command("SET", "{k}" + i % 5, text);
            cluster.sleep(ofMillis(30)); // the rate is as small as the disks
        }
        return reply;
    }
}
