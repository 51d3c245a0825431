package dev.rondo.server.keyspace;

import org.jspecify.annotations.Nullable;

/** Listens to the changes of all keys of a node. Called under the slot's lock, so methods must only schedule work. */
public interface ChangeListener {
    /**
     * Called when a key was changed or removed.
     *
     * @param by the client that changed the key; null if no client did
     */
    void changed(byte[] key, @Nullable Object by);

    /** Called when changes of many keys may go unreported, or already have. */
    void changesMissed();
}
