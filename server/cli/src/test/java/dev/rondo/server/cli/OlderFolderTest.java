package dev.rondo.server.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.SampleFolders;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** The data folders that are too old for a migration. They have no label, or the version 1 or 2. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class OlderFolderTest {
    private static final List<String[]> FORMS = List.of(
            new String[] {"appendonly", "yes"},
            new String[] {"join", "127.0.0.1:1"},
            new String[] {"cluster-enabled", "yes", "appendonly", "yes"},
            new String[] {"cluster-enabled", "yes", "commit-mode", "raft"});

    @TempDir
    Path parent;

    @ParameterizedTest
    @ValueSource(strings = {"", "#rondo-format node-id 1\n", "#rondo-format node-id 2\n"})
    void theFolderOfAClusterIsRefusedAndStaysAsItIs(String label) throws IOException {
        Path folder = parent.resolve("old");
        Files.writeString(Files.createDirectories(folder.resolve("raft/log")).resolve("segment"), "a torn write");
        Files.writeString(folder.resolve("node-id"), label + "a".repeat(40) + "\n");
        Map<Path, String> before = SampleFolders.contentOf(parent);

        for (String[] form : FORMS) {
            assertSaysWhatToDo(assertThrows(
                            StartException.class,
                            () -> PlainNode.on(folder, form).close())
                    .getMessage());
        }
        assertSaysWhatToDo(assertThrows(
                        StartException.class,
                        () -> Rondo.prepare(
                                new Config().set("dir", folder.toString()).set("logfile", "rondo.log"),
                                System.nanoTime()))
                .getMessage());
        assertSaysWhatToDo(refusalOfRecover(
                folder.toString(), "--to-dir", parent.resolve("new").toString()));
        assertEquals(before, SampleFolders.contentOf(parent));
    }

    @ParameterizedTest
    @ValueSource(strings = {"no", "yes"})
    void theFolderOfASingleServerHasNoVersionAndLoads(String appendOnly) throws Exception {
        try (RondoServer node = PlainNode.on(parent, "appendonly", appendOnly);
                WireClient client = WireClient.to(node.port())) {
            client.call("SET", "key", "value");
            client.call("SAVE");
        }
        assertTrue(Files.notExists(parent.resolve("node-id")));
        try (RondoServer node = PlainNode.on(parent, "appendonly", appendOnly);
                WireClient client = WireClient.to(node.port())) {
            assertEquals("value", client.call("GET", "key"));
        }
    }

    private static String refusalOfRecover(String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        assertEquals(1, Recover.run(new CommandLine(Recover.spec()).parseArgs(arguments), out, out));
        return bytes.toString(UTF_8);
    }

    private static void assertSaysWhatToDo(String refusal) {
        assertTrue(refusal.contains("with the older build, write the keys to a file"), refusal);
    }
}
