package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.function.IntFunction;

/** Writes the keys that a measurement needs. */
final class Pipelines {
    private Pipelines() {}

    /**
     * Sends commands that create one key each to an empty server.
     *
     * @param depth how many commands are sent before their replies are read
     * @param command returns the command with a number, from 0 on
     * @throws IllegalStateException if the server has another number of keys afterwards
     */
    static void fill(ServerProcess server, int keys, int depth, IntFunction<List<String>> command) {
        try (RespConnection connection = server.connect()) {
            for (int first = 0; first < keys; first += depth) {
                int end = Math.min(keys, first + depth);
                for (int number = first; number < end; number++) {
                    connection.queue(command.apply(number));
                }
                connection.flush();
                for (int number = first; number < end; number++) {
                    connection.read();
                }
            }
        }
        requireKeys(keys, List.of(server));
    }

    /** Throws {@link IllegalStateException} unless the servers together serve this number of keys. */
    static void requireKeys(int keys, List<ServerProcess> servers) {
        long stored =
                servers.stream().mapToLong(each -> each.ask("DBSIZE").asLong()).sum();
        if (stored != keys) {
            throw new IllegalStateException(servers + " have " + stored + " of " + keys + " keys");
        }
    }

    /** A text of this length that begins with {@code start}, and ends with the number. */
    static String padded(String start, int number, int length) {
        String digits = Integer.toString(number);
        return start + "0".repeat(length - start.length() - digits.length()) + digits;
    }
}
