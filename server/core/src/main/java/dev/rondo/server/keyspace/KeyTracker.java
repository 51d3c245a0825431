package dev.rondo.server.keyspace;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client that caches the keys it has read, and is notified when they change. */
public interface KeyTracker {
    /**
     * Called when a key that this client has read was changed. The key is no longer tracked for the client. Called
     * under the slot's lock, so it must only schedule work.
     *
     * @param by the client that changed the key or found it expired; null if there is none
     */
    void changed(byte[] key, @Nullable Object by);

    /**
     * Called when all keys were deleted.
     *
     * @param by the client that deleted them; null if no client did
     */
    void flushed(@Nullable Object by);

    /**
     * Called by any thread when keys that this client has read are no longer tracked, whether they have changed or not.
     */
    void untracked(List<byte[]> keys);
}
