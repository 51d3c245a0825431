package dev.rondo.server.cluster.routing;

import static java.util.Objects.requireNonNull;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The nodes as replicas, as clients see them. In Redis Cluster a replica has one primary, but a node keeps replicas of
 * slots of several ones. So it is shown as several replicas at the same address, one for each primary. One of them
 * has the id that the node gives itself at its replica port, and that never changes. Immutable.
 */
public final class ReplicaNodes {
    /**
     * A node as the replica of one primary.
     *
     * @param primary the node that serves the slots. A node without replicas is shown as its own replica
     */
    public record Replica(NodeId id, Member member, Member primary) {}

    /** The replicas at the port of each member, by the ids of their primaries. */
    private final Map<Member, Map<NodeId, Replica>> byMember = new TreeMap<>(ServedRange.BY_ID);

    /**
     * @param members the nodes with a port for replicas
     * @param served the slots, with the replicas on these nodes
     */
    ReplicaNodes(Collection<Member> members, List<ServedRange> served) {
        Map<Member, NavigableSet<Member>> primaries = new TreeMap<>(ServedRange.BY_ID);
        members.forEach(member -> primaries.put(member, new TreeSet<>(ServedRange.BY_ID)));
        for (ServedRange run : served) {
            run.replicas()
                    .forEach(replica -> primaries
                            .computeIfAbsent(replica, member -> new TreeSet<>(ServedRange.BY_ID))
                            .add(run.primary()));
        }
        primaries.forEach((member, all) -> byMember.put(member, replicas(member, all)));
    }

    private static Map<NodeId, Replica> replicas(Member member, NavigableSet<Member> primaries) {
        Member first = ownPrimary(member, primaries);
        Map<NodeId, Replica> replicas = new LinkedHashMap<>();
        replicas.put(first.id(), new Replica(ownId(member), member, first));
        for (Member other : primaries) {
            replicas.putIfAbsent(other.id(), new Replica(member.id().asReplicaOf(other.id()), member, other));
        }
        return replicas;
    }

    /**
     * The primary that a node names at its replica port: the next of its primaries after its own id, in a circle. So
     * the nodes name different ones, and a tool that asks each address sees a replica of every primary. A node without
     * replicas names itself.
     */
    static Member ownPrimary(Member member, Collection<Member> primaries) {
        return primaries.stream()
                .min(Comparator.comparing((Member primary) -> ServedRange.BY_ID.compare(primary, member) < 0)
                        .thenComparing(ServedRange.BY_ID))
                .orElse(member);
    }

    /** The id that a node gives itself at its replica port. */
    public static NodeId ownId(Member member) {
        return member.id().asReplicaOf(member.id());
    }

    /** The id of a member as the replica of one of its primaries. */
    public NodeId id(Member member, Member primary) {
        return requireNonNull(byMember.getOrDefault(member, Map.of()).get(primary.id()))
                .id();
    }

    /** All replicas, sorted by member and primary. */
    public List<Replica> all() {
        return byMember.values().stream()
                .flatMap(replicas -> replicas.values().stream())
                .toList();
    }

    /** The replicas of one primary. */
    public List<Replica> of(Member primary) {
        return byMember.values().stream()
                .map(replicas -> replicas.get(primary.id()))
                .filter(Objects::nonNull)
                .toList();
    }
}
