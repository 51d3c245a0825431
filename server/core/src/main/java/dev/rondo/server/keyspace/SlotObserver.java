package dev.rondo.server.keyspace;

/**
 * Called under the slot's lock for every change of the slot's contents. It may
 * {@linkplain SlotListeners#unobserve remove} itself during a call.
 */
public interface SlotObserver {
    /** Called when the key was changed or removed. */
    void touched(byte[] key);

    /** Called when all keys were removed, or any key may have changed. */
    void cleared();
}
