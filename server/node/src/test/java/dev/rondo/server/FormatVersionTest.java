package dev.rondo.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Every file in a data folder names its format version, and a node refuses a version that it does not know. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FormatVersionTest {
    private static final Pattern LABEL = Pattern.compile("(?s).{1,11}rondo-format.([a-z-]+) (\\d+)");
    private static final String LIBRARY = "#!lua name=shop\nredis.register_function('f', function() return 1 end)";

    @TempDir
    Path folder;

    @Test
    void allFilesOfAPlainServerHaveVersions() throws Exception {
        try (RondoServer node = PlainNode.on(folder);
                WireClient client = WireClient.to(node.port())) {
            fill(client);
            assertEquals("OK", client.call("SAVE"));
        }
        assertEquals(Set.of("snapshot"), checkAllFiles());
    }

    @ParameterizedTest
    @ValueSource(strings = {"async", "replica"})
    void allFilesOfAClusterNodeHaveVersions(String mode) throws Exception {
        String[] directives = PlainNode.clusterOfOne("commit-mode", mode, "appendonly", "yes", "leave-timeout", "0");
        String bus = "127.0.0.1:" + directives[List.of(directives).indexOf("cluster-port") + 1];
        try (RondoServer node = PlainNode.on(folder, directives);
                PlainNode other = new PlainNode(PlainNode.clusterOfOne(
                        "commit-mode", mode, "appendonly", "yes", "leave-timeout", "0", "join", bus));
                WireClient client = WireClient.to(node.port())) {
            await().atMost(Duration.ofMinutes(1)).until(() -> other.isWhole() && Files.exists(folder.resolve("peers")));
            assertEquals("shop", client.call("FUNCTION", "LOAD", LIBRARY));
        }
        assertEquals(
                Set.of("node-id", "cluster-state", "peers", "slot-table", "snapshot", "aof", "aof-manifest"),
                checkAllFiles(directives));
    }

    @Test
    void allFilesOfModeRaftHaveVersions() throws Exception {
        String[] directives = PlainNode.clusterOfOne("commit-mode", "raft");
        try (RondoServer node = PlainNode.on(folder, directives);
                WireClient client = WireClient.to(node.port())) {
            fill(client);
            assertEquals("OK", client.call("SET", "causes a checkpoint", "x".repeat(9 << 20)));
            await().atMost(Duration.ofMinutes(1)).until(this::hasCheckpoint);
        }
        assertEquals(
                Set.of("node-id", "raft-cluster", "raft-departures", "cluster-state", "raft-checkpoint", "wal"),
                checkAllFiles(directives));
    }

    private static void fill(WireClient client) {
        assertEquals("OK", client.call("SET", "key", "value"));
        assertEquals("shop", client.call("FUNCTION", "LOAD", LIBRARY));
    }

    private boolean hasCheckpoint() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("raft/checkpoints"))) {
            return files.anyMatch(file -> file.toString().endsWith(".rdb"));
        }
    }

    /** Returns the kinds of the files. Empty files, such as the lock file, have no format. */
    private Set<String> checkAllFiles(String... directives) throws IOException {
        Set<String> kinds = new TreeSet<>();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.toList()) {
                if (Files.isRegularFile(file) && Files.size(file) > 0 && !isNeverRead(file)) {
                    kinds.add(checkFile(file, directives));
                }
            }
        }
        return kinds;
    }

    /** An unfinished file, or the zeros that keep room on the disk. */
    private static boolean isNeverRead(Path file) {
        return file.getFileName().toString().matches("temp-.*|.*\\.tmp|reserve");
    }

    /** Starts a node while the file names the next version. Returns the kind of the file. */
    private String checkFile(Path file, String... directives) throws IOException {
        String content = Files.readString(file, ISO_8859_1);
        Matcher label = LABEL.matcher(content);
        assertTrue(label.lookingAt(), file + " names no format version");
        int next = Integer.parseInt(label.group(2)) + 1;
        byte[] newer =
                (content.substring(0, label.start(2)) + next + content.substring(label.end(2))).getBytes(ISO_8859_1);
        Files.write(file, newer);

        StartException refusal = assertThrows(
                StartException.class, () -> PlainNode.on(folder, directives).close(), file.toString());
        Path named = label.group(1).equals("wal") ? file.getParent() : file;
        String difference = label.group(1).equals("node-id")
                ? folder + " has cluster version " + next + ", but this build supports only version " + (next - 1)
                : named + " has format version " + next + ", but this release reads only version " + (next - 1);
        assertEquals(difference + "; start the release that wrote it", refusal.getMessage());
        assertArrayEquals(newer, Files.readAllBytes(file), file + " has changed");

        Files.writeString(file, content, ISO_8859_1);
        return label.group(1);
    }
}
