package dev.rondo.server.replication.primary;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;

/**
 * The number of replicas that every slot of this node has. It is counted at most ten times a second, because many
 * clients may ask. It takes no slot's lock, because transactions ask while they hold such locks. Thread-safe.
 */
public final class MinReplicas implements IntSupplier {
    private static final long VALID_NS = 100_000_000;

    private final Keyspace keyspace;
    private final InSyncReplicas inSyncReplicas;
    private final LongSupplier nanoTime;
    private long countedAtNs; // guarded by this
    private int replicas; // guarded by this

    public MinReplicas(Keyspace keyspace, InSyncReplicas inSyncReplicas, LongSupplier nanoTime) {
        this.keyspace = keyspace;
        this.inSyncReplicas = inSyncReplicas;
        this.nanoTime = nanoTime;
        this.countedAtNs = nanoTime.getAsLong() - VALID_NS;
    }

    @Override
    public synchronized int getAsInt() {
        long nowNs = nanoTime.getAsLong();
        if (nowNs - countedAtNs >= VALID_NS) {
            replicas = count();
            countedAtNs = nowNs;
        }
        return replicas;
    }

    private int count() {
        int least = Integer.MAX_VALUE;
        for (int i = 0; i < KeySlot.SLOTS && least > 0; i++) {
            if (keyspace.slot(i).isPrimary()) {
                least = Math.min(least, inSyncReplicas.countInSync(i));
            }
        }
        return least == Integer.MAX_VALUE ? 0 : least;
    }
}
