package dev.rondo.server.scripting;

import dev.rondo.server.resp.ReplyWriter;
import org.jspecify.annotations.Nullable;

/** The server, as a running script can use it. The thread that runs the script calls these methods. */
public interface ScriptHost {
    /**
     * Runs a command for the script.
     *
     * @param reply receives the reply of the command, in the protocol that the script has selected
     * @throws ScriptMovesException if the command would have to wait; it has not done anything then
     * @return the reason if the command was refused, with a code after a '-' or without a code; null if it ran
     */
    @Nullable String call(byte[][] command, ReplyWriter reply);

    /**
     * Whether the client may run a command.
     *
     * @throws ScriptException if there is no such command, or none with this number of arguments
     */
    boolean mayRun(byte[][] command) throws ScriptException;

    /**
     * Called when the script begins. {@code interrupt} makes the interpreter call {@link #isKilled} soon. Any thread
     * may run it.
     */
    default void begins(Runnable interrupt) {}

    /** The memory that the data of the node leaves for all running scripts together. */
    default long freeBytes() {
        return Long.MAX_VALUE;
    }

    /** Whether the script must end now. The interpreter calls this from time to time. */
    boolean isKilled();
}
