package dev.rondo.server;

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
        List<String> arguments = new ArrayList<>(List.of("-XX:TieredStopAtLevel=1"));
        arguments.addAll(List.of(jvmOptions));
        arguments.addAll(List.of("-cp", classPath, program.getName()));
        Process process = java(arguments).redirectOutput(output.toFile()).start();
        Thread onExit = new Thread(process::destroyForcibly);
        try {
            Runtime.getRuntime().addShutdownHook(onExit);
            assertTrue(process.waitFor(2, TimeUnit.MINUTES), "it ends, after " + Files.readString(output));
            assertEquals(exitCode, process.exitValue(), Files.readString(output));
            return Files.readString(output);
        } finally {
            process.destroyForcibly();
            Runtime.getRuntime().removeShutdownHook(onExit);
        }
    }

    /** Prepares a JVM like this one. Its environment is empty, so that no variable of the machine gives it options. */
    public static ProcessBuilder java(List<String> arguments) {
        ProcessBuilder builder = new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString());
        builder.command().addAll(arguments);
        builder.environment().clear();
        builder.environment().put("LC_ALL", "C.UTF-8"); // for the names of files
        return builder.redirectErrorStream(true);
    }
}
