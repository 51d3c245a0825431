package dev.rondo.server;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.cli.Rondo;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The program in a JVM without a locale. Scripts start it, so that this JVM's locale plays no part. */
@Tag("slow")
class WithoutLocaleTest {
    // Both have one char for each byte.
    private static final String RUSSIAN = Ascii.string("\u043f\u0430\u0440\u043e\u043b\u044c".getBytes(UTF_8));
    private static final String LATIN = "p\u00e4ss+%41";

    @TempDir
    private Path folder;

    /** Runs a line of the shell, in which "$@" is the program. Returns the output. */
    private String run(int exitCode, String line) throws IOException, InterruptedException {
        Path script = Files.writeString(folder.resolve("script"), line, ISO_8859_1);
        Path output = folder.resolve("output");
        ProcessBuilder builder = SeparateJvm.java(List.of(
                "-XX:TieredStopAtLevel=1", "-cp", System.getProperty("java.class.path"), Rondo.class.getName()));
        builder.command().addAll(0, List.of("/bin/sh", script.toString()));
        builder.environment().clear();
        Process process = builder.directory(folder.toFile())
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(90, TimeUnit.SECONDS));
        } finally {
            process.destroyForcibly();
        }
        String text = Files.readString(output, ISO_8859_1);
        assertEquals(exitCode, process.exitValue(), text);
        return text;
    }

    @Test
    void argumentsAndVariablesKeepTheirBytes() throws Exception {
        int port = PlainNode.freePort();
        run(
                0,
                "exec \"$@\" server --daemonize yes --pidfile pid"
                        + " --cluster-enabled no --save '' --port " + port + " --requirepass " + RUSSIAN
                        + " --masterauth " + LATIN + " --user " + RUSSIAN + " on '>" + RUSSIAN + "' '~*' +@all");
        ProcessHandle node = ProcessHandle.of(
                        Long.parseLong(Files.readString(folder.resolve("pid")).strip()))
                .orElseThrow();
        Runtime.getRuntime().addShutdownHook(new Thread(node::destroyForcibly)); // Ctrl-C may not reach it
        try (WireClient client = new WireClient(port)) {
            assertInstanceOf(
                    WireClient.Err.class,
                    client.call("AUTH", Ascii.string("\ufffd".repeat(12).getBytes(UTF_8))));
            assertEquals("OK", client.call("AUTH", RUSSIAN));
            assertEquals(List.of("masterauth", LATIN), client.call("CONFIG", "GET", "masterauth"));
            run(
                    0,
                    "REDISCLI_AUTH=" + RUSSIAN + " exec \"$@\" export dump.rdb --from 127.0.0.1:" + port + " --user "
                            + RUSSIAN);
        } finally {
            node.destroy();
            node.onExit().get(60, TimeUnit.SECONDS);
        }
    }

    @Test
    void aPathThatTheJvmWouldChangeIsRefused() throws Exception {
        String refusal = run(1, "exec \"$@\" server --dir " + RUSSIAN);
        assertTrue(refusal.contains("--dir: a path beyond ASCII needs a locale with UTF-8"), refusal);
        String output = run(
                1, "name=" + RUSSIAN + "; mkdir $name; (cd $name; \"$@\" --version); code=$?; rmdir $name; exit $code");
        assertTrue(output.contains("the name of the working directory can't be read exactly"), output);
    }
}
