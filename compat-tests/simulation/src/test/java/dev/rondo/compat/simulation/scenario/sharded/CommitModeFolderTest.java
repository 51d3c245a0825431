package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.fileOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.restart;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commit mode raft and the other modes keep their data in different files. */
class CommitModeFolderTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private static void assertRefused(String file, Cluster cluster, String... directives) {
        assertEquals(
                Machine.FOLDER + "/" + file + " has the data of another commit mode;"
                        + " export it with the old mode and rondo export, or give this node another folder",
                refusalOf(cluster, cluster.node(0).configure(directives)));
    }

    @Test
    void aNodeOfModeRaftStaysInItsMode() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "a", "1"));
        cluster.stop(node);

        assertRefused("raft", cluster, "commit-mode async");
        assertRefused("raft", cluster, "appendonly yes");
        assertRefused("raft", cluster, "appendonly no", "cluster-enabled no", "join \"\"", "gateway-port 0");

        restart(cluster, node.configure("commit-mode raft", "cluster-enabled yes"));
        assertEquals(bulk("1"), cluster.route("GET", "a"));
    }

    private static List<Path> checkpoints(Machine node) {
        try (Stream<Path> files = Files.list(fileOf(node, "raft/checkpoints"))) {
            return files.filter(file -> file.toString().endsWith(".rdb")).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aNodeWithACheckpointThatIsCutShortDoesNotStart() throws IOException {
        Cluster cluster = scenario.withShortLogs().sharded(Mode.RAFT, 1);
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.route("SET", "a", "1"));
        cluster.causeCheckpoint("a");
        cluster.eventually(() -> !checkpoints(node).isEmpty());
        Path first = checkpoints(node).get(0);
        cluster.causeCheckpoint("a");
        cluster.eventually(() -> !Files.exists(first)); // so the second one counts
        cluster.stop(node);

        List<Path> files = checkpoints(node); // a third one may be there that did not count yet, and is never read
        for (Path file : files) {
            byte[] whole = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(whole, whole.length / 2));
        }

        String refusal = refusalOf(cluster, node);
        String sentence = " is damaged or missing; empty this node's folder, and start it with --join";
        assertTrue(files.stream().anyMatch(file -> refusal.endsWith(file + sentence)), refusal);
    }

    @Test
    void aNodeWithAnAppendOnlyLogCannotChangeToModeRaft() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 1, "appendonly yes");
        cluster.stop(cluster.node(0));

        assertRefused("appendonlydir", cluster, "commit-mode raft", "appendonly no");

        restart(cluster, cluster.node(0).configure("commit-mode async", "appendonly yes"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"appendonly.aof", "appendonlydir"})
    void modeRaftRefusesTheFilesOfOtherModes(String name) throws IOException {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.RAFT, 1);
        Files.writeString(Files.createDirectories(fileOf(cluster.node(0), "")).resolve(name), "something");

        assertRefused(name, cluster);
    }
}
