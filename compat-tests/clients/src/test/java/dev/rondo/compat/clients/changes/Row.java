package dev.rondo.compat.clients.changes;

import dev.rondo.compat.testkit.RepositoryRoot;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * A row of the table in the manual's page on clients.
 *
 * @param cells for each {@link Change}, the worst outcome with Rondo and with Valkey, such as "ok / errors"
 */
record Row(String client, String action, Timing timing, List<String> cells) {
    private static final String HEADER = "| client | does | when |";

    /** When the client connects, and when it is used. */
    enum Timing {
        /** It connects before the change, and is used all the time. */
        ALWAYS,
        /** It connects before the change, and is used afterwards. */
        AFTER,
        /** It connects while the node is away or has not joined yet, and is used afterwards. */
        LATE
    }

    static List<Row> ofManual() throws IOException {
        return Files.readAllLines(RepositoryRoot.find().resolve("server/docs/start/clients.md")).stream()
                .dropWhile(line -> !line.startsWith(HEADER))
                .skip(2)
                .takeWhile(line -> line.startsWith("|"))
                .map(Row::parse)
                .toList();
    }

    private static Row parse(String line) {
        List<String> cells = Arrays.stream(line.split("\\|")).map(String::strip).toList();
        Timing timing = Timing.valueOf(cells.get(3).toUpperCase(Locale.ROOT));
        return new Row(cells.get(1), cells.get(2), timing, cells.subList(4, cells.size()));
    }

    /** Whether the use only waits for messages. It sees no keys, so its outcome is never "incomplete". */
    boolean onlyListens() {
        return timing == Timing.AFTER;
    }

    Outcome withRondo(Change change) {
        return Outcome.named(cells.get(change.ordinal()).split("/", -1)[0]);
    }

    Outcome withValkey(Change change) {
        return Outcome.named(cells.get(change.ordinal()).split("/", -1)[1]);
    }

    @Override
    public String toString() {
        return client + " | " + action + " | " + timing;
    }
}
