package dev.rondo.server.keyspace;

/** A client that waits for keys to change. Called under the slot's lock, so methods must only schedule work. */
public interface KeyWaiter {
    /** Whether the client is also notified when a key that it waits for is deleted. */
    boolean waitsForDeletion();

    /**
     * Called when keys that this or other clients wait for have changed, and the code that changed them did not serve
     * the clients.
     */
    void keysTouched(Slot slot);

    /** Called when the role of this node for the slot has changed. */
    void slotChanged(Slot slot);
}
