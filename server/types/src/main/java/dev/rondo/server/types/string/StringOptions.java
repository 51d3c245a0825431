package dev.rondo.server.types.string;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.Entries;
import dev.rondo.server.command.ExpiryOption;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.string.ValueCondition.Comparison;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The options of SET, MSETEX and GETEX. An option can be repeated. Options that contradict each other are a syntax
 * error.
 */
final class StringOptions {
    private static final int LONGEST_OPTION = 7;

    private enum Command {
        SET,
        MSETEX,
        GETEX
    }

    private boolean onlyIfAbsent;
    private boolean onlyIfPresent;
    private @Nullable ValueCondition condition;
    private boolean get;
    private boolean keepTtl;
    private boolean persist;
    private @Nullable ExpiryOption expiry;
    private byte @Nullable [] expiryArgument;

    private StringOptions() {}

    static StringOptions ofSet(byte[][] arguments) {
        return parse(arguments, 3, Command.SET);
    }

    static StringOptions ofMSetEx(byte[][] arguments, int from) {
        return parse(arguments, from, Command.MSETEX);
    }

    static StringOptions ofGetEx(byte[][] arguments) {
        return parse(arguments, 2, Command.GETEX);
    }

    private static StringOptions parse(byte[][] arguments, int from, Command command) {
        StringOptions options = new StringOptions();
        for (int i = from; i < arguments.length; i++) {
            i = options.take(arguments, i, command);
        }
        return options;
    }

    /** Takes the option at {@code index} and returns the index of its last argument. */
    private int take(byte[][] arguments, int index, Command command) {
        boolean set = command != Command.GETEX;
        byte[] word = arguments[index];
        String option = word.length > LONGEST_OPTION ? "" : Ascii.string(word).toLowerCase(Locale.ROOT);
        switch (option) {
            case "nx" -> onlyIfAbsent = require(set && !onlyIfPresent);
            case "xx" -> onlyIfPresent = require(set && !onlyIfAbsent);
            case "ifeq", "ifne", "ifdeq", "ifdne" -> {
                Comparison comparison = Comparison.valueOf(option.toUpperCase(Locale.ROOT));
                require(command == Command.SET && !onlyIfAbsent && !onlyIfPresent);
                require(condition == null || condition.comparison() == comparison);
                require(index + 1 < arguments.length);
                condition = new ValueCondition(comparison, arguments[index + 1]);
                return index + 1;
            }
            case "get" -> get = require(command == Command.SET);
            case "keepttl" -> keepTtl = require(set && expiry == null);
            case "persist" -> persist = require(!set && expiry == null);
            case "ex", "px", "exat", "pxat" -> {
                ExpiryOption form = ExpiryOption.valueOf(option.toUpperCase(Locale.ROOT));
                require(!keepTtl && !persist && (expiry == null || expiry == form));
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
        if (present == null) {
            return !onlyIfPresent && (condition == null || condition.holdsForMissingKey());
        }
        return !onlyIfAbsent && (condition == null || condition.holds(Entries.bytesOf(present)));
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
        return expiry != null;
    }

    /** Whether the expiry is a point in time and not a duration. */
    boolean isAbsolute() {
        return expiry != null && expiry.isAbsolute();
    }

    /** The expiry in Unix milliseconds; {@link Entry#NO_EXPIRY} if there is none. */
    long expireAtMs(Call call) {
        return expiry == null || expiryArgument == null ? Entry.NO_EXPIRY : expiry.toUnixMs(call, expiryArgument);
    }
}
