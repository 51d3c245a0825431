package dev.rondo.server.bootstrap.directives;

import dev.rondo.membership.ClusterSettings;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.BusConfig;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.security.UserBarrier;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.bootstrap.process.KnownPeers;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.Directive;
import dev.rondo.server.config.Form;
import dev.rondo.server.config.StartException;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The addresses and ports at which other nodes and clients reach this node. They come from the directives, which are
 * checked and completed here. Immutable.
 */
public final class ClusterAddress {
    private static final int BUS_PORT_OFFSET = 10_000;
    private static final int MAX_PORT = 65_535;

    private final Config config;
    private final BindAddresses addresses;

    public ClusterAddress(Config config, BindAddresses addresses) {
        this.config = config;
        this.addresses = addresses;
    }

    /** This node as a member of its cluster, in a new incarnation. */
    public Member member(NodeId id, NodeRuntime runtime) throws StartException {
        int announcedPort = firstSet(Config.ANNOUNCE_CLIENT_PORT, Config.ANNOUNCE_PORT);
        int announcedTlsPort = firstSet(Config.ANNOUNCE_CLIENT_TLS_PORT, Config.ANNOUNCE_TLS_PORT);
        int announcedReplicaPort = config.get(Config.ANNOUNCE_REPLICA_PORT);
        int announcedBusPort = config.get(Config.ANNOUNCE_BUS_PORT);
        return new Member(
                id,
                runtime.wallMs() << 16 | runtime.random().nextInt(1 << 16),
                announcedHost(),
                announcedPort == 0 ? config.get(Config.PORT) : announcedPort,
                announcedTlsPort == 0 ? config.get(Config.TLS_PORT) : announcedTlsPort,
                config.get(Config.REPLICA_PORT) == 0 || announcedReplicaPort == 0
                        ? config.get(Config.REPLICA_PORT)
                        : announcedReplicaPort,
                announcedBusPort == 0 ? busPort() : announcedBusPort,
                config.get(Config.ZONE),
                config.get(Config.WEIGHT));
    }

    private int firstSet(Directive<Integer> port, Directive<Integer> otherwise) {
        return config.get(config.get(port) == 0 ? otherwise : port);
    }

    private String announcedHost() {
        String hostname = config.get(Config.ANNOUNCE_HOSTNAME);
        if (config.get(Config.ENDPOINT_TYPE).equals("hostname") && !hostname.isEmpty()) {
            return hostname;
        }
        String announced = config.get(Config.ANNOUNCE_IP);
        String address = announced.isEmpty() ? addresses.first() : announced;
        String forClients =
                config.get(address.contains(":") ? Config.ANNOUNCE_CLIENT_IPV6 : Config.ANNOUNCE_CLIENT_IPV4);
        return forClients.isEmpty() ? address : forClients;
    }

    /** The first bound address. If it stands for every address, the announced address. */
    private String busHost() throws StartException {
        if (!addresses.isEvery()) {
            return addresses.first();
        }
        String announced = config.get(Config.ANNOUNCE_IP);
        if (announced.isEmpty()) {
            throw new StartException(
                    "--bind " + addresses.first() + ": the other nodes need to know one address of this node;"
                            + " name it with --cluster-announce-ip");
        }
        return announced;
    }

    private int busPort() throws StartException {
        int configured = config.get(Config.CLUSTER_PORT);
        int port = configured == 0 ? BindAddresses.mainPort(config) + BUS_PORT_OFFSET : configured;
        if (port + BusConfig.TRANSPORT_PORT_OFFSET > MAX_PORT) {
            throw new StartException("the cluster bus needs the ports " + port + " and "
                    + (port + BusConfig.TRANSPORT_PORT_OFFSET) + ", but " + MAX_PORT
                    + " is the highest there is; choose a lower --port or a --cluster-port");
        }
        return port;
    }

    /** Checks the address, the seeds and the secrets of the cluster bus. */
    void checkBus() throws StartException {
        try {
            BusSecret.check(config, BusConfig.of(busHost(), busPort(), config.get(Config.JOIN)));
        } catch (IllegalArgumentException e) {
            throw new StartException(e);
        }
    }

    /**
     * The configuration of the cluster bus.
     *
     * @param peers nodes to look for besides those of {@code join}
     * @param startingNs for how long the node has been starting
     */
    public BusConfig bus(KnownPeers peers, UserBarrier users, long startingNs) throws StartException {
        BusConfig open = peers.addTo(BusConfig.of(busHost(), busPort(), config.get(Config.JOIN)));
        BusConfig bus = BusSecret.of(config, open, users);
        Map<String, String> settings = new HashMap<>();
        Config.directives().stream()
                .filter(Directive::isInTable)
                .forEach(each -> settings.put(each.name(), config.text(each)));
        if (config.form() == Form.REPLICATED) {
            settings.put(ClusterSettings.SHARDED, config.text(Config.CLUSTER_ENABLED));
            settings.put(ClusterSettings.DATABASES, config.text(Config.DATABASES));
            settings.putAll(
                    ClusterSettings.ofGroupMode(config.text(Config.COMMIT_MODE), config.isGiven(Config.COMMIT_MODE)));
            bus = bus.withSecurity(bus.security().unsharded());
        }
        // Nodes that start together become ready at different times, up to about the duration of one start apart.
        int startedInMs = (int) TimeUnit.NANOSECONDS.toMillis(startingNs);
        return bus.withJoinTimeout(Math.max(bus.joinTimeoutMs(), startedInMs))
                .withReplicas(config.get(Config.REPLICAS))
                .withMaxMovingSlots(config.get(Config.REBALANCE_SLOTS))
                .withLostSlots(
                        config.get(Config.LOST_SLOTS).equals("reset") ? LostSlotPolicy.RESET : LostSlotPolicy.WAIT)
                .withDiskWait(diskWaitMs())
                .withOthers(settings);
    }

    private long diskWaitMs() {
        int seconds = config.get(Config.RESTART_TIMEOUT);
        if (!config.keepsAof()) {
            return 0;
        }
        return seconds < 0 ? BusConfig.UNLIMITED : TimeUnit.SECONDS.toMillis(seconds);
    }
}
