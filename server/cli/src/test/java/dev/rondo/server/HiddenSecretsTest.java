package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.cli.Rondo;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The list of processes shows no secret that came from a file or from the environment. */
@Tag("slow")
class HiddenSecretsTest {
    @TempDir
    private Path folder;

    @Test
    void commandLineOfANodeInTheBackgroundShowsNoSecret() throws Exception {
        Path secret = Files.writeString(folder.resolve("secret"), "of-the-cluster");
        Path conf = Files.writeString(folder.resolve("rondo.conf"), "user alice on >of-alice +@all ~*");
        int port = PlainNode.freePort();
        Path pidFile = folder.resolve("pid");
        Process first = start(
                conf.toString(),
                "--daemonize",
                "yes",
                "--cluster-enabled",
                "no",
                "--cluster-secret-file",
                secret.toString(),
                "--port",
                Integer.toString(port),
                "--dir",
                folder.toString(),
                "--pidfile",
                pidFile.toString());
        assertTrue(first.waitFor(90, TimeUnit.SECONDS));
        assertEquals(0, first.exitValue(), Files.readString(folder.resolve("output")));
        ProcessHandle node = ProcessHandle.of(
                        Long.parseLong(Files.readString(pidFile).strip()))
                .orElseThrow();
        Runtime.getRuntime().addShutdownHook(new Thread(node::destroyForcibly)); // Ctrl-C may not reach it
        try (WireClient client = new WireClient(port)) {
            assertEquals("OK", client.call("AUTH", "of-default"));
            assertEquals(List.of("cluster-secret", "(redacted)"), client.call("CONFIG", "GET", "cluster-secret"));
            String shown = Files.readString(Path.of("/proc/" + node.pid() + "/cmdline"));
            assertTrue(shown.contains("--cluster-secret-file"), shown);
            assertFalse(shown.contains("of-"), shown);
        } finally {
            node.destroy();
            node.onExit().get(60, TimeUnit.SECONDS);
        }
    }

    private Process start(String... arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of("-cp", System.getProperty("java.class.path"), Rondo.class.getName(), "server"));
        command.addAll(List.of(arguments));
        ProcessBuilder builder = SeparateJvm.java(command)
                .redirectOutput(folder.resolve("output").toFile());
        builder.environment().put("RONDO_REQUIREPASS", "of-default");
        return builder.start();
    }
}
