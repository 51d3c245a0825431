package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.fileOf;
import static dev.rondo.compat.simulation.scenario.sharded.Operator.refusalOf;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Every file in a data folder names its format version, and a node refuses a version that it does not know. */
class FormatVersionTest {
    private static final Pattern LABEL = Pattern.compile("(?s).{1,11}rondo-format.([a-z-]+) (\\d+)");
    private static final String LIBRARY = "#!lua name=shop\nredis.register_function('f', function() return 1 end)";

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void allFilesOfAPlainServerHaveVersions() throws IOException {
        Cluster cluster = fill(scenario.single());
        assertEquals(OK, cluster.route("SAVE"));

        assertEquals(Set.of("snapshot"), checkAllFiles(cluster));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "REPLICA"})
    void allFilesOfAClusterNodeHaveVersions(Mode mode) throws IOException {
        Cluster cluster = fill(scenario.sharded(mode, 2, "appendonly yes", "leave-timeout 0", "rebalance-slots 16384"));
        cluster.eventually(() -> Files.exists(fileOf(cluster.node(0), "peers")));
        cluster.stop(cluster.node(1));

        assertEquals(
                Set.of("node-id", "cluster-state", "peers", "slot-table", "snapshot", "aof", "aof-manifest"),
                checkAllFiles(cluster));
    }

    @Test
    void allFilesOfModeRaftHaveVersions() throws IOException {
        Cluster cluster = fill(scenario.withShortLogs().sharded(Mode.RAFT, 1));
        cluster.causeCheckpoint("key");
        cluster.eventually(() -> filesOf(cluster.node(0)).stream()
                .anyMatch(file -> file.toString().matches(".*/checkpoints/.*\\.rdb")));

        assertEquals(
                Set.of("node-id", "raft-cluster", "raft-departures", "cluster-state", "raft-checkpoint", "wal"),
                checkAllFiles(cluster));
    }

    private static Cluster fill(Cluster cluster) {
        assertEquals(OK, cluster.route("SET", "key", "value"));
        assertEquals(bulk("shop"), cluster.route("FUNCTION", "LOAD", LIBRARY));
        return cluster;
    }

    private static List<Path> filesOf(Machine node) {
        try (Stream<Path> files = Files.walk(fileOf(node, ""))) {
            return files.filter(Files::isRegularFile).toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Stops the first node, and returns the kinds of its files. Empty files, such as the lock file, have no format. */
    private static Set<String> checkAllFiles(Cluster cluster) throws IOException {
        cluster.stop(cluster.node(0));
        Set<String> kinds = new TreeSet<>();
        for (Path file : filesOf(cluster.node(0))) {
            if (Files.size(file) > 0 && !isNeverRead(file)) {
                kinds.add(checkFile(cluster, file));
            }
        }
        return kinds;
    }

    /** An unfinished file, or the zeros that keep room on the disk. */
    private static boolean isNeverRead(Path file) {
        return file.getFileName().toString().matches("temp-.*|.*\\.tmp|reserve");
    }

    /** Starts the node while the file names the next version. Returns the kind of the file. */
    private static String checkFile(Cluster cluster, Path file) throws IOException {
        String content = Files.readString(file, ISO_8859_1);
        Matcher label = LABEL.matcher(content);
        assertTrue(label.lookingAt(), file + " names no format version");
        int next = Integer.parseInt(label.group(2)) + 1;
        byte[] newer =
                (content.substring(0, label.start(2)) + next + content.substring(label.end(2))).getBytes(ISO_8859_1);
        Files.write(file, newer);

        String refusal = refusalOf(cluster, cluster.node(0));

        Path named = label.group(1).equals("wal") ? file.getParent() : file;
        String difference = label.group(1).equals("node-id")
                ? Machine.FOLDER + " has cluster version " + next + ", but this build supports only version "
                : named + " has format version " + next + ", but this release reads only version ";
        assertEquals(difference + (next - 1) + "; start the release that wrote it", refusal);
        assertArrayEquals(newer, Files.readAllBytes(file), file + " has changed");
        Files.writeString(file, content, ISO_8859_1);
        return label.group(1);
    }
}
