package dev.rondo.server.dispatch;

import dev.rondo.server.command.Arguments;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.function.ToIntFunction;

/**
 * Hides secrets in the arguments of commands that MONITOR or the command logs show. It does not rely on the syntax of a
 * request, because a malformed one can have a valid password too. So it may hide too much. Pure functions.
 */
final class Redaction {
    private static final byte[] REDACTED = Ascii.bytes("(redacted)");

    private Redaction() {}

    /** Returns the arguments with secrets hidden, in a new array if there are any. */
    static byte[][] of(CommandSpec spec, byte[][] arguments) {
        return switch (spec.fullName()) {
            case "auth" -> hideFrom(1, arguments);
            case "acl|setuser", "acl|deluser", "acl|getuser", "rondo|pass" -> hideFrom(2, arguments);
            case "command|getkeys", "command|getkeysandflags" -> hideFrom(3, arguments); // any request can follow
            case "acl|dryrun" -> hideFrom(4, arguments);
            case "hello" -> hideBehindWords(arguments, word -> Arguments.is(word, "auth") ? 2 : 0);
            case "migrate" -> hideBehindWords(arguments, Redaction::secretsOfMigrateOption);
            case "config|set" -> hideBehindWords(arguments, Redaction::secretsOfDirective);
            default -> arguments;
        };
    }

    private static byte[][] hideFrom(int first, byte[][] arguments) {
        byte[][] hidden = arguments.clone();
        Arrays.fill(hidden, Math.min(first, hidden.length), hidden.length, REDACTED);
        return hidden;
    }

    /** Hides as many arguments behind each word as {@code secretsBehind} says. */
    private static byte[][] hideBehindWords(byte[][] arguments, ToIntFunction<byte[]> secretsBehind) {
        byte[][] hidden = arguments.clone();
        for (int i = 1; i < arguments.length; i++) {
            int end = Math.min(arguments.length, i + 1 + secretsBehind.applyAsInt(arguments[i]));
            Arrays.fill(hidden, i + 1, end, REDACTED);
        }
        return hidden;
    }

    private static int secretsOfMigrateOption(byte[] word) {
        if (Arguments.is(word, "auth2")) {
            return 2;
        }
        return Arguments.is(word, "auth") ? 1 : 0;
    }

    private static int secretsOfDirective(byte[] name) {
        Directive<?> directive = Config.find(Ascii.string(name));
        return directive != null && directive.isSecret() ? 1 : 0;
    }
}
