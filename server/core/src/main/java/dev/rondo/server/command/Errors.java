package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import java.util.Locale;

/** Error replies of the dispatcher, in Redis's words. */
public final class Errors {
    public static final String NOT_ENOUGH_REPLICAS = "NOREPLICAS Not enough good replicas to write.";
    /** For writes without a key at the replica port. Writes with keys are redirected. */
    public static final String READ_ONLY_REPLICA = "READONLY You can't write against a read only replica.";

    public static final String NO_SUCH_CLIENT = "ERR No such client";
    public static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";
    public static final String WATCH_INSIDE_MULTI = "ERR WATCH inside MULTI is not allowed";
    public static final String NOT_BUSY = "NOTBUSY No scripts in execution right now.";
    public static final String NO_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";
    public static final String SLOT_NOT_SERVED = "CLUSTERDOWN Hash slot not served";
    public static final String CLUSTER_DISABLED = "ERR This instance has cluster support disabled";
    /** The beginning of a redirection; see {@link #moved}. */
    public static final String MOVED = "MOVED ";

    public static final String LOADING = "LOADING Redis is loading the dataset in memory";
    /** Tells a gateway that an earlier request for the slot was sent back, so that this one must not run before it. */
    public static final String BEHIND_ANOTHER = "TRYAGAIN An earlier request for the slot was sent back";

    public static final String QUARANTINED = "QUARANTINED A write to the key could not be replayed, so its value is"
            + " unknown. Delete or overwrite the key, or run rondo admin quarantine";

    private static final int MAX_ARGUMENT_CHARS = 128;

    public static final String OUT_OF_MEMORY = "OOM command not allowed when used memory > 'maxmemory'.";

    /** Does not begin with OOM, because clients take that to mean that nothing has changed. */
    public static final String REPLY_TOO_LARGE = "ERR The command has run, but there is no memory for its reply";

    public static final String HEAP_EXHAUSTED = "OOM command not allowed: the server is out of memory";

    public static final String SCRIPT_WITHOUT_ALLOW_OOM =
            "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'";

    private Errors() {}

    /** The error for other clients while a script or a function runs for too long. */
    public static String busy(boolean isFunction) {
        return "BUSY Redis is busy running a script. You can only call " + (isFunction ? "FUNCTION" : "SCRIPT")
                + " KILL or SHUTDOWN NOSAVE.";
    }

    public static String wrongArity(String fullName) {
        return "ERR wrong number of arguments for '" + fullName + "' command";
    }

    public static String unknownCommand(byte[][] arguments) {
        StringBuilder text = new StringBuilder("ERR unknown command '");
        text.append(cut(arguments[0])).append(arguments.length == 1 ? "'" : "', with args beginning with: ");
        int prefix = text.length();
        for (int i = 1; i < arguments.length && text.length() - prefix < MAX_ARGUMENT_CHARS; i++) {
            int room = MAX_ARGUMENT_CHARS - (text.length() - prefix);
            String argument = Ascii.cString(arguments[i]);
            text.append('\'')
                    .append(argument, 0, Math.min(argument.length(), room))
                    .append("' ");
        }
        return text.toString();
    }

    public static String unknownSubcommand(CommandSpec container, byte[] word) {
        return "ERR unknown subcommand '" + cut(word) + "'. Try "
                + container.name().toUpperCase(Locale.ROOT) + " HELP.";
    }

    /** The reply to an EXEC that can't run at all. It ends the transaction. */
    public static String execAborted(String error) {
        String reason = error.startsWith("ERR ") ? error.substring("ERR ".length()) : error;
        return "EXECABORT Transaction discarded because of: " + reason;
    }

    private static String cut(byte[] word) {
        String text = Ascii.cString(word);
        return text.length() > MAX_ARGUMENT_CHARS ? text.substring(0, MAX_ARGUMENT_CHARS) : text;
    }

    /** Another server's error for a message. If it does not know AUTH or HELLO, it repeats their arguments. */
    public static String withoutArguments(String error) {
        return error.replaceFirst("(?s), with args beginning with:.*", "");
    }

    public static String notWhileSubscribed(CommandSpec spec) {
        return "ERR Can't execute '" + spec.fullName()
                + "': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context";
    }

    /** Redirects a client to the node at {@code address}. */
    public static String moved(int slot, String address) {
        return MOVED + slot + " " + address;
    }

    public static boolean isMoved(String error) {
        return error.startsWith(MOVED);
    }

    /** Whether the error redirects a request for this slot. */
    public static boolean isMoved(String error, int slot) {
        return error.startsWith(moved(slot, ""));
    }
}
