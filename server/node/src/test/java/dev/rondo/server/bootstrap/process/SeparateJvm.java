package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program of a test in a JVM of its own. */
public final class SeparateJvm {
    private SeparateJvm() {}

    /** Fails unless the program ends with exit code 0 within two minutes. Its output goes to a file in the folder. */
    public static void assertSucceeds(Class<?> program, String classPath, Path folder, String... jvmOptions)
            throws IOException, InterruptedException {
        outputOf(program, 0, classPath, folder, jvmOptions);
    }

    /** Like {@link #assertSucceeds}, for any exit code. Returns the output. */
    public static String outputOf(Class<?> program, int exitCode, String classPath, Path folder, String... jvmOptions)
            throws IOException, InterruptedException {
        Path output = folder.resolve("output");
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.addAll(List.of("-XX:TieredStopAtLevel=1", "-Djava.net.preferIPv4Stack=true"));
        command.addAll(List.of(jvmOptions));
        command.addAll(List.of("-cp", classPath, program.getName()));
        Process process = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), "it ends, after " + Files.readString(output));
            assertEquals(exitCode, process.exitValue(), Files.readString(output));
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
        }
    }
}
