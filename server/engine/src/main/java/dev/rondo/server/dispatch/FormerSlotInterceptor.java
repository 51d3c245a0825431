package dev.rondo.server.dispatch;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.resp.ReplyWriter;

/** Lets other nodes answer for slots that have left this one. Belongs to one event loop. */
public interface FormerSlotInterceptor {
    FormerSlotInterceptor NONE = new FormerSlotInterceptor() {
        @Override
        public void noteRequest(Client client, CommandSpec spec) {
            // No slot ever leaves.
        }

        @Override
        public boolean isNeeded(Client client, CommandSpec spec, byte[][] arguments) {
            return false;
        }

        @Override
        public void intercept(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
            throw new IllegalStateException("no slot ever leaves");
        }

        @Override
        public boolean interceptsRead(Client client, CommandSpec spec, byte[][] arguments) {
            return false;
        }
    };

    /** Called when a command on all keys begins. */
    void noteRequest(Client client, CommandSpec spec);

    /** Whether the slots that this node serves are not enough for the request. It may run twice if they are not. */
    boolean isNeeded(Client client, CommandSpec spec, byte[][] arguments);

    /** Answers or suspends the request. */
    void intercept(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply);

    /** Called for each command of a client that has sent READONLY. Returns true if it has suspended the request. */
    boolean interceptsRead(Client client, CommandSpec spec, byte[][] arguments);
}
