package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Escaped;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.WholeValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.regex.Pattern;

/**
 * Compares all data of two servers:
 *
 * <ul>
 *   <li>the keys, by KEYS, SCAN and DBSIZE
 *   <li>the type, encoding, expiry and value of each key
 *   <li>whether the DUMP of each server gives the same value when it is restored on the other
 * </ul>
 */
final class KeyspaceComparison {
    private static final ReplyRule CLOSE_IN_TIME = ReplyRule.within(2000);

    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):");

    private static final long REMOVAL_NS = 5_000_000_000L;
    private static final long LOOK_NS = 5_000_000;
    private static final Reply OK = Reply.status("OK");
    private static final Reply NOT_IN_CLUSTER = Reply.error("ERR SELECT is not allowed in cluster mode");

    /** Where the candidate has its keys from. */
    private enum Origin {
        COMMANDS,
        EFFECTS,
        FILE
    }

    private final Side model;
    private final Side candidate;
    private final Origin origin;

    KeyspaceComparison(Side model, Side candidate) {
        this(model, candidate, Origin.COMMANDS);
    }

    private KeyspaceComparison(Side model, Side candidate, Origin origin) {
        this.model = model;
        this.candidate = candidate;
        this.origin = origin;
    }

    /** For a candidate that received all data as a replica, from the effects of a primary. */
    static KeyspaceComparison ofCopy(Side model, Side candidate) {
        return new KeyspaceComparison(model, candidate, Origin.EFFECTS);
    }

    /** For a candidate that has loaded the files of another server. It may choose other encodings. */
    static KeyspaceComparison ofFile(Side model, Side candidate) {
        return new KeyspaceComparison(model, candidate, Origin.FILE);
    }

    /** Returns the first difference, if any. Leaves scratch keys behind, so nothing can be compared afterwards. */
    Optional<Mismatch> run(int steps) {
        return inEachDatabase(steps, keys -> firstValue(steps, keys).or(() -> firstDump(steps, List.copyOf(keys))));
    }

    /** Like {@link #run}, but without DUMP, and so without scratch keys. */
    Optional<Mismatch> values(int steps) {
        return inEachDatabase(steps, keys -> firstValue(steps, keys));
    }

    /** @param comparison compares the selected database; its argument is the model's keys in it */
    private Optional<Mismatch> inEachDatabase(int steps, Function<Set<String>, Optional<Mismatch>> comparison) {
        for (String database : databases()) {
            Reply selected = model.inspect("SELECT", database);
            if (selected.equals(NOT_IN_CLUSTER)) {
                continue;
            }
            Optional<Mismatch> mismatch = differenceIn(
                            steps, "SELECT " + database, selected, candidate.inspect("SELECT", database))
                    .or(() -> selected.isError() ? Optional.empty() : comparison.apply(keysOf(model)));
            if (mismatch.isPresent()) {
                return mismatch;
            }
        }
        return Optional.empty();
    }

    /** The databases that most random commands use, and all others that have keys on either side. */
    private Set<String> databases() {
        Set<String> databases = new TreeSet<>(List.of("0", "1"));
        for (Side side : List.of(model, candidate)) {
            DATABASE.matcher(side.inspect("INFO", "keyspace").asText())
                    .results()
                    .forEach(line -> databases.add(line.group(1)));
        }
        return databases;
    }

    private Optional<Mismatch> firstValue(int steps, Set<String> keys) {
        return differenceIn(steps, "KEYS", keys.toString(), keysOf(candidate).toString())
                .or(() -> differenceIn(steps, "SCAN of all keys", keys, scan(candidate)))
                .or(() -> compareSizes(steps))
                .or(() -> firstAspect(steps, List.copyOf(keys)));
    }

    private static Set<String> keysOf(Side side) {
        return new TreeSet<>(side.inspect("KEYS", "*").asTexts());
    }

    /** Iterates over all keys in small steps, as a client would. */
    private static Set<String> scan(Side side) {
        Set<String> found = new TreeSet<>();
        String cursor = "0";
        do {
            List<Reply> page = side.inspect("SCAN", cursor, "COUNT", found.isEmpty() ? "3" : "500")
                    .asList();
            cursor = page.get(0).asText();
            found.addAll(page.get(1).asTexts());
        } while (!cursor.equals("0"));
        return found;
    }

    /** Waits a while for equal sizes. DBSIZE counts expired keys until the server removes them by itself. */
    private Optional<Mismatch> compareSizes(int steps) {
        long deadlineNs = System.nanoTime() + REMOVAL_NS;
        while (true) {
            Optional<Mismatch> mismatch =
                    differenceIn(steps, "DBSIZE", model.inspect("DBSIZE"), candidate.inspect("DBSIZE"));
            if (mismatch.isEmpty() || System.nanoTime() > deadlineNs) {
                return mismatch;
            }
            LockSupport.parkNanos(LOOK_NS);
        }
    }

    /** A question to both servers about a key, and the rule for comparing the answers. */
    private record Aspect(List<String> question, ReplyRule rule) {}

    /** Compares only these keys of the model, in the selected database. */
    Optional<Mismatch> firstAspect(int steps, List<String> keys) {
        List<Aspect> aspects = new ArrayList<>();
        List<String> types = typesOf(keys, model);
        for (int i = 0; i < keys.size(); i++) {
            String key = keys.get(i);
            String type = types.get(i);
            aspects.add(new Aspect(List.of("TYPE", key), ReplyRule.EXACT));
            aspects.add(new Aspect(List.of("OBJECT", "ENCODING", key), encodingRule(type, key)));
            aspects.add(readerOf(type, key));
            aspects.add(new Aspect(List.of("PTTL", key), CLOSE_IN_TIME));
        }
        List<List<String>> questions = aspects.stream().map(Aspect::question).toList();
        List<Reply> expected = model.inspect(questions);
        List<Reply> actual = candidate.inspect(questions);
        for (int i = 0; i < questions.size(); i++) {
            ReplyRule rule = aspects.get(i).rule();
            if (!rule.same(expected.get(i), actual.get(i))) {
                String question = new Command(questions.get(i), rule).toString();
                return Optional.of(mismatch(steps, question, expected.get(i), actual.get(i)));
            }
        }
        return Optional.empty();
    }

    private static List<String> typesOf(List<String> keys, Side side) {
        return side.inspect(keys.stream().map(key -> List.of("TYPE", key)).toList()).stream()
                .map(Reply::asText)
                .toList();
    }

    /**
     * Returns the rule for comparing encodings. These may differ:
     *
     * <ul>
     *   <li>Small lists, and small sets that contain more than integers, are compact since Redis 7.2. The installed
     *       server may be older.
     *   <li>In redis-server, a small sorted set is no longer compact after SORT has read it.
     *   <li>On a replica, as in Redis, a whole number from INCRBYFLOAT is an integer, because the replica receives SET.
     *   <li>On a replica, a short string that was copied as a whole is not "raw", however it was created.
     * </ul>
     */
    private ReplyRule encodingRule(String type, String key) {
        if (origin == Origin.FILE) {
            return (expected, actual) -> true;
        }
        return switch (type) {
            case "string" -> origin == Origin.EFFECTS ? KeyspaceComparison::sameOrShorter : ReplyRule.EXACT;
            case "zset" -> key.startsWith(SortFamily.ZSETS) ? or("skiplist", "listpack") : ReplyRule.EXACT;
            case "set" -> or("hashtable", "listpack");
            case "list" -> or("quicklist", "listpack");
            default -> ReplyRule.EXACT;
        };
    }

    /** Accepts equal encodings, and this pair of different ones. */
    private static ReplyRule or(String ofModel, String ofCandidate) {
        return (expected, actual) -> expected.equals(actual)
                || expected.equals(Reply.bulk(ofModel)) && actual.equals(Reply.bulk(ofCandidate));
    }

    private static boolean sameOrShorter(Reply expected, Reply actual) {
        return or("raw", "embstr").same(expected, actual) || actual.equals(Reply.bulk("int"));
    }

    /** Returns the command that reads a whole value, and the rule for comparing its replies. */
    private static Aspect readerOf(String type, String key) {
        ReplyRule rule =
                switch (type) {
                    case "hash" -> ReplyRule.UNORDERED_PAIRS;
                    case "set" -> ReplyRule.UNORDERED;
                    // Before 7.2, a large ZADD lost the sign of minus zero while the set was still compact.
                    case "zset" -> ReplyRule.CLOSE_BUT_FOR_MINUS_ZERO;
                    case "stream" -> StreamReplies::sameToOlderServers;
                    case "string" -> KeyspaceComparison::sameOrCut;
                    default -> ReplyRule.EXACT;
                };
        return new Aspect(WholeValue.reader(type, key), rule);
    }

    /**
     * Accepts equal strings, and two HyperLogLogs where Rondo's ends in half a run of registers. BITFIELD can make one.
     * When PFADD changes it, redis-server writes beyond the end of the string, and Rondo refuses.
     */
    private static boolean sameOrCut(Reply expected, Reply actual) {
        return expected.equals(actual)
                || expected.asText().startsWith("HYLL") && HyperLogLogFamily.isCut(actual.asText());
    }

    private Optional<Mismatch> firstDump(int steps, List<String> keys) {
        return restored(steps, keys, model, candidate, "DUMP of the model on the candidate")
                .or(() -> restored(steps, keys, candidate, model, "DUMP of the candidate on the model"));
    }

    private static Optional<Mismatch> restored(int steps, List<String> keys, Side from, Side to, String subject) {
        List<String> types = typesOf(keys, from);
        List<Aspect> readers = new ArrayList<>();
        List<List<String>> dumps = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            readers.add(readerOf(types.get(i), keys.get(i)));
            dumps.add(List.of("DUMP", keys.get(i)));
            dumps.add(readers.get(i).question());
        }
        List<Reply> dumped = from.inspect(dumps);
        List<List<String>> restores = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            String payload = DumpPayload.inCommonVersion(dumped.get(2 * i).asText());
            restores.add(List.of("RESTORE", keys.get(i), "0", payload, "REPLACE"));
            restores.add(readers.get(i).question());
        }
        List<Reply> restored = to.inspect(restores);
        for (int i = 0; i < keys.size(); i++) {
            Reply value = dumped.get(2 * i + 1);
            List<Reply> replies = restored.subList(2 * i, 2 * i + 2);
            if (!replies.get(0).equals(OK) || !sameWhenRestored(readers.get(i), value, replies.get(1))) {
                String key = Escaped.quoted(keys.get(i));
                return Optional.of(mismatch(steps, subject + ", key " + key, List.of(OK, value), replies));
            }
        }
        return Optional.empty();
    }

    /**
     * Whether a value is the same after RESTORE. A sorted set that was large and is small again may still have a score
     * of minus zero, which loses its sign when it is restored.
     */
    private static boolean sameWhenRestored(Aspect reader, Reply value, Reply restored) {
        return reader.rule().same(value, restored)
                || reader.question().get(0).equals("ZRANGE")
                        && ReplyRule.CLOSE_BUT_FOR_MINUS_ZERO.same(value, restored);
    }

    private static Optional<Mismatch> differenceIn(int steps, String subject, Object expected, Object actual) {
        return expected.equals(actual) ? Optional.empty() : Optional.of(mismatch(steps, subject, expected, actual));
    }

    private static Mismatch mismatch(int steps, String subject, Object expected, Object actual) {
        String detail = "keyspace, " + subject + "\n    model:     " + expected + "\n    candidate: " + actual;
        return new Mismatch(steps, "keyspace: " + subject.split(" ", 2)[0], detail);
    }
}
