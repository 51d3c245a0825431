package dev.rondo.server.cli.admin;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads the replies of nodes. */
final class Replies {
    private static final int SHORT_ID = 8;

    private Replies() {}

    static String shortId(@Nullable String id) {
        return String.valueOf(id)
                .substring(0, Math.min(SHORT_ID, String.valueOf(id).length()));
    }

    static String joined(List<Object> addresses) {
        return addresses.stream().map(String::valueOf).collect(Collectors.joining(", "));
    }

    @SuppressWarnings("unchecked") // RespClient returns arrays as lists
    static List<Object> list(@Nullable Object reply) throws IOException {
        if (reply instanceof List<?>) {
            return (List<Object>) reply;
        }
        throw new IOException("the node's reply is not understood: " + reply);
    }

    /** The value after a name in a list of names and values. */
    static Object field(List<Object> map, String name) {
        return map.get(map.indexOf(name) + 1);
    }

    static List<Map<String, String>> maps(@Nullable Object reply) throws IOException {
        List<Map<String, String>> maps = new ArrayList<>();
        for (Object each : list(reply)) {
            List<Object> words = list(each);
            Map<String, String> map = new HashMap<>();
            for (int i = 0; i + 1 < words.size(); i += 2) {
                map.put(String.valueOf(words.get(i)), String.valueOf(words.get(i + 1)));
            }
            maps.add(map);
        }
        return maps;
    }
}
