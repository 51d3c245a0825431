package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The intended differences between redis-server and Rondo, each with its reason. The installed redis-server may be
 * older than 7.2, which Rondo follows. Every entry must be as narrow as possible, because replies that match an entry
 * are not compared any further.
 */
public final class Differences {
    private static final Pattern DISTANCE = Pattern.compile("\\d+\\.\\d{4}");

    private final List<Known> known;
    private final boolean isRaft;

    /** An intended difference: when it applies, and why it is right. */
    public record Known(String reason, Applies when) {}

    /** Whether this known difference explains these unequal replies. */
    @FunctionalInterface
    public interface Applies {
        boolean to(Command command, Reply model, Reply candidate);
    }

    Differences(List<Known> known) {
        this(known, false);
    }

    private Differences(List<Known> known, boolean isRaft) {
        this.known = List.copyOf(known);
        this.isRaft = isRaft;
    }

    /** These differences, and those of commit mode raft. */
    Differences inModeRaft() {
        return new Differences(known, true);
    }

    /** Whether the mismatch is one of OBJECT, after WATCH and EXEC in mode raft. Values may have travelled whole. */
    boolean isRestoredEncoding(List<Step> steps, Mismatch mismatch) {
        return isRaft
                && mismatch.subject().endsWith("OBJECT")
                && steps.stream()
                        .limit(mismatch.stepIndex())
                        .map(step -> step.command().name())
                        .dropWhile(name -> !name.equals("WATCH"))
                        .anyMatch("EXEC"::equals);
    }

    /** Accepts no differences. For comparing redis-server with itself. */
    public static Differences none() {
        return new Differences(List.of());
    }

    /** The intended differences between redis-server 7.0 and Rondo. */
    public static Differences ofRondo() {
        return new Differences(
                Stream.concat(ALWAYS.stream(), BEFORE_7_2.stream()).toList());
    }

    /** The intended differences between this version of redis-server, such as "7.2.4", and Rondo. */
    public static Differences ofRondo(String version) {
        return version.startsWith("7.0.") ? ofRondo() : new Differences(ALWAYS);
    }

    private static final Known SHARED_INTEGERS = new Known(
            "redis-server copies a shared integer into one that is not shared, and counts a transaction's"
                    + " own arguments",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "REFCOUNT")
                    && model.type() == Reply.Type.INTEGER
                    && candidate.type() == Reply.Type.INTEGER);

    private static final Known SMALL_LISTS = new Known(
            "a list of one listpack is called so since Redis 7.2, and quicklist before",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("quicklist"))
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

    /**
     * Hashes have the same encodings, so this matches them too. The keyspace comparison finds a hash with a wrong
     * encoding.
     */
    private static final Known SMALL_SETS = new Known(
            "small sets of anything but integers are listpacks since Redis 7.2",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("hashtable"))
                    && candidate.equals(Reply.bulk("listpack")));

    private static final Known SORTED = new Known(
            "a sorted set that SORT has read keeps its compact form, which redis-server gives up",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && command.args().get(2).startsWith(SortFamily.ZSETS)
                    && model.equals(Reply.bulk("skiplist"))
                    && candidate.equals(Reply.bulk("listpack")));

    private static final Known REPEATED_MEMBERS = new Known(
            "since Redis 7.2 ZADD chooses the form of a new sorted set by how many members it is given, repeated or not",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && model.equals(Reply.bulk("listpack"))
                    && candidate.equals(Reply.bulk("skiplist")));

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

    private static Reply withoutMinusZero(Reply reply) {
        if (reply.items() == null) {
            return reply.equals(Reply.bulk("-0")) ? Reply.bulk("0") : reply;
        }
        return Reply.of(
                reply.type(),
                reply.asList().stream().map(Differences::withoutMinusZero).toList());
    }

    private static final Known SHORT_SCORES = new Known(
            "Redis 7.2 prints scores with as few digits as tell them apart, and rounds distances after multiplying",
            (command, model, candidate) -> command.name().matches("B?Z.*|GEO.*")
                    && ReplyRule.sameTexts(model, candidate, Differences::isSameScore));

    /** Whether two texts are the same score, or the same distance except for the last decimal. */
    private static boolean isSameScore(String model, String candidate) {
        boolean distances =
                DISTANCE.matcher(model).matches() && DISTANCE.matcher(candidate).matches();
        return ReplyRule.isSameNumber(model, candidate)
                || distances && Math.abs(Double.parseDouble(model) - Double.parseDouble(candidate)) < 0.00015;
    }

    private static final Known IDLE_CONSUMERS = new Known(
            "consumers that get nothing are made too since Redis 7.2, which also tells when they last got something",
            (command, model, candidate) ->
                    command.name().equals("XINFO") && StreamReplies.sameToOlderServers(model, candidate));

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

    private static final Known ZERO_BYTES = new Known(
            "redis-server compares the patterns of PSUBSCRIBE with those of the user up to the first zero byte only,"
                    + " and so allows what the user may not",
            (command, model, candidate) -> (command.name().equals("PSUBSCRIBE")
                            || isSubcommand(command, "ACL", "DRYRUN")
                                    && command.args().contains("psubscribe"))
                    && command.args().stream().anyMatch(argument -> argument.indexOf(0) >= 0)
                    && !model.isError()
                    && candidate.asText().matches("(?s)(NOPERM|User) .*channel.*"));

    private static final Known LONG_INDEXES = new Known(
            "LSET of a list of one listpack looks only at the lower half of an index since Redis 7.2",
            (command, model, candidate) -> command.name().equals("LSET")
                    && model.equals(Reply.status("OK"))
                    && candidate.equals(Reply.error("ERR index out of range")));

    private static final Known CORRUPT_COUNTERS = new Known(
            "redis-server finds a corrupt HyperLogLog only when it comes across the wrong byte",
            (command, model, candidate) -> command.name().startsWith("PF")
                    && !model.isError()
                    && candidate.asText().startsWith("INVALIDOBJ"));

    private static final Known BROKEN_ERRORS = new Known(
            "redis-server sends the line ends in an error that a script throws as a table since Redis 7.2",
            (command, model, candidate) -> command.name().matches("(EVAL|FCALL).*")
                    && model.isError()
                    && candidate.isError()
                    && command.args().stream().anyMatch(argument -> argument.contains("\r\n"))
                    && candidate.asText().startsWith(model.asText()));

    private static final Known LONG_TEXTS = new Known(
            "LCS needs no memory that grows with the product of two lengths",
            (command, model, candidate) -> command.name().equals("LCS")
                    && model.isError()
                    && model.asText().startsWith("ERR Insufficient memory")
                    && !candidate.isError());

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

    private static final Known RULES_OF_USERS = new Known(
            "since Redis 7.2 the rules for commands are shown as they were given, and before as few as do the same;"
                    + " new users are sanitize-payload since then",
            (command, model, candidate) ->
                    command.name().equals("ACL") && withoutCommandRules(model).equals(withoutCommandRules(candidate)));

    private static final Known ORDER_IN_SCRIPTS = new Known(
            "what HGETALL gives a script has the order of the server's hash table",
            (command, model, candidate) -> command.name().matches("(EVAL|FCALL).*")
                    && command.args().stream().anyMatch(arg -> arg.contains("HGETALL"))
                    && ReplyRule.UNORDERED.same(model, candidate));

    /** If the candidate writes to such a slot anyway, its copies differ, and that is found. */
    private static final Known OTHER_SLOTS = new Known(
            "of slots that it does not serve, the one redis-server has neither copies nor another node to name",
            (command, model, candidate) -> model.equals(Reply.error("CLUSTERDOWN Hash slot not served")));

    /** Only mode raft has these errors. */
    private static final Pattern UNRESERVED_SLOTS = Pattern.compile(
            "In commit mode raft, a (transaction with MIGRATE|write can't depend)|cript with keys in several slots");

    private static final Known WATCH_AND_ALL_KEYS = new Known(
            "mode raft reserves only named slots, and refuses a write that could outlive a failed WATCH of another one",
            (command, model, candidate) -> command.name().matches("EXEC|(EVAL|FCALL).*")
                    && texts(candidate).anyMatch(UNRESERVED_SLOTS.asPredicate()));

    private static String withoutCommandRules(Reply reply) {
        return texts(reply)
                .collect(Collectors.joining("\n"))
                .replaceAll("(?<!skip-)sanitize-payload[ \n]", "")
                .replaceAll("[+-][A-Za-z@|0-9_-]+ ?", "");
    }

    /** All texts in a reply, at any depth and without truncation. */
    private static Stream<String> texts(Reply reply) {
        return reply.items() == null
                ? Stream.of(String.valueOf(reply.text()))
                : reply.items().stream().flatMap(Differences::texts);
    }

    private static boolean isSubcommand(Command command, String container, String subcommand) {
        return command.name().equals(container)
                && command.args().size() > 1
                && command.args().get(1).equalsIgnoreCase(subcommand);
    }

    private static final List<Known> ALWAYS = List.of(
            SHARED_INTEGERS,
            SORTED,
            ZERO_BYTES,
            OTHER_SLOTS,
            WATCH_AND_ALL_KEYS,
            ORDER_IN_SCRIPTS,
            LONG_INDEXES,
            CORRUPT_COUNTERS,
            BROKEN_ERRORS,
            LONG_TEXTS);
    private static final List<Known> BEFORE_7_2 = List.of(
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
            RULES_OF_USERS);

    /** Whether the difference with this reason means that only one of the servers has changed its data. */
    static boolean leavesOtherData(String reason) {
        return reason.equals(CORRUPT_COUNTERS.reason())
                || reason.equals(LONG_INDEXES.reason())
                || reason.equals(WATCH_AND_ALL_KEYS.reason());
    }

    /** Returns the reason for this difference if it is intended. */
    Optional<String> reasonFor(Command command, Reply model, Reply candidate) {
        return known.stream()
                .filter(difference -> difference.when().to(command, model, candidate))
                .map(Known::reason)
                .findFirst();
    }
}
