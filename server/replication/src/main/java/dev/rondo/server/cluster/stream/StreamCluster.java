package dev.rondo.server.cluster.stream;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.bus.ClusterListener;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.MembershipListener;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.cluster.shard.GracefulLeave;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.cluster.status.SlotCounts;
import dev.rondo.server.cluster.table.DiskCapacity;
import dev.rondo.server.cluster.table.MemoryReporter;
import dev.rondo.server.cluster.table.PlannerAuthority;
import dev.rondo.server.cluster.table.SlotDisk;
import dev.rondo.server.cluster.table.SlotInventoryCollector;
import dev.rondo.server.config.StartException;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.replication.Replication;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Replicates the slots of this node over streams, as the coordinator's tables say. Only a lease keeps the node from
 * serving after the others have replaced it. Thread-safe.
 */
public final class StreamCluster implements Replicator {
    private static final long RETRY_MS = 500;
    private static final long MEMORY_PERIOD_MS = 1000;

    /**
     * The lease lasts for half of the heartbeat timeout. Heartbeats come four times in that timeout, so the lease
     * always ends before other nodes can take this node for dead.
     */
    private static final long LEASE_PER_HEARTBEAT_TIMEOUT_NS = 500_000;

    private final ShardService shards;
    private final ClusterService cluster;
    private final NodeRuntime runtime;
    private final GracefulLeave leave;
    private final Path folder;
    private final SlotDisk disk;
    private final SlotInventoryCollector inventory;
    private final DiskCapacity diskCapacity;
    private final DiskWatch diskWatch;
    private final MemoryReporter memory;
    private final CompletableFuture<LeaseRenewal> leaseRenewal = new CompletableFuture<>();
    private volatile @Nullable KeptTables tables; // null until the slots are loaded

    /** @param folder the node's data folder */
    public StreamCluster(ShardService shards, GracefulLeave leave, Path folder, SlotDisk disk) {
        this.shards = shards;
        this.cluster = shards.cluster();
        this.runtime = cluster.runtime();
        this.leave = leave;
        this.folder = folder;
        this.disk = disk;
        Replication replication = shards.replication();
        this.inventory = new SlotInventoryCollector(replication);
        this.diskCapacity = new DiskCapacity(runtime);
        this.diskWatch = new DiskWatch(state -> cluster.bus().setState(state));
        this.memory = new MemoryReporter(shards.keyspace(), replication.refusedSyncs(), diskCapacity::bytes);
        PlannerAuthority authority = new PlannerAuthority(
                runtime,
                cluster.self().id(),
                replication,
                shards.roles(),
                shards.awayMembers(),
                shards.clientRouting(),
                inventory,
                memory,
                cluster::table,
                this::publish);
        cluster.governBy(authority);
        shards.waitFor(authority);
        cluster.addListener(new LeaseEvents());
    }

    private void publish(SlotTable next) {
        cluster.publish(next);
        requireNonNull(tables).keepSoon();
    }

    /** Decides whether the disk lets this node have slots. */
    public DiskWatch diskWatch() {
        return diskWatch;
    }

    public DiskCapacity diskCapacity() {
        return diskCapacity;
    }

    @Override
    public void load() throws StartException {
        disk.load();
        tables = new KeptTables(cluster, folder, disk);
        cluster.streams().throttleBy(disk::awaitRoom);
        inventory.areKept = disk::isOn;
    }

    @Override
    public void join(BusConfig config, UnaryOperator<ClusterListener> seam) throws IOException, InterruptedException {
        KeptTables kept = requireNonNull(tables);
        shards.roles().isStarting(true);
        cluster.connect(config, kept.known(), seam);
        leaseRenewal.complete(new LeaseRenewal(
                runtime,
                shards.ownership().lease(),
                config.heartbeatTimeoutMs() * LEASE_PER_HEARTBEAT_TIMEOUT_NS,
                cluster.bus()::checkMembership));
        cluster.awaitPlace();
        kept.begin();
        cluster.tasks().repeat(shards.roles()::requestMissing, RETRY_MS);
        cluster.tasks().repeat(this::reportMemory, MEMORY_PERIOD_MS);
    }

    private void reportMemory() {
        if (memory.hasChanged() || inventory.awaitsDisk()) {
            cluster.bus().inventoryChanged();
        }
    }

    /** From now on the node fetches its replicas, and so can get slots. */
    @Override
    public void markStarted() {
        shards.roles().isStarting(false);
        cluster.tasks().after(0, shards.roles()::requestMissing);
    }

    @Override
    public void watchBy(Watchdog watchdog) {
        watchdog.watch("slot-sync", shards.replication()::execute);
    }

    // ---- health ----

    @Override
    public @Nullable String outage() {
        return shards.ownership().lease().isOver(runtime.nanoTime(), runtime.wallMs())
                ? "The node asks the others whether they have replaced it."
                : null;
    }

    @Override
    public @Nullable String whyUndependable() {
        String ofDisk = diskWatch.outage();
        return ofDisk == null && shards.ownership().isReplaced()
                ? "The other nodes have replaced this one, and it has not returned yet."
                : ofDisk;
    }

    @Override
    public @Nullable String pendingWork() {
        if (shards.ownership().nextDue(0) >= 0) {
            return "The node is about to serve more slots.";
        }
        int incomplete = SlotCounts.of(shards.keyspace()).incomplete();
        if (incomplete > 0) {
            return "Replicas of " + incomplete + " slots are not complete on this node yet.";
        }
        if (shards.replication().lacksReplicas()) {
            return "The slots of this node do not have all their replicas on other nodes yet.";
        }
        return isAnyoneLeaving(cluster.table()) ? "A node is leaving." : null;
    }

    /** Whether a node that leaves the cluster still has slots to give up. */
    static boolean isAnyoneLeaving(SlotTable table) {
        return table.anyRun(first -> table.owners(first).stream()
                .anyMatch(owner -> owner.weight() == 0 && !table.target(first).contains(owner)));
    }

    // ---- the end ----

    @Override
    public boolean prepareRestart() {
        return leave.handOverAll();
    }

    @Override
    public boolean retire(long timeoutMs) {
        return leave.leave(timeoutMs);
    }

    @Override
    public void stay() {
        leave.stay();
    }

    @Override
    public long handOver(long timeoutMs) {
        return leave.handOver(timeoutMs);
    }

    @Override
    public void close() {
        leaseRenewal.thenAccept(LeaseRenewal::close);
    }

    private final class LeaseEvents implements MembershipListener {
        @Override
        public void mayBeExcluded() {
            leaseRenewal.thenAccept(LeaseRenewal::end);
        }

        @Override
        public void membershipConfirmed(long trueAtNs) {
            shards.awayMembers().selfReturned(runtime.wallMs());
            leaseRenewal.thenAccept(renewal -> renewal.restore(trueAtNs));
        }
    }
}
