package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;

/** Slots of tests with one thread, which holds all locks from the start. */
public final class Locked {
    private Locked() {}

    /** A slot that the calling thread has locked. */
    public static Slot slot(int index) {
        return lock(new Keyspace(NodeRuntime.system(), 0, DataTypes.STRINGS_ONLY).slot(index));
    }

    public static Slot lock(Slot slot) {
        slot.lock();
        return slot;
    }

    /** A database with all slots locked by the calling thread. */
    public static Keyspace keyspace() {
        return lock(new Keyspace(NodeRuntime.system(), 0, DataTypes.STRINGS_ONLY));
    }

    public static Keyspace lock(Keyspace keyspace) {
        keyspace.slots().forEach(Slot::lock);
        return keyspace;
    }
}
