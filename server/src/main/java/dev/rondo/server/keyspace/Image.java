package dev.rondo.server.keyspace;

/**
 * Keeps the state that a slot had at one moment, while the slot goes on changing; see {@link Slot#show}. Called under
 * the slot's lock, before each change.
 */
public interface Image {
    /** Called when the slot that shows this state is another one than before, after databases were swapped. */
    void movedTo(Slot home);

    /** Called before an entry changes, or when it was removed but is still as it was. */
    void changing(Entry entry);

    /** Called before a key is added. */
    void adding(byte[] key);

    /** Called before all entries are removed. Nobody changes them afterwards. */
    void clearing(Entry[] all);

    /** Whether the state of the entry is kept, so that the entry may differ from it. */
    boolean has(Entry entry);
}
