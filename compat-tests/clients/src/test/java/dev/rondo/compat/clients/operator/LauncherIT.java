package dev.rondo.compat.clients.operator;

import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The launcher script says what it can do and what is missing, in sentences. */
class LauncherIT {
    @TempDir
    private Path folder;

    /** How a run of the launcher ended and what it printed. */
    private record Result(int exitCode, String output) {}

    @Test
    void withoutArgumentsItExplainsItself() throws Exception {
        Result result = rondo(Map.of());

        assertEquals(0, result.exitCode());
        for (String command : List.of("demo", "server", "build", "test", "bench", "fuzz")) {
            assertTrue(result.output().contains("\n  " + command), result.output());
        }
    }

    @Test
    void aWrongJavaHomeIsNamed() throws Exception {
        Result result = rondo(Map.of("JAVA_HOME", folder.toString()), "server");

        assertEquals(1, result.exitCode());
        assertEquals(
                "rondo: JAVA_HOME is " + folder + ", but there is no bin/java in it.",
                result.output().strip());
    }

    @Test
    void anAuditThatFailsStopsTheBuild() throws Exception {
        String missing = folder.resolve("all.zip").toString();
        for (String command : List.of("build", "dist", "test")) {
            // Without a JVM, a launcher that went on would end with code 1.
            Result result = rondo(Map.of("RONDO_OSV_DATABASE", missing, "JAVA_HOME", folder.toString()), command);

            assertEquals(2, result.exitCode(), result.output());
        }
    }

    @Test
    void aNodeRunsWithoutShenandoahAndNativeLibrariesAndSaysSoOnce() throws Exception {
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Path real = Path.of(System.getProperty("java.home"), "bin", "java");
        Files.writeString(java, "#!/bin/sh\ncase $* in *Shenandoah*) exit 1 ;; esac\nexec " + real + " \"$@\"\n");
        assertTrue(java.toFile().setExecutable(true));
        List<String> program = List.of(
                "env",
                "JAVA_HOME=" + folder,
                "RONDO_JAVA_OPTS=-Dio.netty.transport.noNative=true",
                RepositoryRoot.find().resolve("rondo").toString(),
                "server");

        try (ServerProcess node = RondoNodes.plainOf(program)) {
            assertEquals("OK", node.ask("SET", "a", "1").asText());
            node.stop();
            for (String notice : List.of("lacks the collector Shenandoah", "native library is not available")) {
                assertEquals(
                        1,
                        node.output()
                                .lines()
                                .filter(line -> line.contains(notice))
                                .count(),
                        node.output());
            }
        }
    }

    @Test
    void anOldJavaIsRefused() throws Exception {
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Files.writeString(java, "#!/bin/sh\necho 'openjdk version \"21.0.2\" 2024-01-16' >&2\n");
        assertTrue(java.toFile().setExecutable(true));

        Result result = rondo(Map.of("JAVA_HOME", folder.toString()), "server");

        assertEquals(1, result.exitCode());
        assertEquals(
                "rondo: " + java + " is Java 21. Rondo needs a JDK, 25 or newer.",
                result.output().strip());
    }

    @Test
    void aMissingJavaIsNamedWithWhatToInstall() throws Exception {
        Path tools = Files.createDirectories(folder.resolve("path"));
        for (String tool : List.of("dirname", "readlink")) {
            Path script = Files.writeString(tools.resolve(tool), "#!/bin/sh\nexec /usr/bin/" + tool + " \"$@\"\n");
            assertTrue(script.toFile().setExecutable(true));
        }
        Result result = rondo(Map.of("JAVA_HOME", "", "PATH", tools.toString()), "server");

        assertEquals(1, result.exitCode());
        assertTrue(result.output().startsWith("rondo: Java is missing. Install a JDK"), result.output());
    }

    @Test
    void aSignalDuringTheFirstStartLeavesNoProcessAndNoFile() throws Exception {
        Path launcher = Files.copy(RepositoryRoot.find().resolve("rondo"), folder.resolve("rondo"), COPY_ATTRIBUTES);
        Files.createFile(folder.resolve("jvm.options"));
        Files.createFile(folder.resolve("rondo-server.jar"));
        Path java = Files.createDirectories(folder.resolve("bin")).resolve("java");
        Files.writeString(java, """
                #!/bin/sh
                echo 'openjdk version "25.0.1"'
                for flag; do case $flag in -XX:AOTCacheOutput=*) : >"${flag#*=}"; exec sleep 100 ;; esac; done
                """);
        assertTrue(java.toFile().setExecutable(true));
        ChildProcessBuilder builder = new ChildProcessBuilder(launcher.toString(), "server");
        builder.environment().put("JAVA_HOME", folder.toString());
        Process process = builder.start();
        await().until(() -> archiveFiles().contains("start.jsa." + process.pid()));
        ProcessHandle recording = process.children().findFirst().orElseThrow();

        process.destroy();

        assertEquals(143, process.waitFor());
        await().until(() -> recording.info().command().isEmpty()); // also if nobody reaps it
        assertEquals(List.of(), archiveFiles());
    }

    /** The names lack the checksum. */
    private List<String> archiveFiles() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.map(file -> file.getFileName().toString().replaceFirst("-\\d+", ""))
                    .filter(name -> name.startsWith("start.jsa"))
                    .toList();
        }
    }

    @Test
    void everythingElseGoesToRondo() throws Exception {
        Result result = rondo(Map.of(), "server", "--help");

        assertEquals(0, result.exitCode(), result.output());
        assertTrue(result.output().contains("--cluster-enabled"), result.output());
    }

    @Test
    void aMaxmemoryThatDoesNotFitIsRefusedWithTheFigureThatWould() throws Exception {
        Result result = rondo(Map.of("RONDO_JAVA_OPTS", "-Xmx800m"), "server", "--maxmemory", "1152mb");
        assertEquals(1, result.exitCode());
        assertTrue(result.output().contains("room for 512mb; for 1152mb, start it with 2048 MB"), result.output());
    }

    private Result rondo(Map<String, String> environment, String... arguments) throws Exception {
        Path output = folder.resolve("output");
        List<String> command =
                new ArrayList<>(List.of(RepositoryRoot.find().resolve("rondo").toString()));
        command.addAll(List.of(arguments));
        ChildProcessBuilder builder = new ChildProcessBuilder(command)
                .directory(folder.toFile()) // outside the repository
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().putAll(environment);
        Process process = builder.start();
        if (!process.waitFor(120, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IOException(command + " does not end: " + Files.readString(output));
        }
        return new Result(process.exitValue(), Files.readString(output, StandardCharsets.UTF_8));
    }
}
