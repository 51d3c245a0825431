package dev.rondo.server.command;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Footprint;
import dev.rondo.server.keyspace.Key;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the work of commands that read the whole value of each key that they name. Otherwise a short request could
 * read one large value a million times. Repeated keys can't be dropped, because they count in sums and in XOR.
 */
public final class RepeatedKeys {
    /** A request may name a key of any size this many times. */
    private static final int FREE_TIMES = 8;

    /** Maximum size of the values of all further repetitions together. */
    private static final long MAX_BYTES = 256L << 20;

    private RepeatedKeys() {}

    /** Refuses the request if its keys {@code arguments[from..to)} repeat too much. A replay is never refused. */
    public static void check(Call call, int from, int to) {
        if (to - from <= FREE_TIMES || call.mustObey()) {
            return;
        }
        Map<Key, Integer> times = new HashMap<>();
        long repeatedBytes = 0;
        for (int i = from; i < to; i++) {
            byte[] key = call.argument(i);
            Entry repeated = times.merge(new Key(key), 1, Integer::sum) > FREE_TIMES
                    ? call.keys().peek(key)
                    : null;
            repeatedBytes += repeated == null ? 0 : Footprint.of(repeated);
            if (repeatedBytes > MAX_BYTES) {
                throw new CommandException("ERR too much work: the request names the same keys too often");
            }
        }
    }
}
