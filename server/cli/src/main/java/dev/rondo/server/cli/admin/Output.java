package dev.rondo.server.cli.admin;

import dev.rondo.server.resp.OneLine;
import java.io.PrintStream;

/** Prints whole lines. What nodes report, such as a zone, can neither add a line nor control the terminal. */
final class Output {
    private final PrintStream stream;

    Output(PrintStream stream) {
        this.stream = stream;
    }

    void println(String line) {
        stream.println(OneLine.escaped(line));
    }
}
