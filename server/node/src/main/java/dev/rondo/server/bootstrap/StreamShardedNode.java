package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.cluster.commands.StreamTracker;
import dev.rondo.server.cluster.commands.WriteTracker;
import dev.rondo.server.cluster.safety.Surveyor;
import dev.rondo.server.cluster.stream.StreamCluster;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.engine.ConfiguredUsers;
import dev.rondo.server.engine.Housekeeping;
import dev.rondo.server.net.Listener;
import java.io.IOException;

/** A sharded node in commit mode {@code async} or {@code replica}: streams to the next replicas, and an AOF. */
final class StreamShardedNode extends ShardedNode {
    private static final int DISK_CHECK_MS = 5000;

    private final StreamCluster streams;

    StreamShardedNode(NodeSetup setup) throws StartException {
        this(setup, new SlotPositions());
    }

    private StreamShardedNode(NodeSetup setup, SlotPositions positions) throws StartException {
        super(setup, setup.wallClock(), positions, /* hasAof= */ true);
        this.streams = new StreamCluster(shards, leave, core.folder(), new AofSlotDisk(core, positions));
    }

    @Override
    Replicator replicator() {
        return streams;
    }

    @Override
    public CommitMode newCommitMode() {
        return core.storage.commits(shards.replication().replicaMode(new ConfiguredCommits(config)));
    }

    @Override
    public BackupCluster backupCluster() {
        return new ShardBackups(cluster, () -> cluster.table().clusterId(), null);
    }

    @Override
    WriteTracker newWriteTracker() {
        return new StreamTracker(core.storage.aof(), shards);
    }

    @Override
    Surveyor newSurveyor() {
        return Surveyor.ofStreams(cluster, () -> config.get(Config.REPLICAS));
    }

    @Override
    public void prepare(ConfiguredUsers users) throws StartException {
        super.prepare(users);
        if (config.keepsAof()) { // the first report decides how far this node is filled
            streams.diskCapacity().measureNow(config.dir(), core.databases.memory());
        }
    }

    @Override
    public void start(Listener listener) throws StartException, IOException, InterruptedException {
        super.start(listener);
        if (!config.keepsAof() && shards.roles().hasBegunSlots()) {
            FolderChecks.checkEmptyStart(config);
        }
    }

    @Override
    public void startTasks() {
        super.startTasks();
        core.engine
                .housekeeping()
                .every(
                        Housekeeping.TICK_MS,
                        () -> streams.diskWatch().tick(core.storage.aof().failure(), core.runtime.nanoTime()));
        core.engine
                .housekeeping()
                .every(
                        DISK_CHECK_MS,
                        () -> streams.diskCapacity()
                                .measure(config.keepsAof() ? config.dir() : null, core.databases.memory()));
    }
}
