package dev.rondo.server.bootstrap;

import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.consensus.RaftCluster;
import dev.rondo.server.consensus.ReplicatedForm;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A replicated server, as the backups of this node see it. */
record GroupBackups(RaftCluster raft, ReplicatedForm form) implements BackupCluster {

    @Override
    public String id() {
        return Long.toHexString(raft.clusterMark());
    }

    @Override
    public @Nullable CommonCut commonCut() {
        return null;
    }

    /** Every node passes the reader on to the primary, which has all keys. */
    @Override
    public List<String> peers(boolean withTls) {
        return List.of();
    }

    @Override
    public SnapshotLink open(String peer) throws IOException {
        throw new UnavailableException(peer + " has no keys of its own");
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
