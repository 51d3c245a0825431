package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The intended differences between a model and Rondo, each with its reason. Those in this class apply to every model.
 * Every entry must be as narrow as possible, because replies that match an entry are not compared any further.
 */
public final class Differences {
    private static final Reply NOT_SERVED = Reply.error("CLUSTERDOWN Hash slot not served");
    private static final Reply QUEUED = Reply.status("QUEUED");

    private final List<Known> known;
    private final List<Avoided> avoided;
    private final boolean isRaft;

    /** An intended difference: when it applies, and why it is right. */
    public record Known(String reason, Applies when) {}

    /** Whether this known difference explains these unequal replies. */
    @FunctionalInterface
    public interface Applies {
        boolean to(Command command, Reply model, Reply candidate);
    }

    /** A command that is not sent, because it would leave other data in the model, or hide a known difference. */
    record Avoided(String reason, Predicate<Command> when) {}

    private Differences(List<Known> known, List<Avoided> avoided, boolean isRaft) {
        this.known = known;
        this.avoided = avoided;
        this.isRaft = isRaft;
    }

    /** These differences, and those of commit mode raft. */
    Differences inModeRaft() {
        return new Differences(known, avoided, true);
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
        return new Differences(List.of(), List.of(), false);
    }

    /** The intended differences from the installed Redis. */
    public static Differences ofRondo() {
        return of(Model.installed());
    }

    public static Differences of(Model model) {
        return switch (model) {
            case OLDER_REDIS -> with(OlderRedisDifferences.KNOWN, OlderRedisDifferences.AVOIDED);
            case REDIS -> with(OF_REDIS_8, List.of());
            case VALKEY -> with(ValkeyDifferences.KNOWN, ValkeyDifferences.AVOIDED);
        };
    }

    private static Differences with(List<Known> known, List<Avoided> avoided) {
        return new Differences(Stream.concat(ALWAYS.stream(), known.stream()).toList(), avoided, false);
    }

    private static final Known SHARED_INTEGERS = new Known(
            "redis-server copies a shared integer into one that is not shared, and counts a transaction's"
                    + " own arguments",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "REFCOUNT")
                    && model.type() == Reply.Type.INTEGER
                    && candidate.type() == Reply.Type.INTEGER);

    private static final Known SORTED = new Known(
            "a sorted set that SORT has read keeps its compact form, which redis-server gives up",
            (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                    && command.args().get(2).startsWith(SortFamily.ZSETS)
                    && model.equals(Reply.bulk("skiplist"))
                    && candidate.equals(Reply.bulk("listpack")));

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

    private static final Known ORDER_IN_SCRIPTS = new Known(
            "HGETALL in a script, and a table as a set or map, have the order of the server's hash table",
            (command, model, candidate) -> command.name().matches("(EVAL|FCALL).*")
                    && command.has(".*(HGETALL|\\{(set|map)=).*")
                    && ReplyRule.UNORDERED.same(model, candidate));

    /** If the candidate writes to such a slot anyway, its copies differ, and that is found. */
    private static final Known OTHER_SLOTS = new Known(
            "of slots that it does not serve, the one redis-server has neither copies nor another node to name",
            (command, model, candidate) -> model.equals(NOT_SERVED) && !isQueuedMalformed(command, candidate));

    /** Only mode raft has these errors. */
    private static final Pattern UNRESERVED_SLOTS = Pattern.compile(
            "In commit mode raft, a (transaction with MIGRATE|write can't depend)|cript with keys in several slots");

    private static final Known WATCH_AND_ALL_KEYS = new Known(
            "mode raft reserves only named slots, and refuses a write that could outlive a failed WATCH of another one",
            (command, model, candidate) -> command.name().matches("EXEC|(EVAL|FCALL).*")
                    && texts(candidate).anyMatch(UNRESERVED_SLOTS.asPredicate()));

    private static final Known OPEN_RANGES = new Known(
            "BITCOUNT needs no end, as in Valkey",
            (command, model, candidate) -> hasOpenRange(command) && model.equals(Reply.error("ERR syntax error")));

    private static final Known CATEGORIES = new Known(
            "arrays, JSON and the filters have ACL categories",
            (command, model, candidate) ->
                    isSubcommand(command, "ACL", "CAT") && oldCategories(model).equals(oldCategories(candidate)));

    private static List<String> oldCategories(Reply reply) {
        return texts(reply)
                .filter(name -> !name.matches("array|json|bloom|cuckoo|cms|topk|tdigest"))
                .toList();
    }

    /** Matches two replies to OBJECT ENCODING by regular expressions. */
    static Applies encodings(String ofModel, String ofCandidate) {
        return (command, model, candidate) -> isSubcommand(command, "OBJECT", "ENCODING")
                && String.valueOf(model.text()).matches(ofModel)
                && String.valueOf(candidate.text()).matches(ofCandidate);
    }

    /** Matches two errors by regular expressions. */
    static Applies errors(String ofModel, String ofCandidate) {
        return (command, model, candidate) -> isError(model, ofModel) && isError(candidate, ofCandidate);
    }

    static boolean isUnknownWithoutArguments(Command command, Reply model, Reply candidate) {
        return command.args().size() == 1
                && candidate.isError()
                && model.equals(Reply.error(candidate.asText() + ", with args beginning with: "));
    }

    static boolean isError(Reply reply, String expression) {
        return reply.isError() && reply.asText().matches("(?s)" + expression);
    }

    /** Whether one server refuses an argument, and the other has stopped at a missing key or one of another type. */
    static boolean isCheckedEarlier(Reply ofArgument, Reply ofKey) {
        return isError(ofArgument, "ERR (syntax error|value is not an integer|invalid expire time).*")
                && (ofKey.isNil()
                        || ofKey.equals(Reply.integer(0))
                        || ofKey.equals(Reply.integer(-1))
                        || isError(ofKey, "WRONGTYPE.*"));
    }

    /** All texts in a reply, at any depth and without truncation. */
    static Stream<String> texts(Reply reply) {
        return reply.items() == null
                ? Stream.of(String.valueOf(reply.text()))
                : reply.items().stream().flatMap(Differences::texts);
    }

    static boolean isSubcommand(Command command, String container, String subcommand) {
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
            LONG_TEXTS,
            OPEN_RANGES,
            CATEGORIES);

    private static final Known GUESSED_KEYS = new Known(
            "a cluster of Redis 8 checks the slots of a malformed XREAD, and of a STORE that a later one replaces",
            (command, model, candidate) -> command.name().startsWith("XREAD")
                    ? isError(model, "CROSSSLOT.*")
                                    && (isError(candidate, "(ERR|NOGROUP) .*") || candidate.equals(QUEUED))
                            || model.equals(NOT_SERVED) && isQueuedMalformed(command, candidate)
                    : hasTwoTargets(command) && isError(model, "CROSSSLOT.*") != isError(candidate, "CROSSSLOT.*"));

    private static boolean isQueuedMalformed(Command command, Reply candidate) {
        return isMalformedRead(command) && candidate.equals(QUEUED);
    }

    /** Whether the command is an XREAD with an unknown option, or without an ID for each key. */
    private static boolean isMalformedRead(Command command) {
        if (!command.name().startsWith("XREAD")) {
            return false;
        }
        List<String> args = command.args();
        for (int at = 1; at < args.size(); at++) {
            switch (args.get(at).toUpperCase(Locale.ROOT)) {
                case "GROUP" -> at += 2;
                case "BLOCK", "COUNT", "CLAIM" -> at++;
                case "NOACK" -> {}
                case "STREAMS" -> {
                    return (args.size() - at - 1) % 2 != 0;
                }
                default -> {
                    return true;
                }
            }
        }
        return true;
    }

    private static boolean hasTwoTargets(Command command) {
        return command.name().startsWith("GEORADIUS")
                && command.args().stream()
                                .filter(word -> word.matches("(?i)STORE(DIST)?"))
                                .count()
                        > 1;
    }

    private static final List<Known> OF_REDIS_8 = List.of(
            GUESSED_KEYS,
            new Known("a string that gets a shorter key stays raw in Redis", encodings("raw", "embstr")),
            new Known("a hash stays a listpackex in Redis when no field expires", encodings("listpackex", "listpack")));

    /** Matches the events that Redis 8.8 may report differently: the key miss of BITCOUNT without an end. */
    static Predicate<String> events(List<Step> pipeline) {
        boolean missesDiffer = pipeline.stream().map(Step::command).anyMatch(Differences::hasOpenRange);
        return event -> missesDiffer && KeyspaceEventLog.isMiss(event);
    }

    private static boolean hasOpenRange(Command command) {
        return command.name().equals("BITCOUNT") && command.args().size() == 3;
    }

    static boolean hasAny(List<Step> pipeline, String names) {
        return pipeline.stream()
                .map(step -> step.command().name())
                .anyMatch(Pattern.compile(names).asMatchPredicate());
    }

    /**
     * Whether the command is a script that may flush. Behind a redirected request in the same pipeline, Rondo refuses
     * that flush, so that it can't overtake the repeated request. The script can catch the error, and then no reply
     * shows the difference. So such a script begins a new pipeline, where it must do the same as in the model.
     */
    static boolean mustBeginPipeline(Command command) {
        return command.name().startsWith("EVAL") && command.has(".*FLUSH(ALL|DB).*")
                || command.name().startsWith("FCALL") && command.has(ScriptFamily.FLUSHING_FUNCTION);
    }

    /** Returns the reason why this command must not be sent, if there is one. */
    Optional<String> reasonToAvoid(Command command) {
        return avoided.stream()
                .filter(each -> each.when().test(command))
                .map(Avoided::reason)
                .findFirst();
    }

    /** Whether the difference with this reason means that only one of the servers has changed its data. */
    static boolean leavesOtherData(String reason) {
        return reason.equals(CORRUPT_COUNTERS.reason())
                || reason.equals(GUESSED_KEYS.reason())
                || reason.equals(OlderRedisDifferences.OWN_ELEMENTS.reason())
                || reason.equals(LONG_INDEXES.reason())
                || reason.equals(WATCH_AND_ALL_KEYS.reason());
    }

    /** Returns the reason why only the model refuses EXEC, if that is intended. EXEC checks all slots together. */
    Optional<String> reasonToRefuse(List<Command> transaction, Reply model) {
        return known.contains(GUESSED_KEYS)
                        && isError(model, "CROSSSLOT.*")
                        && transaction.stream().anyMatch(Differences::isMalformedRead)
                ? Optional.of(GUESSED_KEYS.reason())
                : Optional.empty();
    }

    /** Returns the reason for this difference if it is intended. */
    Optional<String> reasonFor(Command command, Reply model, Reply candidate) {
        return known.stream()
                .filter(difference -> difference.when().to(command, model, candidate))
                .map(Known::reason)
                .findFirst();
    }
}
