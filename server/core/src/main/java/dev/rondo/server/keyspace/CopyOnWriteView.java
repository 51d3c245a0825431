package dev.rondo.server.keyspace;

import java.util.function.Supplier;

/**
 * Keeps the state that a slot had at one moment, while the slot goes on changing; see {@link Slot#attach}. Called
 * under the slot's lock, before each change.
 */
public interface CopyOnWriteView {
    /** Locks and returns the slot that shows a view. Until then, a client can move the view to another slot. */
    static Slot lock(Supplier<Slot> home) {
        while (true) {
            Slot slot = home.get();
            slot.lock();
            if (slot == home.get()) {
                return slot;
            }
            slot.unlock();
        }
    }

    /** Called when the view is attached to another slot than before, after databases were swapped. */
    void movedTo(Slot home);

    /** Called before an entry changes, or when it was removed but is still as it was. */
    void changing(Entry entry);

    /** Called when a key has lost a value that was not packed, and the memory of the node no longer includes it. */
    default void dropped(Entry entry) {}

    /**
     * Called when all entries are removed. Nobody changes them afterwards.
     *
     * @param bytes their memory. That of the node no longer includes it
     */
    void clearing(ClearedEntries all, long bytes);

    /** Whether the state of the entry is kept, so that the entry may differ from it. */
    boolean has(Entry entry);
}
