package dev.rondo.server.client.session;

import dev.rondo.server.command.Call;
import dev.rondo.server.resp.ReplyWriter;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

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

    /** The options; null while tracking is off. */
    default @Nullable TrackingOptions options() {
        return null;
    }

    /** The prefixes that the client tracks, sorted by their bytes. */
    default Collection<byte[]> prefixes() {
        return List.of();
    }

    /** Whether CLIENT CACHING was given for the next command or transaction. */
    default boolean isCachingGiven() {
        return false;
    }

    default void giveCaching() {}

    /** Tells the client to forget all that it has cached. */
    default void invalidateAll() {}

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
