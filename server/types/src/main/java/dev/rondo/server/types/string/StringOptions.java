package dev.rondo.server.types.string;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.KeyExpiry;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.string.ValueCondition.Comparison;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** The options of SET and GETEX. An option can be repeated. Options that contradict each other are a syntax error. */
final class StringOptions {
    private static final int LONGEST_OPTION = 7;

    /** The option that sets the expiry. */
    private enum Expiry {
        NONE,
        EX,
        PX,
        EXAT,
        PXAT
    }

    private boolean onlyIfAbsent;
    private boolean onlyIfPresent;
    private @Nullable ValueCondition condition;
    private boolean get;
    private boolean keepTtl;
    private boolean persist;
    private Expiry expiry = Expiry.NONE;
    private byte @Nullable [] expiryArgument;

    private StringOptions() {}

    static StringOptions ofSet(byte[][] arguments) {
        StringOptions options = new StringOptions();
        for (int i = 3; i < arguments.length; i++) {
            i = options.take(arguments, i, true);
        }
        return options;
    }

    static StringOptions ofGetEx(byte[][] arguments) {
        StringOptions options = new StringOptions();
        for (int i = 2; i < arguments.length; i++) {
            i = options.take(arguments, i, false);
        }
        return options;
    }

    /** Takes the option at {@code index} and returns the index of its last argument. */
    private int take(byte[][] arguments, int index, boolean set) {
        byte[] word = arguments[index];
        String option = word.length > LONGEST_OPTION ? "" : Ascii.string(word).toLowerCase(Locale.ROOT);
        switch (option) {
            case "nx" -> onlyIfAbsent = require(set && !onlyIfPresent && condition == null);
            case "xx" -> onlyIfPresent = require(set && !onlyIfAbsent && condition == null);
            case "ifeq", "ifne", "ifdeq", "ifdne" -> {
                Comparison comparison = Comparison.valueOf(option.toUpperCase(Locale.ROOT));
                require(set && !onlyIfAbsent && !onlyIfPresent);
                require(condition == null || condition.comparison() == comparison);
                require(index + 1 < arguments.length);
                condition = new ValueCondition(comparison, arguments[index + 1]);
                return index + 1;
            }
            case "get" -> get = require(set);
            case "keepttl" -> keepTtl = require(set && expiry == Expiry.NONE);
            case "persist" -> persist = require(!set && expiry == Expiry.NONE);
            case "ex", "px", "exat", "pxat" -> {
                Expiry form = Expiry.valueOf(option.toUpperCase(Locale.ROOT));
                require(!keepTtl && !persist && (expiry == Expiry.NONE || expiry == form));
                require(index + 1 < arguments.length);
                expiry = form;
                expiryArgument = arguments[index + 1];
                return index + 1;
            }
            default -> throw CommandException.syntax();
        }
        return index;
    }

    private static boolean require(boolean allowed) {
        if (!allowed) {
            throw CommandException.syntax();
        }
        return true;
    }

    /**
     * Whether SET may set the key.
     *
     * @param present the entry of the key; null if the key is missing
     */
    boolean allow(@Nullable Entry present) {
        if (condition != null) {
            return present == null ? condition.holdsForMissingKey() : condition.holds(Call.bytesOf(present));
        }
        return present == null ? !onlyIfPresent : !onlyIfAbsent;
    }

    boolean get() {
        return get;
    }

    boolean keepTtl() {
        return keepTtl;
    }

    boolean persist() {
        return persist;
    }

    boolean hasExpiry() {
        return expiry != Expiry.NONE;
    }

    /** Whether the expiry is a point in time and not a duration. */
    boolean isAbsolute() {
        return expiry == Expiry.EXAT || expiry == Expiry.PXAT;
    }

    /** The expiry in Unix milliseconds; {@link Entry#NO_EXPIRY} if there is none. */
    long expireAtMs(Call call) {
        if (expiryArgument == null) {
            return Entry.NO_EXPIRY;
        }
        boolean seconds = expiry == Expiry.EX || expiry == Expiry.EXAT;
        return KeyExpiry.toUnixMs(call, Arguments.toLong(expiryArgument), seconds, isAbsolute());
    }
}
