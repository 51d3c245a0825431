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
    private static final ReplyRule CLOSE_IN_TIME = ReplyRule.within(ReplyRule.TOLERANCE_MS);

    private static final Pattern DATABASE = Pattern.compile("(?m)^db(\\d+):");

    private static final long REMOVAL_NS = 5_000_000_000L;
    private static final long LOOK_NS = 5_000_000;
    private static final Reply OK = Reply.status("OK");
    private static final Set<Reply> NOT_IN_CLUSTER = Set.of(
            Reply.error("ERR SELECT is not allowed in cluster mode"), Reply.error("ERR DB index is out of range"));

    /** Where the candidate has its keys from. */
    private enum Origin {
        COMMANDS,
        EFFECTS,
        FILE
    }

    private final Side model;
    private final Side candidate;
    private final Origin origin;
    /** The kind of the side that is not Rondo. */
    private final Model kind;

    KeyspaceComparison(Side model, Side candidate) {
        this(model, candidate, Origin.COMMANDS);
    }

    private KeyspaceComparison(Side model, Side candidate, Origin origin) {
        this.model = model;
        this.candidate = candidate;
        this.origin = origin;
        this.kind = model.kind() == Model.REDIS ? candidate.kind() : model.kind();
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
            if (NOT_IN_CLUSTER.contains(selected)) {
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
            aspects.add(readerOf(type, key, origin != Origin.COMMANDS));
            aspects.add(new Aspect(List.of("PEXPIRETIME", key), CLOSE_IN_TIME));
            if (type.equals("array")) {
                aspects.add(new Aspect(List.of("ARNEXT", key), ReplyRule.EXACT));
            } else if (type.equals("hash") && kind != Model.OLDER_REDIS) {
                aspects.add(expiriesOfFields(key));
            }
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

    private Aspect expiriesOfFields(String key) {
        List<String> fields = model.inspect("HKEYS", key).asTexts();
        List<String> question =
                new ArrayList<>(List.of("HPEXPIRETIME", key, "FIELDS", Integer.toString(fields.size())));
        question.addAll(fields);
        return new Aspect(question, Redis8AndValkeyFamilies.CLOSE_MILLIS);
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
     *   <li>Strings and hashes differ as the {@link Differences} of the model say.
     *   <li>In redis-server, a small sorted set is no longer compact after SORT has read it.
     *   <li>On a replica, as in Redis, a whole number from INCRBYFLOAT is an integer, because the replica receives SET.
     *   <li>On a replica, a short string that was copied as a whole is not "raw", however it was created.
     * </ul>
     */
    private ReplyRule encodingRule(String type, String key) {
        if (origin == Origin.FILE) {
            return (expected, actual) -> true;
        }
        boolean isExact = kind != Model.OLDER_REDIS && origin == Origin.COMMANDS;
        return switch (type) {
            case "string" ->
                (expected, actual) -> stringEncodings().same(expected, actual)
                        || origin == Origin.EFFECTS && sameOrShorter(expected, actual);
            case "hash" -> kind == Model.VALKEY ? or("hashtable", "listpack(ex)?") : or("listpackex", "listpack");
            case "zset" -> key.startsWith(SortFamily.ZSETS) ? or("skiplist", "listpack") : ReplyRule.EXACT;
            case "set" -> isExact ? ReplyRule.EXACT : or("hashtable", "listpack");
            case "list" -> isExact ? ReplyRule.EXACT : or("quicklist", "listpack");
            default -> ReplyRule.EXACT;
        };
    }

    private ReplyRule stringEncodings() {
        return switch (kind) {
            case OLDER_REDIS -> or("embstr", "raw");
            case REDIS -> or("raw", "embstr");
            case VALKEY -> or("embstr", "raw|int");
        };
    }

    /** Accepts equal encodings, and this pair of different ones. The second is a regular expression. */
    private static ReplyRule or(String ofModel, String ofCandidate) {
        return (expected, actual) -> expected.equals(actual)
                || expected.equals(Reply.bulk(ofModel))
                        && String.valueOf(actual.text()).matches(ofCandidate);
    }

    private static boolean sameOrShorter(Reply expected, Reply actual) {
        return or("raw", "embstr").same(expected, actual) || actual.equals(Reply.bulk("int"));
    }

    /**
     * Returns the command that reads a whole value, and the rule for comparing its replies.
     *
     * @param isCopy whether the value has come from a file, a DUMP or a primary
     */
    private Aspect readerOf(String type, String key, boolean isCopy) {
        ReplyRule rule = switch (type) {
            case "hash" -> ReplyRule.UNORDERED_PAIRS;
            case "set" -> ReplyRule.UNORDERED;
            // Before 7.2, a large ZADD lost the sign of minus zero while the set was still compact.
            case "zset" -> ReplyRule.CLOSE_BUT_FOR_MINUS_ZERO;
            case "stream" ->
                (expected, actual) -> isCopy
                        ? StreamReplies.sameCopy(kind, expected, actual)
                        : StreamReplies.sameTo(kind, expected, actual);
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

    /** Valkey has a format of its own for hashes with expiring fields. */
    private List<String> restorable(List<String> keys) {
        return keys.stream()
                .filter(key -> kind != Model.VALKEY || !hasExpiringFields(key))
                .toList();
    }

    private boolean hasExpiringFields(String key) {
        return model.inspect("TYPE", key).asText().equals("hash")
                && model.inspect(List.of(expiriesOfFields(key).question())).get(0).asList().stream()
                        .anyMatch(time -> time.asLong() >= 0);
    }

    private Optional<Mismatch> firstDump(int steps, List<String> keys) {
        return restored(steps, keys, model, candidate, "DUMP of the model on the candidate")
                .or(() -> restored(steps, restorable(keys), candidate, model, "DUMP of the candidate on the model"));
    }

    private Optional<Mismatch> restored(int steps, List<String> keys, Side from, Side to, String subject) {
        List<String> types = typesOf(keys, from);
        List<Aspect> readers = new ArrayList<>();
        List<List<String>> dumps = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            readers.add(readerOf(types.get(i), keys.get(i), true));
            dumps.add(List.of("DUMP", keys.get(i)));
            dumps.add(readers.get(i).question());
        }
        List<Reply> dumped = from.inspect(dumps);
        List<List<String>> restores = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            String payload = dumped.get(2 * i).asText();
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
