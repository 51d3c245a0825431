package dev.rondo.compat.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * A program with a main method that runs as a user would run it: in its own JVM, with the class path of this JVM. It
 * never outlives {@link #close}. For one thread at a time.
 */
public final class JavaProgram implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final Class<?> program;
    private final Path output;
    private final Path errors;
    private final Process process;

    private JavaProgram(Class<?> program, Path output, Path errors, Process process) {
        this.program = program;
        this.output = output;
        this.errors = errors;
        this.process = process;
    }

    public static JavaProgram start(Class<?> program, String... arguments) {
        List<String> command = RondoNodes.commandLine(program, arguments);
        try {
            Path output = Files.createTempFile("program-", ".out");
            Path errors = Files.createTempFile("program-", ".err");
            Process process = new ChildProcessBuilder(command)
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile())
                    .start();
            return new JavaProgram(program, output, errors, process);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Runs a program to its end and returns the lines it printed. */
    public static List<String> run(Class<?> program, String... arguments) {
        try (JavaProgram running = start(program, arguments)) {
            return running.awaitEnd();
        }
    }

    /** Waits until the program has printed a line with this prefix. */
    public void awaitLine(String start) {
        await("a line \"" + start + "\"", () -> lines(output).stream().anyMatch(line -> line.startsWith(start)));
    }

    /** Waits for an effect of the program. If the program ends first or takes too long, fails with its output. */
    public void await(String effect, BooleanSupplier isThere) {
        try {
            Awaitility.await()
                    .atMost(TIMEOUT)
                    .pollInterval(Duration.ofMillis(20))
                    .until(() -> !process.isAlive() || isThere.getAsBoolean());
        } catch (ConditionTimeoutException e) {
            throw failure("still runs after " + TIMEOUT.toSeconds() + " s without " + effect);
        }
        if (!process.isAlive() && !isThere.getAsBoolean()) {
            throw failure("ended with exit code " + process.exitValue() + " without " + effect);
        }
    }

    /** Asks the program to end, as Ctrl-C does. */
    public void interrupt() {
        process.destroy();
    }

    /**
     * Waits until the program has ended by itself, and returns the lines it printed. Fails if the exit code is not 0.
     */
    public List<String> awaitEnd() {
        try {
            if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
                throw failure("does not end");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted", e);
        }
        if (process.exitValue() != 0) {
            throw failure("ended with exit code " + process.exitValue());
        }
        return lines(output);
    }

    private IllegalStateException failure(String what) {
        return new IllegalStateException(program.getSimpleName() + " " + what + "\n" + String.join("\n", lines(output))
                + "\n" + String.join("\n", lines(errors)));
    }

    private static List<String> lines(Path file) {
        try {
            return Files.readAllLines(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        process.destroyForcibly();
        try {
            Files.deleteIfExists(output);
            Files.deleteIfExists(errors);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
