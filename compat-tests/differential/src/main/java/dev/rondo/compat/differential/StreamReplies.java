package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Compares replies about streams. Times may differ slightly, and Rondo's streams have no radix tree. Redis before 7.2
 * has no consumers that received nothing, and does not know when a consumer last received something.
 */
final class StreamReplies {
    private static final Set<String> TIMES = Set.of("idle", "inactive", "seen-time", "active-time");
    /** Fields that Valkey and Redis 7 lack, or count in another way. */
    private static final Set<String> OF_REDIS_8 = Set.of(
            "entries-read",
            "lag",
            "nacked-count",
            "idmp-duration",
            "idmp-maxsize",
            "pids-tracked",
            "iids-tracked",
            "iids-added",
            "iids-duplicates");

    private static final Set<String> SINCE_7_2 = Set.of("inactive", "active-time");
    /** The format of Redis 7.0 has no active times, DUMP leaves out empty nodes, and duplicates are not replicated. */
    private static final Set<String> NOT_COPIED = Set.of("active-time", "radix-tree-keys", "iids-duplicates");
    /** Times are rounded to this. It is much longer than a run. */
    private static final double COARSE_MS = 100_000;
    /** Greater values are times of day, not durations. */
    private static final long MIN_TIME_OF_DAY_MS = 100_000_000_000L;

    private final boolean since72;
    private final Set<String> ignored = new HashSet<>(Set.of("radix-tree-nodes"));

    private StreamReplies(Model kind, boolean isCopy) {
        since72 = kind != Model.OLDER_REDIS;
        if (!since72) {
            ignored.addAll(SINCE_7_2);
        }
        if (kind != Model.REDIS) {
            ignored.addAll(OF_REDIS_8);
        }
        if (isCopy) {
            ignored.addAll(NOT_COPIED);
        }
    }

    /** Whether the replies are equal except for slightly different times. */
    static boolean same(Reply model, Reply candidate) {
        return sameTo(Model.REDIS, model, candidate);
    }

    /** Like {@link #same}, but also ignores what this kind of server does not know. */
    static boolean sameTo(Model kind, Reply model, Reply candidate) {
        return new StreamReplies(kind, false).match(model, candidate);
    }

    /** Like {@link #sameTo}, for a stream that has come from a file, a DUMP or a primary. */
    static boolean sameCopy(Model kind, Reply model, Reply candidate) {
        return new StreamReplies(kind, true).match(model, candidate);
    }

    private boolean match(Reply model, Reply candidate) {
        return normal(model).equals(normal(candidate));
    }

    private String normal(Reply reply) {
        if (reply.items() == null) {
            return reply.toString();
        }
        List<Reply> items = reply.asList();
        List<String> parts = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            String field = isFieldAt(items, i) ? items.get(i).asText() : "";
            if (ignored.contains(field) || !since72 && isCountOfConsumers(items, i)) {
                i++;
            } else if (TIMES.contains(field)) {
                parts.add(field + coarse(items.get(++i)));
            } else if (isTimeOfPending(items, i)) {
                parts.add(coarse(items.get(i)));
            } else if (since72 || !isIdleConsumer(items.get(i))) {
                parts.add(normal(items.get(i)));
            }
        }
        return (since72 ? reply.type().toString() : "") + parts;
    }

    private static boolean isFieldAt(List<Reply> items, int index) {
        return index % 2 == 0
                && index + 1 < items.size()
                && items.get(index).type() == Reply.Type.BULK
                && !items.get(index).isNil();
    }

    /** Whether this is the number of consumers in XINFO GROUPS. XINFO STREAM FULL has a list in the same field. */
    private static boolean isCountOfConsumers(List<Reply> items, int index) {
        return isFieldAt(items, index)
                && items.get(index).asText().equals("consumers")
                && items.get(index + 1).type() == Reply.Type.INTEGER;
    }

    /**
     * Whether this is the time of a pending entry. Such an entry consists of an id, a consumer (which some replies
     * omit), the time of the delivery or the time since then, and the number of deliveries.
     */
    private static boolean isTimeOfPending(List<Reply> items, int index) {
        return (items.size() == 3 || items.size() == 4)
                && index == items.size() - 2
                && items.get(0).type() == Reply.Type.BULK
                && items.get(index).type() == Reply.Type.INTEGER
                && items.get(index + 1).type() == Reply.Type.INTEGER;
    }

    private static boolean isIdleConsumer(Reply reply) {
        return reply.items() != null
                && (has(reply, "idle", null) || has(reply, "seen-time", null))
                && (has(reply, "pending", Reply.integer(0)) || has(reply, "pel-count", Reply.integer(0)));
    }

    /** Whether a map has this field, and this value if one is given. */
    private static boolean has(Reply map, String field, @Nullable Reply value) {
        List<Reply> items = map.asList();
        for (int i = 0; i + 1 < items.size(); i += 2) {
            if (isFieldAt(items, i)
                    && items.get(i).asText().equals(field)
                    && (value == null || items.get(i + 1).equals(value))) {
                return true;
            }
        }
        return false;
    }

    private static String coarse(Reply time) {
        if (time.type() != Reply.Type.INTEGER || time.asLong() < 0) {
            return time.toString();
        }
        return time.asLong() > MIN_TIME_OF_DAY_MS ? "day" : Long.toString(Math.round(time.asLong() / COARSE_MS));
    }
}
