package dev.rondo.server.cli.transfer;

import java.io.PrintStream;
import java.util.Map;
import java.util.TreeMap;

/** Counts what an import or export has to tell the user, by kind. For one thread. */
final class Tally {
    private final String heading;
    private final Map<String, Long> counts = new TreeMap<>();

    Tally(String heading) {
        this.heading = heading;
    }

    void count(String kind) {
        counts.merge(kind, 1L, Long::sum);
    }

    void print(PrintStream out) {
        counts.forEach((kind, count) -> out.println(heading + ": " + kind + " (" + count + ")"));
    }
}
