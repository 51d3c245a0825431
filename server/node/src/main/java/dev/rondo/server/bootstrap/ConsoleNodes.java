package dev.rondo.server.bootstrap;

import dev.rondo.membership.Member;
import dev.rondo.server.cluster.ClusterService;
import dev.rondo.server.config.Config;
import dev.rondo.server.console.NodeAddress;
import dev.rondo.server.console.Nodes;
import dev.rondo.server.console.Topic;
import dev.rondo.server.engine.ConfiguredTls;
import dev.rondo.server.net.Endpoint;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that the console of this node can talk to, this node first. Confined to the console's event loop.
 *
 * <p>A broken link does not keep clients away. So a node stays in the list when the cluster excludes it, until the
 * console loses its connection too. Otherwise nobody could heal a link that the excluded node has broken.
 */
final class ConsoleNodes implements Nodes {
    private static final int MAX_FORMER_MEMBERS = 16;

    private final @Nullable ClusterService cluster;
    private final ConfiguredTls tls;
    private final Config config;
    private final String host;
    private final int port;
    /** The other members and the former ones, by address. The one that was seen last is at the end. */
    private final SequencedMap<String, Member> others = new LinkedHashMap<>();

    /**
     * Without a cluster, {@code cluster} is null.
     *
     * @param host the address at which the console reaches this node
     */
    ConsoleNodes(@Nullable ClusterService cluster, ConfiguredTls tls, String host, Config config) {

        this.cluster = cluster;
        this.tls = tls;
        this.config = config;
        this.port = config.get(config.get(Config.TLS_CLUSTER) ? Config.TLS_PORT : Config.PORT);
        this.host = host;
    }

    @Override
    public String form() {
        return config.form().name().toLowerCase(Locale.ROOT);
    }

    @Override
    public Set<Topic> topics() {
        return switch (config.form()) {
            case SINGLE -> EnumSet.of(Topic.INFO, Topic.LATENCY);
            case REPLICATED -> EnumSet.of(Topic.INFO, Topic.LATENCY, Topic.LINKS, Topic.NODES, Topic.CHECK);
            case SHARDED -> EnumSet.allOf(Topic.class);
        };
    }

    @Override
    public List<NodeAddress> all() {
        Endpoint own = new Endpoint(host, port, tls.outgoing());
        if (cluster == null) {
            return List.of(new NodeAddress(host + ":" + port, own, null));
        }
        String self = cluster.self().address();
        List<Member> members = new ArrayList<>(cluster.known());
        members.removeIf(member -> member.address().equals(self));
        for (Member member : members) {
            others.remove(member.address());
            others.put(member.address(), member);
        }
        while (others.size() > members.size() + MAX_FORMER_MEMBERS) {
            others.pollFirstEntry();
        }
        List<NodeAddress> nodes = new ArrayList<>();
        nodes.add(new NodeAddress(self, own, null));

        others.forEach(
                (name, member) -> nodes.add(new NodeAddress(name, tls.endpointOf(member), cluster.linkTo(member))));
        return nodes;
    }

    @Override
    public void lost(NodeAddress node) {
        others.remove(node.name()); // a member comes back with the next list
    }

    @Override
    public boolean demandCertificates() {
        return config.get(Config.TLS_CLUSTER)
                && config.get(Config.TLS_AUTH_CLIENTS).equals("yes");
    }
}
