package dev.rondo.server.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainNode;
import dev.rondo.server.RondoServer;
import dev.rondo.server.SampleFolders;
import dev.rondo.server.WireClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

@Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class RecoverTest {
    @TempDir
    static Path samples;

    @TempDir
    Path folder;

    @BeforeAll
    static void writeSamples() {
        SampleFolders.write(samples);
    }

    @BeforeEach
    void copySamples() throws IOException {
        try (Stream<Path> files = Files.walk(samples)) {
            for (Path file : files.skip(1).toList()) {
                Files.copy(file, folder.resolve(samples.relativize(file)));
            }
        }
    }

    @Test
    void oneFolderOfThreeBecomesANewClusterAndStaysAsItIs() throws Exception {
        Map<Path, String> before = contentOf("node1");
        recover(
                0,
                "node1 node1 --to-dir new",
                "112 keys are in",
                "writes may be missing in 16384 slots: 0-16383.",
                "can be of any age");
        assertEquals(before, contentOf("node1"));
        recover(1, "node0 new --to-dir other", "belong to different clusters");

        try (RondoServer node = PlainNode.on(folder.resolve("new"), PlainNode.clusterOfOne("commit-mode", "raft"));
                WireClient client = WireClient.to(node.port())) {
            SampleFolders.assertData(client::call);
            assertEquals(2L, client.call("INCR", "key:1"));
            recover(1, "new --to-dir other", "a node runs on");
        }
    }

    @Test
    void twoFoldersOfThreeLackNothing() throws Exception {
        recover(0, "node0 node2 --to-file new/dump.rdb", "No acknowledged write is missing");
        try (RondoServer node = PlainNode.on(folder.resolve("new"));
                WireClient client = WireClient.to(node.port())) {
            SampleFolders.assertData(client::call);
        }
    }

    @Test
    void aDamagedCheckpointNeedsAnotherFolderOrTheOperatorsConsent() throws IOException {
        damage("node0/raft/checkpoints", "{a}snapshot:list");
        recover(1, "node0 --to-dir new", "No folder has the keys of 256 slots: 15360-15615.", "nothing was written");
        assertFalse(Files.exists(folder.resolve("new")));
        recover(0, "node0 --to-file part.rdb --allow-missing-slots", "keys are in", "No folder has the keys of 256");
        recover(
                0,
                "node0 node1 --to-file all.rdb",
                "112 keys",
                "is damaged or missing",
                "may be missing in 256 slots",
                "have all writes from before 20");
    }

    @Test
    void aDamagedWalIsReadUpToTheDamageAndCountsForNoQuorum() throws IOException {
        damage("node0/raft/log", "{a}log:list");
        assertFalse(recover(0, "node0 --to-dir new", "is damaged at offset", "keys are in")
                .contains("Delete"));
        recover(0, "node0 node1 --to-file two.rdb", "112 keys", "writes may be missing in 16384 slots");
        recover(0, "node0 node1 node2 --to-file three.rdb", "112 keys", "No acknowledged write is missing");
    }

    @Test
    void nothingIsOverwritten() throws IOException {
        Map<Path, String> before = contentOf("");
        recover(1, "node0 --to-dir node1", "is not empty");
        recover(1, "node0 --to-dir node0/new", "must stay as it is");
        recover(1, "node0 --to-file node1/node-id", "exists already");
        assertEquals(before, contentOf(""));
    }

    @Test
    void otherFoldersGetTheAdviceThatFitsThem() throws Exception {
        PlainNode.on(folder.resolve("async/node0"), PlainNode.clusterOfOne("appendonly", "yes"))
                .close();
        PlainNode.on(folder.resolve("plain/node0"), "appendonly", "yes").close();
        recover(1, "async/node0 --to-dir new", "Its mode needs no majority");
        recover(1, "plain/node0 --to-dir new", "rondo import");
        recover(1, "node0/raft --to-dir new", "name the folder that the node had as its dir");
        recover(1, "nothing --to-dir new", "is not a folder");
        recover(1, "node0", "needs either --to-dir or --to-file");
    }

    private String recover(int exitCode, String line, String... expected) {
        String[] arguments = Stream.of(line.split(" "))
                .map(word -> word.startsWith("--") ? word : folder.resolve(word).toString())
                .toArray(String[]::new);
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(bytes, true, UTF_8);
        int actual = Recover.run(new CommandLine(Recover.spec()).parseArgs(arguments), out, out);
        String output = bytes.toString(UTF_8);
        assertEquals(exitCode, actual, output);
        assertTrue(Stream.of(expected).allMatch(output::contains), output);
        return output;
    }

    /** Changes the name of a key wherever the files of a folder have it. */
    private void damage(String subfolder, String key) throws IOException {
        try (Stream<Path> files = Files.list(folder.resolve(subfolder))) {
            for (Path file : files.toList()) {
                Files.writeString(
                        file, Files.readString(file, ISO_8859_1).replace(key, key.replace(':', ';')), ISO_8859_1);
            }
        }
    }

    private Map<Path, String> contentOf(String subfolder) throws IOException {
        return SampleFolders.contentOf(folder.resolve(subfolder));
    }
}
