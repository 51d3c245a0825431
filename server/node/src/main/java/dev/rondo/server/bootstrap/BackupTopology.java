package dev.rondo.server.bootstrap;

import dev.rondo.membership.Member;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.cluster.raft.RaftCluster;
import dev.rondo.server.cluster.raft.ReplicatedForm;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.group.Group;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster of this node, as its backups see it. */
record BackupTopology(ClusterService cluster, @Nullable RaftCluster raft) implements BackupCluster {
    @Override
    public String id() {
        return Long.toHexString(raft == null ? cluster.table().clusterId() : raft.clusterMark());
    }

    @Override
    public @Nullable CommonCut commonCut() {
        return raft == null ? null : raft.commonCut();
    }

    @Override
    public List<String> peers(boolean withTls) {
        if (group() != null) {
            return List.of(); // every node passes the reader on to the primary
        }
        return cluster.reachable().stream()
                .filter(member -> !member.id().equals(cluster.self().id()))
                .map(member -> member.address(withTls))
                .toList();
    }

    @Override
    public SnapshotLink open(String peer) throws IOException {
        Member member = cluster.reachable().stream()
                .filter(each ->
                        each.address(false).equals(peer) || each.address(true).equals(peer))
                .findAny()
                .orElseThrow(() -> new UnavailableException(peer + " can't be reached"));
        ChannelOpener transport = new GatewayTopology(cluster).transportTo(member);
        return new RespLink(
                peer,
                () -> RespClient.connect(cluster.transport().sockets(), transport, RespLink.TIMEOUT_MS),
                List.of("RONDO", "LINK", "BACKUP"));
    }

    @Override
    public boolean isCoordinator() {
        Group group = group();
        return group != null
                ? group.isPrimary()
                : cluster.self().id().equals(cluster.bus().coordinator());
    }

    @Override
    public boolean isReplica() {
        Group group = group();
        return group != null && !group.isPrimary();
    }

    @Override
    public WriteProgress.@Nullable Source writes() {
        return raft != null && raft.form() instanceof ReplicatedForm form ? form.writes() : null;
    }

    private @Nullable Group group() {
        return raft == null ? null : raft.group();
    }
}
