package dev.rondo.server.acl;

import dev.rondo.server.resp.Ascii;

/**
 * The reason why a user may not run a request.
 *
 * @param at the index of the argument that is the denied database, key or channel; 0 if the command was denied
 */
public record Denial(Reason reason, int at) {
    /** What was denied. If several selectors deny a request for different reasons, the last in this order counts. */
    public enum Reason {
        DATABASE("database", "no permission"),
        COMMAND("command", "no permission to execute the command or subcommand"),
        KEY("key", "no permission to touch the specified keys"),
        CHANNEL("channel", "no permission to access one of the channels used as arguments"),
        /** A login with a wrong name or password. */
        AUTH("auth", "no permission"),
        /** A certificate that names no enabled user. */
        TLS_CERT("tls-cert", "no permission");

        private final String logName;
        private final String atExec;

        Reason(String logName, String atExec) {
            this.logName = logName;
            this.atExec = atExec;
        }

        /** The name in ACL LOG. */
        public String logName() {
            return logName;
        }

        /** What EXEC reports about a command that is no longer allowed. */
        public String atExec() {
            return atExec;
        }
    }

    static final Denial LEAST = new Denial(Reason.DATABASE, 0);

    /** Returns the denial to report if another selector has denied the request too. */
    Denial orWorse(Reason otherReason, int otherAt) {
        int order = otherReason.compareTo(reason);
        return order > 0 || order == 0 && otherAt > at ? new Denial(otherReason, otherAt) : this;
    }

    /** The message for the user. It does not repeat the key or channel. */
    public String sentence(User user, CommandMetadata command) {
        return switch (reason) {
            case DATABASE -> "No permissions to access database";
            case COMMAND, AUTH, TLS_CERT ->
                "User " + user.name() + " has no permissions to run the '" + command.name() + "' command";
            case KEY -> "No permissions to access a key";
            case CHANNEL -> "No permissions to access a channel";
        };
    }

    /** The message for an administrator. It names the key or channel. */
    public String detailedSentence(User user, CommandMetadata command, byte[][] arguments) {
        if (reason == Reason.DATABASE) {
            return "User " + user.name() + " has no permissions to access database " + Ascii.string(arguments[at]);
        }
        return reason == Reason.COMMAND
                ? sentence(user, command)
                : "User " + user.name() + " has no permissions to access the '" + Ascii.string(arguments[at]) + "' "
                        + reason.logName;
    }
}
