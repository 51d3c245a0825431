package dev.rondo.server;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.console.NodeAddress;
import dev.rondo.server.console.Nodes;
import dev.rondo.server.gateway.Gateway;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that the console of this node can talk to, this node first. Nodes that this one can't reach on the bus are
 * among them, because a broken link does not keep clients away.
 *
 * @param cluster null without a cluster
 * @param gateway null without a cluster
 * @param host the address at which this node listens
 */
record ConsoleNodes(@Nullable ClusterService cluster, @Nullable Gateway gateway, String host, int port)
        implements Nodes {
    @Override
    public List<NodeAddress> all() {
        // Two addresses stand for all others.
        String local =
                switch (host) {
                    case "0.0.0.0" -> "127.0.0.1";
                    case "::" -> "::1";
                    default -> host;
                };
        if (cluster == null) {
            return List.of(new NodeAddress(local + ":" + port, local, port, true));
        }
        Member self = cluster.self();
        List<NodeAddress> nodes = new ArrayList<>();
        nodes.add(new NodeAddress(self.address(), local, port, true));
        for (Member member : cluster.known()) {
            if (!member.id().equals(self.id())) {
                nodes.add(new NodeAddress(member.address(), member.host(), member.port(false), false));
            }
        }
        return nodes;
    }

    @Override
    public byte[] passFor(NodeAddress node) {
        if (cluster != null && gateway != null) {
            for (Member member : cluster.known()) {
                if (member.address().equals(node.name())) {
                    return gateway.passFor(member);
                }
            }
        }
        return new byte[0]; // the node has just left, and nobody accepts this pass
    }
}
