package dev.rondo.server.client;

import dev.rondo.server.command.Call;
import dev.rondo.server.resp.ReplyWriter;

/** The state of client-side caching (CLIENT TRACKING) for one client. */
public interface ClientCache {
    /** Records the keys of a command that reads. Called after the command, while its slots are still locked. */
    void remember(Call call);

    /**
     * Called when {@code reply} contains the answer to the client's request. May append invalidation messages for keys
     * that the request has changed.
     */
    void answered(Client self, ReplyWriter reply);

    /** Disables client-side caching. */
    void stop();

    /** Called when the client is gone. */
    void close();

    /** The id of the client that receives the invalidation messages: 0 for this client, -1 for none. */
    long redirection();

    /** The flags that CLIENT LIST shows for client-side caching. */
    String flags();
}
