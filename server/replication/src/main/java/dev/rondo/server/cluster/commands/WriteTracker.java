package dev.rondo.server.cluster.commands;

import dev.rondo.server.client.Client;
import org.jspecify.annotations.Nullable;

/** Tells WAIT and WAITAOF how far the writes of a client have come. Each way to replicate has one. Thread-safe. */
public interface WriteTracker {

    /** The writes of a client up to some moment. */
    interface Writes {
        /** The number of replicas that each of the writes has reached. */
        int replicasThatReceived();

        int replicasThatSynced();

        boolean isSyncedLocally();

        /** Checks which replicas follow the slots now. See {@link WriteTracker#lookAgainSoon}. */
        default void lookAnew() {}
    }

    /** Returns null if this node is a replica. */
    @Nullable Writes writesOf(Client client);

    /** Whether this node writes a log at the moment. */
    boolean hasLog();

    /** Adds an action that runs when writes may have come further. It must not block. */
    void whenProgressed(Runnable action);

    /** Runs an action after a short time, if the replicas can change without any progress. */
    default void lookAgainSoon(Runnable action) {}
}
