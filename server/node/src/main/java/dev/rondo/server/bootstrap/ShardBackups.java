package dev.rondo.server.bootstrap;

import dev.rondo.membership.Member;
import dev.rondo.server.backup.RespLink;
import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.node.BackupCluster;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.RespClient;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A sharded cluster, as the backups of this node see it.
 *
 * @param commonCut null if no transaction spans several nodes
 */
record ShardBackups(
        ClusterService cluster,
        LongSupplier clusterId,
        @Nullable CommonCut commonCut) implements BackupCluster {

    @Override
    public String id() {
        return Long.toHexString(clusterId.getAsLong());
    }

    @Override
    public List<String> peers(boolean withTls) {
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
        ChannelOpener transport = cluster.linkTo(member);
        return new RespLink(
                peer,
                () -> RespClient.connect(cluster.transport().sockets(), transport, RespLink.TIMEOUT_MS),
                List.of("RONDO", "LINK", "BACKUP"));
    }

    @Override
    public boolean isCoordinator() {
        return clusterId.getAsLong() != 0 // its backups could not be told from those of another cluster
                && cluster.self().id().equals(cluster.bus().coordinator());
    }
}
