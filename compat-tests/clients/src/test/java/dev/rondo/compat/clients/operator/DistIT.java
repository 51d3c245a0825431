package dev.rondo.compat.clients.operator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.StartArchive;
import dev.rondo.compat.testkit.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive that {@code ./rondo dist} makes needs neither sources nor Maven. */
class DistIT {
    @TempDir
    private Path folder;

    @Test
    void theUnpackedArchiveServesAKey() throws Exception {
        Path root = RepositoryRoot.find();
        run(0, root.resolve("rondo").toString(), "dist", "archive", "deb");
        run(
                0,
                "tar",
                "--strip-components=1",
                "-xf",
                find(root.resolve("target/dist"), ".tar.gz"),
                "-C",
                folder.toString());
        if (Files.exists(Path.of("/etc/debian_version"))) { // elsewhere, there is no package
            String files = run(0, "dpkg-deb", "--contents", find(root.resolve("target/dist"), ".deb"));
            assertTrue(
                    files.lines().anyMatch(line -> line.matches("-rw------- root/root .*/etc/default/rondo")), files);
        }
        assertEquals(
                "rondo: build needs the sources of Rondo. Run it in a clone of the repository.",
                run(1, folder.resolve("rondo").toString(), "build"));
        // An archive of classes, which the JVM ignores. To make a real one takes longer than this test.
        Files.createFile(folder.resolve(StartArchive.file().orElseThrow().getFileName()));

        int port = RondoNodes.freePort();
        Path data = RondoNodes.newFolder();
        List<String> command = List.of(
                folder.resolve("rondo").toString(),
                "server",
                folder.resolve("rondo.conf").toString(),
                "--port",
                Integer.toString(port),
                "--dir",
                data.toString());
        try (ServerProcess server = new ServerProcess("archive", "127.0.0.1", port, data, command)) {
            server.launch().awaitPong();
            assertEquals(Reply.status("OK"), server.ask("SET", "hello", "world"));
            assertEquals("world", server.ask("GET", "hello").asText());
            assertEquals(0, server.stop());
        }
    }

    private static String find(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(Path::toString)
                    .filter(name -> name.endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Returns what the command prints. */
    private String run(int exitCode, String... command) throws Exception {
        Path output = folder.resolve("output");
        Process process = new ChildProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        assertTrue(process.waitFor(180, TimeUnit.SECONDS), "it ends");
        String printed = Files.readString(output).strip();
        assertEquals(exitCode, process.exitValue(), printed);
        return printed;
    }
}
