package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The commit mode raft and the other modes keep their data in different files. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class CommitModeFolderTest {
    @TempDir
    Path folder;

    private void assertRefused(String file, String... directives) {
        StartException refusal = assertThrows(
                StartException.class, () -> PlainNode.on(folder, directives).close());
        assertEquals(
                folder.resolve(file) + " has the data of another commit mode;"
                        + " export it with the old mode and rondo export, or give this node another folder",
                refusal.getMessage());
    }

    private static String[] raft() {
        return PlainNode.clusterOfOne("commit-mode", "raft");
    }

    @Test
    void aNodeOfModeRaftStaysInItsMode() throws Exception {
        try (RondoServer node = PlainNode.on(folder, raft());
                WireClient client = WireClient.to(node.port())) {
            assertEquals("OK", client.call("SET", "a", "1"));
        }
        assertRefused("raft");
        assertRefused("raft", PlainNode.clusterOfOne("commit-mode", "async"));
        assertRefused("raft", PlainNode.clusterOfOne("appendonly", "yes"));
        try (RondoServer node = PlainNode.on(folder, raft());
                WireClient client = WireClient.to(node.port())) {
            assertEquals("1", client.call("GET", "a"));
        }
    }

    private List<Path> checkpoints() throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve("raft/checkpoints"))) {
            return files.filter(file -> file.toString().endsWith(".rdb")).toList();
        }
    }

    @Test
    void aNodeWithACheckpointThatIsCutShortDoesNotStart() throws Exception {
        try (RondoServer node = PlainNode.on(folder, raft());
                WireClient client = WireClient.to(node.port())) {
            String large = "x".repeat(9 << 20);
            assertEquals("OK", client.call("SET", "a", large));
            await().until(() -> !checkpoints().isEmpty());
            Path first = checkpoints().get(0);
            assertEquals("OK", client.call("SET", "a", large));
            await().until(() -> !Files.exists(first)); // so the second one counts
        }
        List<Path> files = checkpoints(); // a third one may be there that did not count yet, and is never read
        for (Path file : files) {
            byte[] whole = Files.readAllBytes(file);
            Files.write(file, Arrays.copyOf(whole, whole.length / 2));
        }
        StartException refusal = assertThrows(
                StartException.class, () -> PlainNode.on(folder, raft()).close());
        String sentence = " is damaged or missing; empty this node's folder, and start it with --join";
        assertTrue(
                files.stream().anyMatch(file -> refusal.getMessage().endsWith(file + sentence)), refusal::getMessage);
    }

    @Test
    void aNodeWithAnAppendOnlyLogCannotChangeToModeRaft() throws Exception {
        PlainNode.on(folder, PlainNode.clusterOfOne("appendonly", "yes")).close();
        assertRefused("appendonlydir", raft());
        PlainNode.on(folder, PlainNode.clusterOfOne("appendonly", "yes")).close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"appendonly.aof", "appendonlydir"})
    void modeRaftRefusesTheFilesOfOtherModes(String name) throws IOException {
        Files.writeString(folder.resolve(name), "something");
        assertRefused(name, raft());
    }
}
