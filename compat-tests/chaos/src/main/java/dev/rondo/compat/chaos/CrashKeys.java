package dev.rondo.compat.chaos;

import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/** The keys of one {@link CrashClient}. Invents its writes, and knows the values after them. Used by one thread. */
final class CrashKeys {
    /** A counter of the transactions of all clients, in its own database. */
    static final String ORDER = "order";

    static final int ORDER_DATABASE = 9;

    private static final int SAME_KIND = 3;
    private static final int LARGE_BYTES = 100_000;
    private static final int MAX_SHOWN = 1000;

    private final String prefix;
    private final int database;
    private final SplittableRandom random;
    private final Map<String, String> values = new HashMap<>();
    private long number;

    CrashKeys(String prefix, int database, SplittableRandom random) {
        this.prefix = prefix;
        this.database = database;
        this.random = random;
    }

    int database() {
        return database;
    }

    /** The values after all writes. Keys that do not exist are missing. */
    Map<String, String> values() {
        return new HashMap<>(values);
    }

    /** Goes on with the values that a crash has left. */
    void reset(Map<String, String> found) {
        values.clear();
        values.putAll(found);
    }

    /** Invents the next write, which is taken for done. */
    CrashWrite next() {
        CrashWrite write = invent(Long.toString(++number));
        write.applyTo(values);
        return write;
    }

    private CrashWrite invent(String next) {
        int choice = random.nextInt(100);
        if (choice < 30) {
            return set(one("number"), next);
        } else if (choice < 50) {
            String key = prefix + "count";
            String sum = Long.toString(Long.parseLong(values.getOrDefault(key, "0")) + 1);
            return write(List.of("INCR", key), sum, sum);
        } else if (choice < 65) {
            return push(prefix + "list", next);
        } else if (choice < 85) {
            return transaction(next);
        } else if (choice < 97) {
            String key = one(random.nextBoolean() ? "number" : "large");
            return values.containsKey(key) ? write(List.of("DEL", key), CrashWrite.ABSENT, "1") : set(key, next);
        }
        return set(
                one("large"), (next + ".").repeat(LARGE_BYTES / next.length()).substring(0, LARGE_BYTES));
    }

    private String one(String kind) {
        return prefix + kind + random.nextInt(SAME_KIND);
    }

    private static CrashWrite set(String key, String value) {
        return write(List.of("SET", key, value), shown(value), "OK");
    }

    private static CrashWrite write(List<String> command, String value, String reply) {
        return new CrashWrite(List.of(command), Map.of(command.get(1), value), reply);
    }

    private CrashWrite push(String key, String item) {
        String items = values.get(key);
        if (items == null) {
            return write(List.of("RPUSH", key, item), item, "1");
        }
        if (items.length() > MAX_SHOWN / 2) {
            return write(List.of("DEL", key), CrashWrite.ABSENT, "1");
        }
        String length = Integer.toString(items.split(",").length + 1);
        return write(List.of("RPUSH", key, item), items + "," + item, length);
    }

    private CrashWrite transaction(String value) {
        String left = prefix + "left";
        String right = prefix + "right";
        List<List<String>> commands = List.of(
                List.of("MULTI"),
                List.of("SET", left, value),
                List.of("SELECT", Integer.toString(ORDER_DATABASE)),
                List.of("INCR", ORDER),
                List.of("SELECT", Integer.toString(database)),
                List.of("SET", right, value),
                List.of("EXEC"));
        return new CrashWrite(commands, Map.of(left, value, right, value), "");
    }

    /** Returns the order that the reply to EXEC shows. */
    static long order(Reply exec) {
        return exec.asList().get(2).asLong();
    }

    /** Reads the values of all keys that exist. */
    Map<String, String> read(RespConnection connection) {
        connection.command("SELECT", Integer.toString(database));
        Map<String, String> found = new LinkedHashMap<>();
        List<String> strings = new ArrayList<>(List.of(prefix + "count", prefix + "left", prefix + "right"));
        for (int i = 0; i < SAME_KIND; i++) {
            strings.add(prefix + "number" + i);
            strings.add(prefix + "large" + i);
        }
        for (String key : strings) {
            Reply reply = connection.command("GET", key);
            if (!reply.isNil()) {
                found.put(key, shown(reply.asText()));
            }
        }
        List<String> items =
                connection.command("LRANGE", prefix + "list", "0", "-1").asTexts();
        if (!items.isEmpty()) {
            found.put(prefix + "list", String.join(",", items));
        }
        return found;
    }

    private static String shown(String value) {
        return value.length() <= MAX_SHOWN
                ? value
                : value.substring(0, 20) + "... (" + value.length() + " bytes, hash " + value.hashCode() + ")";
    }
}
