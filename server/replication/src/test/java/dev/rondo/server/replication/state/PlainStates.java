package dev.rondo.server.replication.state;

import dev.rondo.server.keyspace.Keyspace;

/** Makes the states of slots without everything else that belongs to the replication. */
public final class PlainStates {
    private PlainStates() {}

    public static SlotStates of(Keyspace keyspace) {
        return new SlotStates(keyspace);
    }
}
