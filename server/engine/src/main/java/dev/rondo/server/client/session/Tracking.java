package dev.rondo.server.client.session;

import dev.rondo.server.command.Call;
import dev.rondo.server.resp.ReplyWriter;

/** The state of client-side caching (CLIENT TRACKING) for one client. */
public interface Tracking {
    /** For a client that has never switched tracking on. */
    Tracking NONE = new Tracking() {};

    /** Records the keys of a command that reads. Called after the command, while its slots are still locked. */
    default void remember(Call call) {}

    /**
     * Called when {@code reply} contains the answer to the client's request. May append invalidation messages for keys
     * that the request has changed.
     */
    default void answered(ReplyWriter reply) {}

    /** Disables client-side caching. */
    default void stop() {}

    /** Called when the client is gone. */
    default void close() {}

    /** The id of the client that receives the invalidation messages: 0 for this client, -1 for none. */
    default long redirection() {
        return -1;
    }

    /** The flags that CLIENT LIST shows for client-side caching. */
    default String flags() {
        return "";
    }

    /** The memory of the tracked prefixes. Any thread may call it. */
    default long bytes() {
        return 0;
    }
}
