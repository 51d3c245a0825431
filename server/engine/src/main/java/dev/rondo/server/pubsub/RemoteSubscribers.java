package dev.rondo.server.pubsub;

import dev.rondo.server.keyspace.Key;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a node knows of the subscribers of channels and patterns on the other nodes. Thread-safe; never blocks. */
public interface RemoteSubscribers {
    /** For clients that see only their own node. */
    RemoteSubscribers NONE = new RemoteSubscribers() {};

    /** Called after the number of subscribers of a name has changed on this node. */
    default void changed(Kind kind, Key name) {}

    /** Completes when the other nodes know the changes so far, or have taken too long. */
    default CompletableFuture<?> whenAnnounced() {
        return CompletableFuture.completedFuture(true);
    }

    /** Why the numbers are incomplete; null if they cover all nodes. */
    default @Nullable String problem() {
        return null;
    }

    default long subscribers(byte[] channel) {
        return 0;
    }

    /** The subscribers of a channel, and those of all patterns that match it. */
    default long receivers(byte[] channel) {
        return 0;
    }

    /** The names with subscribers, once for each node. */
    default Stream<byte[]> names(Kind kind) {
        return Stream.empty();
    }
}
