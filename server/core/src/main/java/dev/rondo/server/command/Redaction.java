package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import java.util.function.ToIntFunction;

/**
 * Hides the secrets among the arguments of a command from MONITOR and the command logs. It must not rely on the syntax
 * of a request, because a malformed one can have a valid password too. So it may hide too much.
 */
@FunctionalInterface
public interface Redaction {
    /** Returns the arguments with secrets hidden. Does not change the given array. */
    byte[][] apply(byte[][] arguments);

    /** Hides the argument at this index and all later ones. */
    static Redaction from(int first) {
        return arguments -> hide(arguments.clone(), first, arguments.length);
    }

    /** Hides as many arguments behind each word as {@code secretsBehind} says. */
    static Redaction behindWords(ToIntFunction<byte[]> secretsBehind) {
        return arguments -> {
            byte[][] hidden = arguments.clone();
            for (int i = 1; i < arguments.length; i++) {
                hide(hidden, i + 1, i + 1 + secretsBehind.applyAsInt(arguments[i]));
            }
            return hidden;
        };
    }

    private static byte[][] hide(byte[][] arguments, int from, int to) {
        for (int i = from; i < Math.min(to, arguments.length); i++) {
            arguments[i] = Ascii.bytes("(redacted)");
        }
        return arguments;
    }
}
