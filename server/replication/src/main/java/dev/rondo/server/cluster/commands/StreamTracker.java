package dev.rondo.server.cluster.commands;

import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.persistence.aof.Aof;
import dev.rondo.server.replication.primary.ReplicationProgress;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Also tracks writes in the streams to the replicas. The writes of a client may be in slots with different replicas.
 */
public final class StreamTracker extends AofTracker {
    /** How often waiting clients check which replicas follow the slots. */
    private static final long LOOK_MS = 100;

    private final ShardService shards;
    private final AtomicBoolean isLookScheduled = new AtomicBoolean();

    public StreamTracker(Aof aof, ShardService shards) {
        super(aof, () -> 0);
        this.shards = shards;
    }

    @Override
    public Writes writesOf(Client client) {
        BitSet written = client.writtenSlots();
        ReplicationProgress progress = shards.replication().progress(written == null ? new BitSet() : written);
        return writesSoFar(progress::replicas, progress::lookAnew);
    }

    @Override
    public void whenProgressed(Runnable action) {
        super.whenProgressed(action);
        shards.replication().whenAcknowledged(action);
    }

    @Override
    public void lookAgainSoon(Runnable action) {
        if (!isLookScheduled.get() && !isLookScheduled.getAndSet(true)) {
            shards.cluster().tasks().after(LOOK_MS, () -> {
                isLookScheduled.set(false);
                action.run();
            });
        }
    }
}
