package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a program to its end. Stateless. */
public final class Program {
    private Program() {}

    /**
     * Returns all that a program prints.
     *
     * @throws IllegalStateException if it fails (the message contains its output) or exceeds the time limit
     */
    public static String output(List<String> command, int timeoutS) {
        try {
            Path file = Files.createTempFile("rondo-program", ".out");
            try {
                return output(command, timeoutS, file);
            } finally {
                Files.delete(file);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("cannot run " + command.get(0), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
    }

    private static String output(List<String> command, int timeoutS, Path file)
            throws IOException, InterruptedException {
        Process process = new ChildProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(file.toFile())
                .start();
        try {
            if (!process.waitFor(timeoutS, TimeUnit.SECONDS)) {
                throw new IllegalStateException(command + " took longer than " + timeoutS + " s");
            }
        } finally {
            process.destroyForcibly();
        }
        String output = Files.readString(file, StandardCharsets.UTF_8);
        if (process.exitValue() != 0) {
            throw new IllegalStateException(command.get(0) + " gave up: " + output.strip());
        }
        return output;
    }
}
