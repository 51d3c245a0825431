package dev.rondo.compat.differential;

import dev.rondo.compat.testkit.resp.Escaped;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * A command to send, with the rule for comparing its replies.
 *
 * @param args name and arguments, binary-safe: one char per byte
 */
public record Command(List<String> args, ReplyRule rule) {
    public Command {
        args = List.copyOf(args);
    }

    /** The command's name in upper case. */
    public String name() {
        return args.isEmpty() ? "" : args.get(0).toUpperCase(Locale.ROOT);
    }

    /**
     * Whether this command can be a login. If a login fails while other replies wait to be sent, as in a pipeline or a
     * transaction, redis-server 7.2 never answers it. So logins must be sent alone.
     */
    boolean mayLogIn() {
        return name().equals("AUTH") || name().equals("HELLO");
    }

    /** Whether this is a login. If it fails in a transaction, the model's reply to EXEC is incomplete. */
    boolean hasPassword() {
        return name().equals("AUTH") || name().equals("HELLO") && has("AUTH");
    }

    /** Whether an argument matches a regular expression, in any case. */
    boolean has(String expression) {
        return args.stream()
                .skip(1)
                .anyMatch(Pattern.compile("(?is)" + expression).asMatchPredicate());
    }

    /** Whether EXAT or PXAT has one of the past times that {@link Args} draws. */
    boolean hasPastTime() {
        return has("[EP]XAT") && has("1|160{8,11}");
    }

    /** Whether a transaction is open after this command. A refused EXEC ends one too. */
    boolean leavesTransactionOpen(boolean wasOpen) {
        return switch (name()) {
            case "MULTI" -> wasOpen || args.size() == 1;
            case "DISCARD", "RESET" -> wasOpen && args.size() > 1;
            case "EXEC" -> false;
            default -> wasOpen;
        };
    }

    Command withArgs(List<String> other) {
        return new Command(other, rule);
    }

    /** Returns a form that can be pasted into redis-cli. */
    @Override
    public String toString() {
        return args.stream()
                .map(arg -> arg.matches("[!#-\\[\\]-~]+") ? arg : Escaped.quoted(arg))
                .collect(Collectors.joining(" "));
    }

    /**
     * Whether the command may use another database than 0. A cluster of Rondo allows that, and one of Redis does not.
     */
    boolean namesOtherDatabase() {
        return switch (name()) {
            case "MOVE" -> true;
            case "SELECT" -> args.size() == 2 && !args.get(1).equals("0");
            case "COPY" -> args.stream().anyMatch("DB"::equalsIgnoreCase);
            default -> false;
        };
    }
}
