package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.bootstrap.directives.ConfiguredCommits;
import dev.rondo.server.cluster.Replicator;
import dev.rondo.server.cluster.commands.AofTracker;
import dev.rondo.server.cluster.commands.WriteTracker;
import dev.rondo.server.cluster.safety.Surveyor;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.config.StartException;
import dev.rondo.server.consensus.ClusterClock;
import dev.rondo.server.consensus.GroupScheme;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.RaftParts;
import dev.rondo.server.consensus.ShardedForm;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.metrics.Metrics;

/** A sharded node in commit mode {@code raft}: a Raft group for each range of slots. */
final class RaftShardedNode extends ShardedNode {
    private final ShardedForm form;
    private final RaftCluster raft;

    RaftShardedNode(NodeSetup setup) throws StartException {
        this(setup, setup.newClusterClock());
    }

    private RaftShardedNode(NodeSetup setup, ClusterClock clock) throws StartException {
        super(setup, clock, new SlotPositions(), /* hasAof= */ false);
        RaftParts parts = RaftAssembly.parts(this, GroupScheme.SLOT_RANGES, clock);
        this.form = new ShardedForm(parts, shards, applier(), new ConfiguredCommits(config), this::slotLeft);
        this.raft = RaftAssembly.cluster(core, parts, form, null);
    }

    @Override
    Replicator replicator() {
        return raft;
    }

    @Override
    public CommitMode newCommitMode() {
        return form.commitMode();
    }

    @Override
    public BackupCluster backupCluster() {
        return new ShardBackups(cluster, raft::clusterMark, form.commonCut());
    }

    /** A quorum has each write before its client gets the reply. */
    @Override
    WriteTracker newWriteTracker() {
        return new AofTracker(core.storage.aof(), () -> cluster.authority().replicaCount());
    }

    @Override
    Surveyor newSurveyor() {
        return Surveyor.ofRaftGroups(cluster, raft.status()::slotsWithoutRoom);
    }

    @Override
    void addTo(InfoSections info) {
        super.addTo(info);
        raft.status().addTo(info);
    }

    @Override
    public void addTo(Metrics metrics) {
        super.addTo(metrics);
        raft.status().addTo(metrics);
    }
}
