package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.commands.WriteTracker;
import dev.rondo.server.cluster.shard.GracefulLeave;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.cluster.status.ClusterInfo;
import dev.rondo.server.cluster.status.ShardMetrics;
import dev.rondo.server.command.Clock;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.Ownership;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Metrics;
import dev.rondo.server.net.Listener;
import dev.rondo.server.psync.PrimaryRole;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.state.ReplicationSettings;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;

/** A node of a sharded cluster, in any commit mode. It serves some slots, and redirects clients for the others. */
abstract class ShardedNode extends ClusterNode {
    final ShardService shards;
    final GracefulLeave leave;

    /** @param hasAof whether the AOF gets the changes of the slots */
    ShardedNode(NodeSetup setup, Clock clock, SlotPositions positions, boolean hasAof) throws StartException {
        super(new CoreParts(setup, clock, setup.newShardedDatabases(), positions));
        UnaryOperator<byte[][]> keysOf = command -> core.commands().storedKeysOf(command);
        Journal journal = hasAof ? core.storage.aofJournal(keysOf, positions) : Journal.NONE;
        ShardService.StreamParts streams = new ShardService.StreamParts(
                ReplicationSettings.of(core.runtime).with(journal, core.engine.eventLoops()),
                this::streamLimitBytes,
                keysOf,
                applier(),
                new ClusterMessages(core.engine.broker()));
        this.shards = new ShardService(
                cluster,
                core.databases.get(0),
                setup.hooks().tombstoneBudget().get(),
                streams,
                core.engine.broker(),
                () -> TimeUnit.SECONDS.toNanos(config.get(Config.FORMER_SLOTS_TIMEOUT)),
                this::slotLeft);
        positions.keptBy(shards.replication());
        shards.replication().limitFullSyncs(() -> config.get(Config.COPY_RATE));
        core.publishThrough(shards);
        this.leave = new GracefulLeave(shards);
    }

    abstract WriteTracker newWriteTracker();

    /** Applies the effects of other nodes. */
    final EffectApplier applier() {
        return core.setup.hooks().effects().apply(core.replayer::apply);
    }

    /** Called, under the slot's lock, when this node no longer serves the slot. */
    final void slotLeft(Slot slot) {
        core.node().observers().load().left(slot);
    }

    /** Adds the sections of INFO. */
    void addTo(InfoSections info) {
        new ClusterInfo(
                        shards,
                        leave::isUnderWay,
                        () -> config.get(Config.COMMIT_MODE),
                        core.node().commitMode().stats())
                .addTo(info);
    }

    @Override
    public Ownership ownership() {
        return shards.ownership();
    }

    @Override
    public ClientPorts newPorts(NodeParts parts, PrimaryRole primaryRole) {
        return new ShardPorts(this, parts);
    }

    @Override
    public void addTo(Metrics metrics) {
        super.addTo(metrics);
        new ShardMetrics(shards).addTo(metrics);
    }

    @Override
    public void start(Listener listener) throws StartException, IOException, InterruptedException {
        super.start(listener);
        shards.exchangeClaims();
    }

    @Override
    public void startTasks() {
        shards.renewAllowances(core.engine.housekeeping()::every);
        core.engine
                .housekeeping()
                .every(Housekeeping.TICK_MS, () -> shards.replication().limitStreams(core.databases.memory()));
    }

    @Override
    public String describe() {
        return "cluster node " + cluster.self().id().hex();
    }

    @Override
    public void skipHandover() {
        leave.skipWaits();
    }

    /** Also sends the clients to the new primaries. */
    @Override
    void handOver(Listener listener, long timeoutMs, boolean isOrderly) {
        long leftMs = replicator().handOver(timeoutMs);
        if (isOrderly) {
            leave.redirectClients(leftMs, !listener.connections().isEmpty());
        }
    }
}
