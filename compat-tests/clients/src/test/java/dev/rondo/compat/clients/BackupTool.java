package dev.rondo.compat.clients;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.cli.transfer.BackupCommand;
import dev.rondo.server.cli.transfer.Export;
import dev.rondo.server.cli.transfer.Restore;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs {@code rondo backup}, {@code restore} and {@code export} in this JVM, which saves the time of a start. */
record BackupTool(int exitCode, String output) {
    static BackupTool run(String subcommand, Object... arguments) throws InterruptedException {
        String[] words = Stream.of(arguments).map(Object::toString).toArray(String[]::new);
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, StandardCharsets.UTF_8);
        int exitCode = switch (subcommand) {
            case "backup" -> BackupCommand.run(new CommandLine(BackupCommand.spec()).parseArgs(words), out, out);
            case "restore" -> Restore.run(new CommandLine(Restore.spec()).parseArgs(words), out, out);
            case "export" -> Export.run(new CommandLine(Export.spec()).parseArgs(words), out, out);
            default -> throw new IllegalArgumentException(subcommand);
        };
        return new BackupTool(exitCode, said.toString(StandardCharsets.UTF_8));
    }

    void succeeds() {
        assertEquals(0, exitCode, output);
    }

    void failsWith(String sentence) {
        assertEquals(1, exitCode, output);
        assertTrue(output.contains(sentence), output);
    }
}
