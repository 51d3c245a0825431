package dev.rondo.compat.differential;

import static dev.rondo.compat.differential.Differences.encodings;
import static dev.rondo.compat.differential.Differences.errors;
import static dev.rondo.compat.differential.Differences.isSubcommand;
import static dev.rondo.compat.differential.Differences.texts;

import dev.rondo.compat.differential.Differences.Avoided;
import dev.rondo.compat.differential.Differences.Known;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Where Valkey 9.1 differs from Redis 8.8, which Rondo follows. Each reason is an item on the page of differences, word
 * for word.
 */
final class ValkeyDifferences {
    private static final String WORDS = "Some errors have other words.";
    private static final String SCRIPT_ERRORS =
            "Errors of scripts lack the name or SHA-1 of the script, and errors avoid the word Redis.";
    static final String NESTING = "MULTI, WATCH and CLIENT REPLY inside a transaction abort it.";
    private static final String EVENTS = "HGETEX reports key misses, and MSETEX reports `set` before `expire`.";
    private static final String PAST_TIMES = "An expiry time in the past causes the event `expired` instead of `del`.";
    private static final String STALLS = "A long pipeline can stall after a command that has blocked.";
    private static final String DUMPS = "RESTORE refuses the DUMP of a hash with expiring fields from Redis or Rondo.";

    static final List<Known> KNOWN = List.of(
            new Known(
                    "Longer strings, and integers that a script has written, have the encoding `embstr`.",
                    encodings("embstr", "raw|int")),
            new Known(
                    "A hash with expiring fields has the encoding `hashtable`.",
                    encodings("hashtable", "listpack(ex)?")),
            new Known(
                    "GEOPOS and WITHCOORD print 17 decimals.",
                    (command, model, candidate) -> command.name().startsWith("GEO")
                            && ReplyRule.sameTexts(model, candidate, GeoFamily::isSameCoordinate)),
            new Known(
                    "XINFO lacks the fields of IDMP and XNACK, and can show another `entries-read` and `lag`.",
                    (command, model, candidate) ->
                            command.name().equals("XINFO") && StreamReplies.sameTo(Model.VALKEY, model, candidate)),
            new Known(
                    "ACL LIST and ACL GETUSER show `alldbs` for a user without rules for databases.",
                    (command, model, candidate) -> command.name().equals("ACL")
                            && withoutAllDatabases(model).equals(withoutAllDatabases(candidate))),
            new Known(
                    "CLUSTER KEYSLOT, READONLY and READWRITE work without a cluster.",
                    (command, model, candidate) -> (command.name().matches("READONLY|READWRITE")
                                    || isSubcommand(command, "CLUSTER", "KEYSLOT"))
                            && candidate.equals(Reply.error("ERR This instance has cluster support disabled"))),
            new Known(
                    "SCAN refuses an unknown TYPE.",
                    (command, model, candidate) -> command.name().equals("SCAN")
                            && model.isError()
                            && model.asText().startsWith("ERR unknown type name")),
            new Known(
                    "GETEX checks the time before the key.",
                    (command, model, candidate) ->
                            command.name().equals("GETEX") && Differences.isCheckedEarlier(model, candidate)),
            new Known(
                    "CLIENT UNBLOCK ignores further arguments.",
                    (command, model, candidate) -> isSubcommand(command, "CLIENT", "UNBLOCK")
                            && command.args().size() > 4
                            && candidate.isError()),
            new Known(
                    SCRIPT_ERRORS,
                    (command, model, candidate) -> command.name().matches("(EVAL|FCALL).*|ACL")
                            && model.type() == candidate.type()
                            && texts(model)
                                    .toList()
                                    .equals(texts(candidate)
                                            .map(ValkeyDifferences::withoutNames)
                                            .toList())),
            new Known(
                    "BITCOUNT checks its unit before its end.",
                    (command, model, candidate) -> command.name().equals("BITCOUNT")
                            && errors("ERR syntax error", "ERR value is not an integer.*")
                                    .to(command, model, candidate)),
            new Known(
                    "A `big_number` that a script returns ends at a zero byte.",
                    (command, model, candidate) -> command.has("(?s).*big_number=.*")
                            && ReplyRule.sameTexts(
                                    model,
                                    candidate,
                                    (cut, whole) -> whole.equals(cut) || whole.startsWith(cut + '\0'))),
            new Known(WORDS, Differences::isUnknownWithoutArguments),
            wording("NOSCRIPT No matching script.", "NOSCRIPT No matching script. Please use EVAL."),
            wording("ERR Unbalanced 'xread' list.*", "ERR Unbalanced 'xread' list.*"),
            wording("ERR member .* does not exist", "ERR could not decode requested zset member"),
            wording("ERR exactly one of BYRADIUS, BYBOX and BYPOLYGON .*", "ERR exactly one of BYRADIUS and BYBOX .*"));

    static final List<Avoided> AVOIDED = List.of(
            new Avoided(SCRIPT_ERRORS, ScriptFamily::mayHideAnError),
            new Avoided(
                    "BITFIELD refuses a type with a zero byte.",
                    command -> command.name().startsWith("BITFIELD") && command.has("[iu]\\d+\0.*")),
            new Avoided(
                    "The score -0 keeps its sign if the same ZADD adds a long member.",
                    command -> command.name().equals("ZADD") && command.has("-0(\\.0*)?") && command.has(".{65,}")),
            new Avoided(
                    "A negative offset of LIMIT counts from the end of a large sorted set.",
                    command -> command.name().matches("Z(REV)?RANGE.*")
                            && String.join(" ", command.args()).matches("(?is).* LIMIT -\\d.*")),
            new Avoided(
                    "An ACL selector loses the byte 255.",
                    command -> isSubcommand(command, "ACL", "SETUSER")
                            && command.has("\\(.*")
                            && command.has(".*[~&].*\u00ff.*")),
            new Avoided(
                    "Scores and weights can't be hexadecimal or begin with a blank. SORT ends a weight at a zero byte.",
                    command -> SortFamily.writesOddNumber(command)
                            || command.name().matches("Z.*|GEO.*") && command.has("\\(?(-?0x| ).*")));

    private ValkeyDifferences() {}

    /** Whether the command may block, and so must be the last one of its pipeline. */
    static boolean mayStall(Command command) {
        return command.name().matches("B[LRZ].*|XREAD.*");
    }

    static boolean abortsTransaction(Command command) {
        return command.name().matches("MULTI|WATCH") || isSubcommand(command, "CLIENT", "REPLY");
    }

    /** Matches the events that may differ. */
    static Predicate<String> events(List<Step> pipeline) {
        boolean mayExpire = Differences.hasAny(pipeline, "P?EXPIRE(AT)?|GETEX|RESTORE")
                || pipeline.stream().anyMatch(step -> step.command().hasPastTime());
        boolean missesDiffer = Differences.hasAny(pipeline, "H?GETEX");
        boolean orderDiffers = Differences.hasAny(pipeline, "MSETEX");
        return event -> mayExpire && event.startsWith("del ")
                || missesDiffer && KeyspaceEventLog.isMiss(event)
                || orderDiffers && event.startsWith("expire ");
    }

    /** All reasons, for the comparison with the page. */
    static Set<String> reasons() {
        Set<String> reasons = new TreeSet<>(List.of(NESTING, EVENTS, PAST_TIMES, DUMPS, STALLS));
        KNOWN.forEach(known -> reasons.add(known.reason()));
        AVOIDED.forEach(avoided -> reasons.add(avoided.reason()));
        return reasons;
    }

    private static Known wording(String ofValkey, String ofRedis) {
        return new Known(WORDS, errors(ofValkey, ofRedis));
    }

    private static String withoutNames(String text) {
        return text.replaceAll(" script: \\w+, on @", " script: on @")
                .replace("Lua redis lib command", "Command")
                .replace("This Redis command", "This Valkey command")
                .replace(" Redis ", " ");
    }

    private static String withoutAllDatabases(Reply reply) {
        return String.join("\n", texts(reply).toList()).replaceAll("(\ndatabases\n| )alldbs", "");
    }
}
