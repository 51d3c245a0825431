package dev.rondo.membership;

import dev.rondo.membership.proto.PlacementProtos;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One node of the cluster as it announces itself. Immutable; any thread.
 *
 * @param id the permanent id of the node
 * @param incarnation a number that is new at each start of the process, so that a restarted node can be recognized
 * @param host the address announced to clients
 * @param port the port announced to clients without TLS; 0 = there is none
 * @param tlsPort the port announced to clients with TLS; 0 = there is none
 * @param replicaPort the port announced to clients that read from this node's replicas; 0 = there is none
 * @param busPort the port of the cluster bus, 1 to 65535
 * @param zone the failure zone (rack, availability zone); replicas of a slot go to distinct zones first. Nodes without
 *     a zone share the zone {@code ""}
 * @param weight the node's share of slots relative to other nodes, 0 to {@value #MAX_WEIGHT}; 0 = hand over everything
 *     and own nothing
 */
public record Member(
        NodeId id,
        long incarnation,
        String host,
        int port,
        int tlsPort,
        int replicaPort,
        int busPort,
        String zone,
        int weight) {

    /** Maximum weight. */
    public static final int MAX_WEIGHT = 10_000;

    private static final int MAX_PORT = 65_535;

    /** Tables are compared slot by slot, and most of the time they share their members. */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || other instanceof Member member
                        && id.equals(member.id)
                        && incarnation == member.incarnation
                        && host.equals(member.host)
                        && port == member.port
                        && tlsPort == member.tlsPort
                        && replicaPort == member.replicaPort
                        && busPort == member.busPort
                        && zone.equals(member.zone)
                        && weight == member.weight;
    }

    @Override
    public int hashCode() {
        return 31 * id.hashCode() + Long.hashCode(incarnation);
    }

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException when a port or the weight is out of range
     */
    public Member {
        Objects.requireNonNull(id, "id");
        Objects.requireNonNull(host, "host");
        Objects.requireNonNull(zone, "zone");
        if (!arePorts(port, tlsPort, replicaPort, busPort)) {
            throw new IllegalArgumentException("port out of range (1 to 65535): " + port + ", TLS " + tlsPort
                    + ", replica " + replicaPort + ", bus " + busPort);
        }
        if (weight < 0 || weight > MAX_WEIGHT) {
            throw new IllegalArgumentException("weight out of range (0 to " + MAX_WEIGHT + "): " + weight);
        }
    }

    /** A member with a single port for clients, without TLS. */
    public Member(NodeId id, long incarnation, String host, int port, int busPort, String zone, int weight) {
        this(id, incarnation, host, port, 0, 0, busPort, zone, weight);
    }

    private static boolean arePorts(int port, int tlsPort, int replicaPort, int busPort) {
        return port >= 0
                && port <= MAX_PORT
                && tlsPort >= 0
                && tlsPort <= MAX_PORT
                && port + tlsPort > 0
                && replicaPort >= 0
                && replicaPort <= MAX_PORT
                && busPort > 0
                && busPort <= MAX_PORT;
    }

    /** The same member with another weight. */
    public Member withWeight(int newWeight) {
        return new Member(id, incarnation, host, port, tlsPort, replicaPort, busPort, zone, newWeight);
    }

    /** The same member with another id. */
    public Member withId(NodeId newId) {
        return new Member(newId, incarnation, host, port, tlsPort, replicaPort, busPort, zone, weight);
    }

    /** The same member in another zone. */
    public Member withZone(String newZone) {
        return new Member(id, incarnation, host, port, tlsPort, replicaPort, busPort, newZone, weight);
    }

    /** The port for clients with or without TLS; 0 = there is none. */
    public int port(boolean withTls) {
        return withTls ? tlsPort : port;
    }

    /**
     * The port of the replicas for clients with or without TLS; 0 = there is none. It uses TLS only if every port for
     * clients does.
     */
    public int replicaPort(boolean withTls) {
        return withTls == (port == 0) ? replicaPort : 0;
    }

    /** The port for clients without TLS. If there is none, the port with TLS. */
    public int mainPort() {
        return port == 0 ? tlsPort : port;
    }

    /** The announced address for clients with or without TLS, {@code host:port}. */
    public String address(boolean withTls) {
        return host + ":" + port(withTls);
    }

    /** The announced client address with the {@linkplain #mainPort main port}, {@code host:port}. */
    public String address() {
        return host + ":" + mainPort();
    }

    public PlacementProtos.Member toProto() {
        return PlacementProtos.Member.newBuilder()
                .setIdentity(Identity.of(this).toProto())
                .setHost(host)
                .setPort(port)
                .setTlsPort(tlsPort)
                .setReplicaPort(replicaPort)
                .setBusPort(busPort)
                .setZone(zone)
                .setWeight(weight)
                .build();
    }

    public static Member fromProto(PlacementProtos.Member proto) {
        Identity identity = Identity.fromProto(proto.getIdentity());
        return new Member(
                identity.id(),
                identity.incarnation(),
                proto.getHost(),
                proto.getPort(),
                proto.getTlsPort(),
                proto.getReplicaPort(),
                proto.getBusPort(),
                proto.getZone(),
                proto.getWeight());
    }
}
