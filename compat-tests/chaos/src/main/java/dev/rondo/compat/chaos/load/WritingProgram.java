package dev.rondo.compat.chaos.load;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client in another language. The program gets the nodes as an argument, {@code HOST:PORT,...}, and writes until its
 * standard input ends. It reads two commands:
 *
 * <ul>
 *   <li>"forget" has no answer.
 *   <li>"pause" is answered with the longest pause and the present pause in milliseconds, and the number of errors, as
 *       in {@link WritingClient.Pause}.
 * </ul>
 */
public final class WritingProgram implements WritingClient {
    private final String name;
    private final List<String> command;
    private @Nullable Process process; // null before the start

    /** Prepares a program. The nodes become the last argument of its command line. */
    public WritingProgram(String name, List<String> command, String nodes) {
        this.name = name;
        this.command = new ArrayList<>(command);
        this.command.add(nodes);
    }

    @Override
    public String name() {
        return name;
    }

    @Override
    public void start() {
        try {
            process = new ChildProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();

        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void forget() {
        say("forget");
    }

    @Override
    public Pause pause() {
        say("pause");
        try {
            String line = requireNonNull(process).inputReader().readLine();
            if (line == null) {
                throw new IllegalStateException(name + " has ended");
            }
            String[] words = line.split(" ");
            return new Pause(Double.parseDouble(words[0]), Double.parseDouble(words[1]), Integer.parseInt(words[2]));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void say(String word) {
        try {
            Writer input = requireNonNull(process).outputWriter();
            input.write(word + "\n");
            input.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        if (process != null) {
            process.destroyForcibly();
        }
    }
}
