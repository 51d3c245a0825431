package dev.rondo.server;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.gateway.Topology;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.settings.ConfiguredTls;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The cluster of this node, as its gateway sees it. */
record GatewayTopology(ClusterService cluster, ConfiguredTls tls) implements Topology {
    @Override
    public Member self() {
        return cluster.self();
    }

    @Override
    public @Nullable Member ownerOf(int slot) {
        return cluster.servedBy(slot);
    }

    @Override
    public List<Member> members() {
        return cluster.reachable();
    }

    @Override
    public void send(Member to, byte[] pass) {
        cluster.directMessages().toGateway(to.id(), pass);
    }

    @Override
    public Endpoint endpointOf(Member member) {
        return tls.endpointOf(member);
    }
}
