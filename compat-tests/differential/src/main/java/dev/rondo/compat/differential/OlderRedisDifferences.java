package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Differences.encodings;
import static dev.rondo.compat.differential.Differences.errors;
import static dev.rondo.compat.differential.Differences.isSubcommand;
import static dev.rondo.compat.differential.Differences.texts;

import dev.rondo.compat.differential.Differences.Avoided;
import dev.rondo.compat.differential.Differences.Known;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** What has changed between Redis 7.0 and Redis 8.8, which Rondo follows. */
final class OlderRedisDifferences {
    private static final Pattern DISTANCE = Pattern.compile("\\d+\\.\\d{4}");

    private static final Known SMALL_LISTS = new Known(
            "a list of one listpack is called so since Redis 7.2, and quicklist before",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("quicklist"))
                    && candidate.equals(Reply.bulk("listpack")));

    /**
     * Hashes have the same encodings, so this matches them too. The keyspace comparison finds a hash with a wrong
     * encoding.
     */
    private static final Known SMALL_SETS = new Known(
            "small sets of anything but integers are listpacks since Redis 7.2",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("hashtable"))
                    && candidate.equals(Reply.bulk("listpack")));

    private static final Known HELP = new Known(
            "the last line of a help text has other words since Redis 7.2",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "HELP")
                    && model.items() != null
                    && candidate.items() != null
                    && model.asList()
                            .subList(0, model.asList().size() - 1)
                            .equals(candidate
                                    .asList()
                                    .subList(0, candidate.asList().size() - 1)));

    private static final Known LONG_TIMEOUTS = new Known(
            "a timeout beyond the range of milliseconds is called so since Redis 7.2; before, it overflowed",
            (command, model, candidate) -> model.equals(Reply.error("ERR timeout is negative"))
                    && candidate.equals(Reply.error("ERR timeout is out of range")));

    private static final Known MIN_RANK = new Known(
            "the least of all ranks, which has no opposite, is refused since Redis 7.2",
            (command, model, candidate) -> command.name().equals("LPOS")
                    && command.args().contains(Long.toString(Long.MIN_VALUE))
                    && candidate.isError());

    private static final Known REPEATED_MEMBERS = new Known(
            "since Redis 7.2 ZADD chooses the form of a new sorted set by how many members it is given, repeated or not",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("listpack"))
                    && candidate.equals(Reply.bulk("skiplist")));

    private static final Known SHORT_SCORES = new Known(
            "Redis 7.2 prints scores with as few digits as tell them apart, and rounds distances after multiplying",
            (command, model, candidate) -> command.name().matches("B?Z.*|GEO.*")
                    && ReplyRule.sameTexts(model, candidate, OlderRedisDifferences::isSameScore));

    private static final Known MINUS_ZERO = new Known(
            "a skiplist keeps the sign of minus zero, and Redis 7.2 makes some sorted sets skiplists earlier",
            (command, model, candidate) -> command.name().matches("B?Z.*")
                    && ReplyRule.sameTexts(
                            model,
                            candidate,
                            (one, other) -> isSameScore(one, other) || one.equals("0") && other.equals("-0")));

    private static final Known MINUS_ZERO_IN_ANY_ORDER = new Known(
            "ZSCAN of a skiplist keeps the sign of minus zero too, and has the members in another order",
            (command, model, candidate) -> command.name().equals("ZSCAN")
                    && ReplyRule.UNORDERED.same(withoutMinusZero(model), withoutMinusZero(candidate)));

    private static final Known IDLE_CONSUMERS = new Known(
            "consumers that get nothing are made too since Redis 7.2, which also tells when they last got something",
            (command, model, candidate) ->
                    command.name().equals("XINFO") && StreamReplies.sameTo(Model.OLDER_REDIS, model, candidate));

    private static final Known NEW_CONSUMERS = new Known(
            "a consumer that got nothing so far is new to a redis-server before 7.2",
            (command, model, candidate) -> isSubcommand(command, "XGROUP", "CREATECONSUMER")
                    && model.equals(Reply.integer(1))
                    && candidate.equals(Reply.integer(0)));

    private static final Known LAST_SEQUENCE = new Known(
            "no sequence is left of a time that an id gives: before Redis 7.2 the error was any of XADD's",
            (command, model, candidate) -> command.name().equals("XADD")
                    && model.isError()
                    && candidate.isError()
                    && candidate.asText().contains("equal or smaller"));

    private static final Known UNBALANCED_STREAMS = new Known(
            "the error for streams without ids has other words since Redis 7.2",
            (command, model, candidate) -> model.isError()
                    && candidate.isError()
                    && model.asText().startsWith("ERR Unbalanced XREAD list of streams")
                    && candidate.asText().startsWith("ERR Unbalanced 'xread"));

    private static final Known REFUSALS = new Known(
            "since Redis 7.2 the refusal of a request names the user",
            (command, model, candidate) -> model.isError()
                    && candidate.isError()
                    && model.asText().startsWith("NOPERM this user has no permissions to ")
                    && refusalOf72(model.asText()).equals(withoutUser(candidate.asText())));

    private static final Known DRY_REFUSALS = new Known(
            "since Redis 7.2 the answer of a dry run names the user, and all of a key with zero bytes",
            (command, model, candidate) -> isSubcommand(command, "ACL", "DRYRUN")
                    && model.type() == Reply.Type.BULK
                    && candidate.type() == Reply.Type.BULK
                    && model.asText()
                            .equals("This user"
                                    + withoutUser(candidate.asText())
                                            .substring("User".length())
                                            .replaceFirst("(?s)\0.*(?=' (key|channel)$)", "")));

    private static final Known RULES_OF_USERS = new Known(
            "since Redis 7.2 the rules for commands are shown as they were given, and before as few as do the same;"
                    + " new users are sanitize-payload since then",
            (command, model, candidate) ->
                    command.name().equals("ACL") && withoutCommandRules(model).equals(withoutCommandRules(candidate)));

    private static final Known EMBEDDED_KEYS =
            new Known("in Redis 8, the key counts for the length of an embedded string", encodings("embstr", "raw"));

    private static final Known BIT_RANGES = new Known(
            "Redis 8 checks the range of BITCOUNT and BITPOS before the key",
            (command, model, candidate) ->
                    command.name().matches("BITCOUNT|BITPOS") && Differences.isCheckedEarlier(candidate, model));

    private static final Known UNKNOWN_COMMANDS = new Known(
            "Redis 8 does not speak of arguments if an unknown command has none",
            Differences::isUnknownWithoutArguments);

    private static final Known PATTERNS_IN_CLUSTERS = new Known(
            "a cluster of Redis 8 refuses the patterns of SORT in other words",
            errors(
                    "ERR (BY|GET) option of SORT denied in Cluster mode.",
                    "ERR .* of SORT denied in Cluster mode when .*"));

    static final Known OWN_ELEMENTS = new Known(
            "a cluster of Redis 8 allows SORT with GET #",
            (command, model, candidate) ->
                    Differences.isError(model, "ERR GET option of SORT denied.*") && command.has("#(\0.*)?"));

    static final List<Known> KNOWN = List.of(
            SMALL_LISTS,
            SMALL_SETS,
            HELP,
            LONG_TIMEOUTS,
            MIN_RANK,
            REPEATED_MEMBERS,
            SHORT_SCORES,
            MINUS_ZERO,
            MINUS_ZERO_IN_ANY_ORDER,
            IDLE_CONSUMERS,
            NEW_CONSUMERS,
            LAST_SEQUENCE,
            UNBALANCED_STREAMS,
            REFUSALS,
            DRY_REFUSALS,
            RULES_OF_USERS,
            EMBEDDED_KEYS,
            BIT_RANGES,
            UNKNOWN_COMMANDS,
            PATTERNS_IN_CLUSTERS,
            OWN_ELEMENTS);

    static final List<Avoided> AVOIDED = List.of(
            new Avoided(
                    "in Redis 8, SET with a time in the past deletes the key at once",
                    command -> command.name().equals("SET") && command.hasPastTime()),
            new Avoided(
                    "Redis 8 refuses the least of all counts of LREM",
                    command -> command.name().equals("LREM") && command.args().contains(Long.toString(Long.MIN_VALUE))),
            new Avoided("Redis 8 is stricter about the weights of SORT", SortFamily::writesOddNumber));

    private OlderRedisDifferences() {}

    /**
     * Matches the events that may differ:
     *
     * <ul>
     *   <li>SCAN with TYPE reported key misses.
     *   <li>LPOS, BITCOUNT and BITPOS reported a key miss where they should have refused an argument.
     *   <li>Consumers that received nothing were not created.
     * </ul>
     */
    static Predicate<String> events(List<Step> pipeline) {
        boolean missesDiffer = Differences.hasAny(pipeline, "SCAN|LPOS|BITCOUNT|BITPOS");
        return event -> missesDiffer && KeyspaceEventLog.isMiss(event) || KeyspaceEventLog.isOfConsumer(event);
    }

    private static Reply withoutMinusZero(Reply reply) {
        if (reply.items() == null) {
            return reply.equals(Reply.bulk("-0")) ? Reply.bulk("0") : reply;
        }
        return Reply.of(
                reply.type(),
                reply.asList().stream()
                        .map(OlderRedisDifferences::withoutMinusZero)
                        .toList());
    }

    /** Whether two texts are the same score, or the same distance except for the last decimal. */
    private static boolean isSameScore(String model, String candidate) {
        boolean distances =
                DISTANCE.matcher(model).matches() && DISTANCE.matcher(candidate).matches();
        return ReplyRule.isSameNumber(model, candidate)
                || GeoFamily.isSameCoordinate(model, candidate)
                || distances && Math.abs(Double.parseDouble(model) - Double.parseDouble(candidate)) < 0.00015;
    }

    private static String refusalOf72(String refusalOf70) {
        if (refusalOf70.endsWith("access one of the keys used as arguments")) {
            return "NOPERM No permissions to access a key";
        }
        return refusalOf70.endsWith("access one of the channels used as arguments")
                ? "NOPERM No permissions to access a channel"
                : refusalOf70.replace("NOPERM this user has", "NOPERM User has");
    }

    private static String withoutUser(String text) {
        return text.replaceFirst("(?s)User .* has no permissions", "User has no permissions");
    }

    private static String withoutCommandRules(Reply reply) {
        return texts(reply)
                .collect(Collectors.joining("\n"))
                .replaceAll("(?<!skip-)sanitize-payload[ \n]", "")
                .replaceAll("[+-][A-Za-z@|0-9_-]+ ?", "");
    }
}
