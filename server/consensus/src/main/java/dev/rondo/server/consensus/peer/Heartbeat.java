package dev.rondo.server.consensus.peer;

import dev.rondo.raft.core.MemberId;
import dev.rondo.server.consensus.placement.SlotGroups;
import dev.rondo.server.consensus.proto.RaftProtos.ClockReading;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus.GroupLeader;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus.RaftMember;
import dev.rondo.server.consensus.proto.RaftProtos.NodeStatus.SeenNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells all others several times a second.
 *
 * @param cluster the id of its cluster; empty if it does not belong to one yet
 * @param member its identity in the Raft groups; null if it does not belong to a cluster yet
 * @param founders the first members of the groups, if this node has founded the cluster; otherwise empty
 * @param loaded the groups that it has applied almost up to the last commit, a bit for each
 * @param departures how often it has left each group. It is another member after each time
 * @param led the groups that it serves, and those of other leaders that it has heard of
 * @param seen when it last heard each node
 * @param details what it says of itself, apart from its groups
 */
public record Heartbeat(
        String cluster,
        @Nullable MemberId member,
        List<MemberId> founders,
        long loaded,
        List<Integer> departures,
        List<Led> led,
        List<Seen> seen,
        NodeDetails details) {
    private static final int MAX_VOTERS = 100;

    /**
     * A node that was heard.
     *
     * @param node its number
     * @param ageMs the time since then
     */
    public record Seen(long node, long ageMs) {}

    /**
     * A group with its leader.
     *
     * @param leader the number of the node that serves the group
     * @param ageMs the time since the leader has said so
     * @param others the numbers of the other nodes that have all committed changes, or will get them. A node that is
     *     not among them can leave the group
     */
    public record Led(int group, long term, long leader, long ageMs, List<Long> others, Condition condition) {
        /** An empty group in which all members vote and are in sync. */
        public Led(int group, long term, long leader, long ageMs, List<Long> others) {
            this(group, term, leader, ageMs, others, new Condition(List.of(), List.of(), 0, false));
        }
    }

    /**
     * What a leader knows of its group.
     *
     * @param learners the members that don't vote
     * @param lagging the members that don't answer, or lack many entries
     * @param bytes the memory that the keys take
     * @param isProvisional whether the leader has not looked at the members in this term yet
     */
    public record Condition(List<Long> learners, List<Long> lagging, long bytes, boolean isProvisional) {
        public static final Condition PROVISIONAL = new Condition(List.of(), List.of(), 0, true);
    }

    /** The heartbeat of a node that has left no group and heard nobody. */
    public Heartbeat(String cluster, @Nullable MemberId member, List<MemberId> founders, long loaded, List<Led> led) {
        this(
                cluster,
                member,
                founders,
                loaded,
                Collections.nCopies(SlotGroups.GROUPS, 0),
                led,
                List.of(),
                NodeDetails.getDefaultInstance());
    }

    /** The same heartbeat with other details. */
    public Heartbeat with(NodeDetails other) {
        return new Heartbeat(cluster, member, founders, loaded, departures, led, seen, other);
    }

    /** Its identity in a group; null if it does not belong to a cluster yet. */
    @Nullable MemberId member(int group) {
        return member == null ? null : member.after(departures.get(group));
    }

    boolean hasLoaded(int group) {
        return (loaded >>> group & 1) != 0;
    }

    boolean isReady(int group) {
        return hasLoaded(group) && !details.getStarting();
    }

    /** The message has the reading of the clock too, which saves a packet. */
    public NodeStatus toMessage(ClockReading clock) {
        NodeStatus.Builder message = NodeStatus.newBuilder()
                .setClock(clock)
                .setCluster(cluster)
                .setLoaded(loaded)
                .setDetails(details)
                .addAllDepartures(departures);
        if (member != null) {
            message.setMember(encode(member));
        }
        founders.forEach(each -> message.addFounders(encode(each)));
        for (Led each : led) {
            message.addLed(GroupLeader.newBuilder()
                    .setGroup(each.group)
                    .setTerm(each.term)
                    .setLeader(each.leader)
                    .setAgeMs(each.ageMs)
                    .addAllOthers(each.others)
                    .addAllLearners(each.condition.learners)
                    .addAllLagging(each.condition.lagging)
                    .setBytes(each.condition.bytes)
                    .setProvisional(each.condition.isProvisional));
        }
        for (Seen each : seen) {
            message.addSeen(SeenNode.newBuilder().setNode(each.node).setAgeMs(each.ageMs));
        }
        return message.build();
    }

    public static Heartbeat of(NodeStatus message) throws IOException {
        if (!message.hasClock() || !message.hasDetails() || message.getDeparturesCount() != SlotGroups.GROUPS) {
            throw new IOException("the status of a node is incomplete");
        }
        List<Led> led = new ArrayList<>();
        for (GroupLeader each : message.getLedList()) {
            if (each.getGroup() < 0 || each.getGroup() >= SlotGroups.GROUPS || each.getOthersCount() > MAX_VOTERS) {
                throw new IOException("impossible status of group " + each.getGroup());
            }
            Condition condition = new Condition(
                    each.getLearnersList(), each.getLaggingList(), each.getBytes(), each.getProvisional());
            led.add(new Led(
                    each.getGroup(),
                    each.getTerm(),
                    each.getLeader(),
                    each.getAgeMs(),
                    each.getOthersList(),
                    condition));
        }
        return new Heartbeat(
                message.getCluster(),
                message.hasMember() ? decode(message.getMember()) : null,
                message.getFoundersList().stream().map(Heartbeat::decode).toList(),
                message.getLoaded(),
                message.getDeparturesList(),
                led,
                message.getSeenList().stream()
                        .map(each -> new Seen(each.getNode(), each.getAgeMs()))
                        .toList(),
                message.getDetails());
    }

    private static RaftMember encode(MemberId member) {
        return RaftMember.newBuilder()
                .setNode(member.node())
                .setIncarnation(member.incarnation())
                .build();
    }

    private static MemberId decode(RaftMember member) {
        return new MemberId(member.getNode(), member.getIncarnation());
    }
}
