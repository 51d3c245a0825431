package dev.rondo.server.command;

import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;

/**
 * A command that replies later than it runs. It is counted when it replies, with its working time but without its
 * waiting time. Only one thread uses it at a time: the client's event loop, or the thread that does the rest of the
 * work.
 */
public final class DeferredCommand {
    private final Caller caller;
    private final CommandSpec spec;
    private final byte[][] arguments;
    private long tookNs;
    private long elsewhereNs;
    private boolean refused;

    DeferredCommand(Caller caller, CommandSpec spec, byte[][] arguments) {
        this.caller = caller;
        this.spec = spec;
        this.arguments = arguments;
    }

    public Caller caller() {
        return caller;
    }

    public CommandSpec spec() {
        return spec;
    }

    public byte[][] arguments() {
        return arguments;
    }

    public long tookNs() {
        return tookNs;
    }

    /** Adds to the working time of the command. */
    public void took(long ns) {
        tookNs += ns;
    }

    /** Like {@link #took}, for work that has not held up the event loop. */
    public void tookElsewhere(long ns) {
        took(ns);
        elsewhereNs += ns;
    }

    /** The part of {@link #tookNs} that has not held up the event loop. */
    public long elsewhereNs() {
        return elsewhereNs;
    }

    /** Whether the client was not allowed to run the rest of the command. The command then counts as rejected. */
    public boolean isRefused() {
        return refused;
    }

    public void refuse() {
        refused = true;
    }

    /**
     * Writes the reply and counts the command. Must run on the client's event loop, when {@code reply} is available for
     * this command.
     */
    public void answer(ReplyWriter reply, Consumer<ReplyWriter> answer) {
        caller.answerLate(this, reply, answer);
    }
}
