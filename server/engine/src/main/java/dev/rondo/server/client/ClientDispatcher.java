package dev.rondo.server.client;

import dev.rondo.server.command.DeferredCommand;
import dev.rondo.server.resp.ReplyWriter;
import java.util.function.Consumer;

/** Serves the event loop of a client. */
public interface ClientDispatcher {
    /** Writes the reply of a command that had to wait, and counts the command. Must run on the client's event loop. */
    void answerLate(DeferredCommand late, ReplyWriter reply, Consumer<ReplyWriter> answer);
}
