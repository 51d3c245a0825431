package dev.rondo.server.cluster.commands;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.client.Client;
import dev.rondo.server.cluster.routing.ClientRouting;
import dev.rondo.server.cluster.routing.ReplicaNodes;
import dev.rondo.server.cluster.routing.ReplicaNodes.Replica;
import dev.rondo.server.cluster.routing.ServedRange;
import dev.rondo.server.cluster.shard.ShardService;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes and their slots in the forms that clients read. As in Redis, clients with TLS get the ports for it. Each
 * node is a primary at its main port, and a replica at its replica port if it has one. Belongs to one request.
 *
 * <p>A node that is away stays listed, because some clients never learn of a node later. A node without slots is never
 * shown as connected: it may not accept clients yet, and clients that know only CLUSTER SLOTS don't know it.
 */
final class ClusterTopology {
    private final ShardService service;
    private final boolean withTls;
    private final boolean isAtReplicaPort;
    private final NodeId myId;
    private final SlotTable table;
    private final List<ServedRange> served;
    private final List<Member> present;
    private final ReplicaNodes replicas;
    private final Set<Identity> reachable;
    private @Nullable Map<Member, List<ServedRange>> runsByPrimary; // null until needed

    ClusterTopology(ShardService service, Client client) {
        service.claims().noteClient();
        this.service = service;
        this.withTls = client.connection().usesTls();
        this.isAtReplicaPort = client.isAtReplicaPort();
        this.myId = idOf(service.cluster().self(), client);
        this.table = service.cluster().table();
        this.reachable = Identity.ofAll(service.cluster().reachable());
        ClientRouting.Layout layout = service.clientRouting().layout(withTls);
        this.served = layout.served();
        this.present = layout.members();
        this.replicas = layout.replicas();
        // If such a primary is heard again, the client has a map without it. This node answers for its slots then.
        service.clientRouting().forEachSlotOfGone(service.formerSlots()::leaves);
    }

    private List<ServedRange> runs(Member primary) {
        if (runsByPrimary == null) {
            runsByPrimary = ServedRange.byPrimary(served).stream().collect(Collectors.groupingBy(ServedRange::primary));
        }
        return runsByPrimary.getOrDefault(primary, List.of());
    }

    /** The members, and the nodes that are away unless another one has taken their address. */
    private List<Member> members() {
        List<Member> members = new ArrayList<>(present);
        Set<NodeId> ids = present.stream().map(Member::id).collect(Collectors.toSet());
        Set<String> addresses = present.stream().map(Member::address).collect(Collectors.toCollection(HashSet::new));
        for (Member known : service.cluster().known()) {
            boolean hasLeft = service.cluster().bus().table().state(known.id()) == MemberState.LEAVING;
            if (!ids.contains(known.id()) && !hasLeft && addresses.add(known.address())) {
                members.add(known);
            }
        }
        return members;
    }

    // ---- this node ----

    /** The id of this node for a client. */
    static NodeId idOf(Member self, Client client) {
        return client.isAtReplicaPort() ? ReplicaNodes.ownId(self) : self.id();
    }

    /** The id of this node's shard, which is that of its primary. */
    NodeId myShard() {
        Member primary = isAtReplicaPort
                ? service.clientRouting().ownPrimary()
                : service.cluster().self();
        return primary.id();
    }

    // ---- CLUSTER SLOTS ----

    void slots(ReplyWriter reply) {
        reply.array(served.size());
        for (ServedRange run : served) {
            reply.array(3 + run.replicas().size());
            reply.integer(run.first());
            reply.integer(run.last());
            node(
                    reply,
                    run.primary(),
                    run.primary().port(withTls),
                    run.primary().id());
            for (Member replica : run.replicas()) {
                node(reply, replica, replica.replicaPort(withTls), replicas.id(replica, run.primary()));
            }
        }
    }

    private static void node(ReplyWriter reply, Member member, int port, NodeId id) {
        reply.array(4);
        reply.bulk(member.host());
        reply.integer(port);
        reply.bulk(id.hex());
        reply.map(member.zone().isEmpty() ? 0 : 1);
        zone(reply, member);
    }

    /** Writes the zone in the form of Valkey 9.1, if there is one. */
    private static void zone(ReplyWriter reply, Member member) {
        if (!member.zone().isEmpty()) {
            reply.bulk("availability-zone");
            reply.bulk(Ascii.utf8(member.zone()));
        }
    }

    // ---- CLUSTER SHARDS ----

    /** Writes a shard for each member, even if it serves no slots yet. */
    void shards(ReplyWriter reply) {
        List<Member> members = members();
        reply.array(members.size());
        for (Member member : members) {
            List<ServedRange> runs = runs(member);
            List<Replica> ofMember = replicas.of(member);
            reply.map(2);
            reply.bulk("slots");
            reply.array(2 * runs.size());
            for (ServedRange run : runs) {
                reply.integer(run.first());
                reply.integer(run.last());
            }
            reply.bulk("nodes");
            reply.array(1 + ofMember.size());
            shardNode(reply, member, member.id(), member.port(), member.tlsPort(), true);
            for (Replica replica : ofMember) {
                Member holder = replica.member();
                shardNode(reply, holder, replica.id(), holder.replicaPort(false), holder.replicaPort(true), false);
            }
        }
    }

    private void shardNode(ReplyWriter reply, Member member, NodeId id, int port, int tlsPort, boolean isPrimary) {
        reply.map(6
                + (port == 0 ? 0 : 1)
                + (tlsPort == 0 ? 0 : 1)
                + (member.zone().isEmpty() ? 0 : 1));
        reply.bulk("id");
        reply.bulk(id.hex());
        if (port != 0) {
            reply.bulk("port");
            reply.integer(port);
        }
        if (tlsPort != 0) {
            reply.bulk("tls-port");
            reply.integer(tlsPort);
        }
        reply.bulk("ip");
        reply.bulk(member.host());
        reply.bulk("endpoint");
        reply.bulk(member.host());
        reply.bulk("role");
        reply.bulk(isPrimary ? "master" : "replica");
        reply.bulk("replication-offset");
        reply.integer(service.replication().backlog(member.id()));
        reply.bulk("health");
        boolean isIdle = isPrimary && runs(member).isEmpty();
        reply.bulk(!isReachable(member) ? "fail" : isIdle ? "loading" : "online");
        zone(reply, member);
    }

    private boolean isReachable(Member member) {
        return reachable.contains(Identity.of(member))
                && service.clientRouting().isPresent(member);
    }

    // ---- CLUSTER NODES and REPLICAS ----

    void nodes(ReplyWriter reply) {
        StringBuilder text = new StringBuilder();
        for (Member member : members()) {
            text.append(line(member)).append('\n');
        }
        for (Replica replica : replicas.all()) {
            text.append(line(replica)).append('\n');
        }
        reply.verbatim("txt", Ascii.bytes(text.toString()));
    }

    /**
     * Lists the nodes with replicas of slots that a node serves. Without a replica port, they are shown as the
     * primaries that they are too.
     */
    void replicas(String id, ReplyWriter reply) {
        Member wanted = members().stream()
                .filter(member -> member.id().hex().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException("ERR Unknown node " + id));
        List<String> lines = new ArrayList<>();
        replicas.of(wanted).forEach(replica -> lines.add(line(replica)));
        Set<Member> holders = withReplicasOf(wanted);
        table.members().stream()
                .filter(member -> member.replicaPort(withTls) == 0 && holders.contains(member))
                .forEach(member -> lines.add(line(member)));
        reply.array(lines.size());
        lines.forEach(reply::bulk);
    }

    private Set<Member> withReplicasOf(Member primary) {
        return table.ranges().stream()
                .map(SlotTable.Range::owners)
                .filter(owners -> owners.indexOf(primary) == 0)
                .flatMap(owners -> owners.stream().skip(1))
                .collect(Collectors.toSet());
    }

    private String line(Member member) {
        boolean isMe = member.id().equals(myId);
        StringBuilder text = new StringBuilder();
        start(text, member, member.id(), member.port(withTls))
                .append(isMe ? "myself,master" : isReachable(member) ? "master" : "master,fail")
                .append(" -");
        end(text, isReachable(member) && !runs(member).isEmpty());
        for (ServedRange run : runs(member)) {
            text.append(' ').append(run.first());
            if (run.last() > run.first()) {
                text.append('-').append(run.last());
            }
        }
        return text.toString();
    }

    private String line(Replica replica) {
        boolean isMe = replica.id().equals(myId);
        StringBuilder text = new StringBuilder();
        start(text, replica.member(), replica.id(), replica.member().replicaPort(withTls))
                .append(isMe ? "myself,slave " : "slave ")
                .append(replica.primary().id().hex());
        end(text, isReachable(replica.member()));
        return text.toString();
    }

    private static StringBuilder start(StringBuilder text, Member member, NodeId id, int port) {
        return text.append(id.hex())
                .append(' ')
                .append(member.host())
                .append(':')
                .append(port)
                .append('@')
                .append(member.busPort())
                .append(' ');
    }

    private void end(StringBuilder text, boolean isConnected) {
        text.append(" 0 0 ").append(table.epoch()).append(isConnected ? " connected" : " disconnected");
    }
}
