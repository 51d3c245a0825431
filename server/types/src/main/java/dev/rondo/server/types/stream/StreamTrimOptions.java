package dev.rondo.server.types.stream;

import static dev.rondo.server.types.stream.StreamCommands.check;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.resp.Ascii;
import org.jspecify.annotations.Nullable;

/**
 * The options of XADD and XTRIM, and the id in XADD. Immutable.
 *
 * @param trim how to trim the stream; null for no trimming
 * @param message the id that IDMP or IDMPAUTO gives to the message; null without these options
 * @param mayCreate whether XADD may create the stream
 * @param idAt the index of the id of the new entry
 * @param id the id of the new entry; null if the command derives it from the time
 * @param hasSequence whether the request contains the sequence number of the id
 */
record StreamTrimOptions(
        @Nullable StreamTrim trim,
        @Nullable IdempotentId message,
        boolean mayCreate,
        int idAt,
        @Nullable StreamId id,
        boolean hasSequence) {
    private static final long NODES_AT_ONCE = 100;
    private static final long LIMIT_OF_UNLIMITED_NODES = 10_000;
    private static final long MAX_AT_ONCE = 1_000_000;
    private static final String TWO_STRATEGIES =
            "ERR syntax error, MAXLEN and MINID options at the same time are not compatible";

    static StreamTrimOptions ofAdd(Call call) {
        return of(call, true);
    }

    static StreamTrimOptions ofTrim(Call call) {
        return of(call, false);
    }

    /** Parses a command that another server has already run. */
    static StreamTrimOptions ofEffect(byte[][] command, boolean adds) {
        return new Parser(command, adds, true, Limits.DEFAULT).parse();
    }

    private static StreamTrimOptions of(Call call, boolean adds) {
        return new Parser(call.arguments(), adds, call.mustObey(), call.limits()).parse();
    }

    /** Whether the effects include a command or an option that servers before Redis 8 lack. */
    boolean needsRedis8() {
        return message != null || trim != null && trim.policy() != DeletePolicy.KEEPREF;
    }

    /** Parses the arguments of one command. */
    private static final class Parser {
        private final byte[][] words;
        private final boolean isEffect;
        private final Limits limits;
        private final boolean adds;
        private int at = 2;
        private boolean byLength;
        private boolean byId;
        private boolean approximately;
        private long maxEntries;
        private @Nullable StreamId minId;
        private @Nullable DeletePolicy policy;
        private byte @Nullable [] producer;
        private byte @Nullable [] messageName; // null for IDMPAUTO
        private @Nullable Long limit;
        private boolean mayCreate = true;
        private @Nullable StreamId id;
        private boolean hasSequence;

        Parser(byte[][] words, boolean adds, boolean isEffect, Limits limits) {
            this.words = words;
            this.isEffect = isEffect;
            this.limits = limits;
            this.adds = adds;
        }

        StreamTrimOptions parse() {
            while (at < words.length && readOption()) {
                at++;
            }
            if (limit != null && limit != 0 && !byLength && !byId) {
                throw new CommandException(
                        "ERR syntax error, LIMIT cannot be used without specifying a trimming strategy");
            }
            if (!adds && !byLength && !byId) {
                throw new CommandException("ERR syntax error, XTRIM must be called with a trimming strategy");
            }
            long effectiveLimit = effectiveLimit();
            StreamTrim trim = byLength || byId
                    ? new StreamTrim(
                            maxEntries,
                            minId,
                            approximately,
                            effectiveLimit,
                            policy == null ? DeletePolicy.KEEPREF : policy)
                    : null;
            return new StreamTrimOptions(trim, message(), mayCreate, at, id, hasSequence);
        }

        /** Parses an option. Returns false if the argument is the id, which ends the options. */
        private boolean readOption() {
            byte[] word = words[at];
            boolean more = at + 1 < words.length;
            if (adds && word.length == 1 && word[0] == '*') {
                return false;
            }
            if (more && Arguments.is(word, "maxlen")) {
                readThreshold();
                maxEntries = notNegative("MAXLEN");
                byLength = true;
            } else if (more && Arguments.is(word, "minid")) {
                readThreshold();
                minId = StreamIds.toId(words[at]);
                byId = true;
            } else if (more && Arguments.is(word, "limit")) {
                at++;
                limit = notNegative("LIMIT");
            } else if (adds && Arguments.is(word, "nomkstream")) {
                mayCreate = false;
            } else if (policy == null && DeletePolicy.named(word) != null) {
                policy = DeletePolicy.named(word);
            } else if (adds && more && Arguments.is(word, "idmpauto")) {
                readProducer("ERR syntax error, IDMPAUTO requires a non-empty producer ID");
            } else if (adds && at + 2 < words.length && Arguments.is(word, "idmp")) {
                readProducer("ERR syntax error, IDMP requires a non-empty producer ID");
                messageName = words[++at];
                check(messageName.length > 0, "ERR syntax error, IDMP requires a non-empty idempotent ID");
            } else if (adds) {
                readId(word);
                check(
                        producer == null || isEffect,
                        "ERR syntax error, IDMP/IDMPAUTO can be used only with auto-generated IDs");
                return false;
            } else {
                throw CommandException.syntax();
            }
            return true;
        }

        private void readProducer(String errorIfEmpty) {
            check(producer == null, "ERR syntax error, IDMP/IDMPAUTO specified multiple times");
            producer = words[++at];
            check(producer.length > 0, errorIfEmpty);
        }

        private @Nullable IdempotentId message() {
            if (producer == null) {
                return null;
            }
            return messageName == null
                    ? IdempotentId.ofContent(producer, words, at + 1)
                    : IdempotentId.of(producer, messageName);
        }

        private void readThreshold() {
            if (byLength || byId) {
                throw new CommandException(TWO_STRATEGIES);
            }
            at++;
            boolean hasOperator = at + 1 < words.length && words[at].length == 1;
            approximately = hasOperator && words[at][0] == '~';
            if (approximately || hasOperator && words[at][0] == '=') {
                at++;
            }
        }

        private long notNegative(String option) {
            long number = Arguments.toLong(words[at]);
            if (number < 0) {
                throw new CommandException("ERR The " + option + " argument must be >= 0.");
            }
            return number;
        }

        private void readId(byte[] word) {
            String text = Ascii.cString(word);
            hasSequence = !text.endsWith("-*") || text.indexOf('-') != text.length() - 2;
            id = StreamIds.toId(hasSequence ? word : Ascii.bytes(text.substring(0, text.length() - 2)));
        }

        /** The limit for the trim. A replay has none, because effects are exact. */
        private long effectiveLimit() {
            if (isEffect) {
                return 0;
            }
            if (limit != null) {
                if (!approximately) {
                    throw new CommandException("ERR syntax error, LIMIT cannot be used without the special ~ option");
                }
                return limit;
            }
            if (!approximately) {
                return 0;
            }
            long nodeEntries = Math.min(MAX_AT_ONCE, limits.streamNodeEntries());
            return nodeEntries == 0 ? LIMIT_OF_UNLIMITED_NODES : Math.min(MAX_AT_ONCE, NODES_AT_ONCE * nodeEntries);
        }
    }
}
