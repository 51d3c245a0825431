package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.memory.MemoryLimits;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.memory.MemoryReservations;
import dev.rondo.server.memory.MemoryUsage;
import dev.rondo.server.memory.SnapshotBudget;
import dev.rondo.server.memory.SyncBudget;

/**
 * The parts that manage the memory of a node. All slots of all databases share them. To learn whether memory allows
 * something, ask the {@link #policy}. Thread-safe.
 */
public final class NodeMemory {
    private final NodeRuntime runtime;
    private final MemoryUsage usage = new MemoryUsage();
    private final MemoryLimits limits = new MemoryLimits();
    private final MemoryPolicy policy = new MemoryPolicy(usage, limits);
    private final Allocator allocator;
    private final EvictionState eviction;
    private final MemoryReservations reservations;
    private final SyncBudget syncBudget = new SyncBudget(policy);
    private final SnapshotBudget snapshotBudget;
    private final QuarantineCount quarantined = new QuarantineCount();
    private volatile boolean hasRunOut;

    public NodeMemory(NodeRuntime runtime) {
        this.runtime = runtime;
        this.allocator = new Allocator(runtime, policy);
        this.eviction = new EvictionState(runtime, limits);
        this.reservations = new MemoryReservations(policy, allocator::freeFlushedFor);
        this.snapshotBudget = new SnapshotBudget(policy, usage, runtime::nanoTime);
    }

    public MemoryPolicy policy() {
        return policy;
    }

    public MemoryUsage usage() {
        return usage;
    }

    public MemoryLimits limits() {
        return limits;
    }

    public Allocator allocator() {
        return allocator;
    }

    public EvictionState eviction() {
        return eviction;
    }

    public MemoryReservations reservations() {
        return reservations;
    }

    /** The room for the data that other nodes send to make a replica complete. */
    public SyncBudget syncBudget() {
        return syncBudget;
    }

    /** The room for the old values that snapshots have yet to write. */
    public SnapshotBudget snapshotBudget() {
        return snapshotBudget;
    }

    public QuarantineCount quarantined() {
        return quarantined;
    }

    /** Maxmemory and the rules of eviction. */
    public EvictionRules rules() {
        return limits.rules();
    }

    /** Sets the rules. What eviction has learned under other rules is forgotten. */
    public void rules(EvictionRules newRules) {
        if (!newRules.equals(limits.rules())) {
            limits.rules(newRules);
            eviction.ghosts().clear();
        }
    }

    /** Called if this node has failed to apply a write of its cluster. A lack of memory then stops the node. */
    public void applyFailed(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            hasRunOut = true;
        }
    }

    /** Whether this node had no memory for a write of its cluster. */
    public boolean hasRunOut() {
        return hasRunOut;
    }

    public NodeRuntime runtime() {
        return runtime;
    }
}
