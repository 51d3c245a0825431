package dev.rondo.server.types.string;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.encoding.StringValue;
import dev.rondo.server.resp.Ascii;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A condition on the string that a key has, as in SET and DELEX. Immutable.
 *
 * @param operand a string, or a digest of 16 hexadecimal digits in upper or lower case
 */
record ValueCondition(Comparison comparison, byte[] operand) {
    private static final int DIGEST_DIGITS = 16;

    /** The comparisons, by the names that requests use. */
    enum Comparison {
        /** The string is the operand. */
        IFEQ,
        /** The string is not the operand. */
        IFNE,
        /** The digest of the string is the operand. */
        IFDEQ,
        /** The digest of the string is not the operand. */
        IFDNE;

        private final String word = name().toLowerCase(Locale.ROOT);

        /** The comparison with this name, in upper or lower case; null if there is none. */
        static @Nullable Comparison named(byte[] name) {
            for (Comparison comparison : values()) {
                if (Arguments.is(name, comparison.word)) {
                    return comparison;
                }
            }
            return null;
        }
    }

    /** Whether SET creates a missing key. */
    boolean holdsForMissingKey() {
        return comparison == Comparison.IFNE || comparison == Comparison.IFDNE;
    }

    /**
     * Whether the string of a key meets the condition.
     *
     * @throws CommandException if the operand should be a digest and has another length
     */
    boolean holds(StringBytes string) {
        return switch (comparison) {
            case IFEQ -> string.hasBytes(operand);
            case IFNE -> !string.hasBytes(operand);
            case IFDEQ -> hasDigest(string);
            case IFDNE -> !hasDigest(string);
        };
    }

    private boolean hasDigest(StringBytes string) {
        if (operand.length != DIGEST_DIGITS) {
            throw new CommandException("ERR must be exactly " + DIGEST_DIGITS + " hexadecimal characters");
        }
        return Ascii.equalsIgnoreCase(operand, StringValue.digest(string));
    }
}
