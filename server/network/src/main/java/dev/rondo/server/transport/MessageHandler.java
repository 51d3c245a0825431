package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import java.io.IOException;

/** Takes the messages of one {@link Purpose}. */
@FunctionalInterface
public interface MessageHandler {
    /**
     * Called for the messages of one node in order, one at a time. An event loop makes the calls for {@link
     * Purpose#CONTROL}. For the other purposes each node has its own thread, so blocking holds up only that node.
     *
     * @param message belongs to the handler. For {@link Purpose#REPLICATION}, it is valid only until this returns
     * @throws IOException if the message is invalid. The transport logs this, and goes on with the next one
     */
    void received(Identity from, byte[] message, int length) throws IOException;
}
