package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.ReplicatedForm;

/** A replicated server, as the backups of this node see it. It names no peers: each node relays to the primary. */
record GroupBackups(RaftCluster raft, ReplicatedForm form) implements BackupCluster {

    @Override
    public String id() {
        return Long.toHexString(raft.clusterMark());
    }

    @Override
    public boolean isCoordinator() {
        return form.group().isPrimary();
    }

    @Override
    public boolean isReplica() {
        return !form.group().isPrimary();
    }

    @Override
    public WriteProgress.Source writes() {
        return form.writes();
    }
}
