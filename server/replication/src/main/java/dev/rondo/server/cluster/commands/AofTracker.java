package dev.rondo.server.cluster.commands;

import dev.rondo.server.client.Client;
import dev.rondo.server.persistence.aof.Aof;
import java.util.function.IntSupplier;

/** Tracks writes in the AOF of this node. No replica counts as synced, so a request for one waits until its timeout. */
public class AofTracker implements WriteTracker {
    private final Aof aof;
    private final IntSupplier replicas;

    /** @param replicas the number of replicas that have every acknowledged write */
    public AofTracker(Aof aof, IntSupplier replicas) {
        this.aof = aof;
        this.replicas = replicas;
    }

    @Override
    public Writes writesOf(Client client) {
        return writesSoFar(replicas, () -> {});
    }

    final Writes writesSoFar(IntSupplier reached, Runnable look) {
        long position = aof.position();
        return new Writes() {
            @Override
            public int replicasThatReceived() {
                return reached.getAsInt();
            }

            @Override
            public int replicasThatSynced() {
                return 0;
            }

            @Override
            public boolean isSyncedLocally() {
                return aof.isOn() && !aof.isBeginning() && aof.synced() >= position;
            }

            @Override
            public void lookAnew() {
                look.run();
            }
        };
    }

    @Override
    public boolean hasLog() {
        return aof.isOn() || aof.isBeginning();
    }

    @Override
    public void whenProgressed(Runnable action) {
        aof.whenChanged(action);
    }
}
