package dev.rondo.server.consensus.peer;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.raft.core.MemberId;
import dev.rondo.server.consensus.placement.GroupStatus;
import dev.rondo.server.consensus.proto.RaftProtos.NodeDetails;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The one table of what this node has heard of the other nodes and of the leaders of the groups. Even an idle node asks
 * about each group ten times a second, so the queries for groups use loops instead of streams. Thread-safe.
 */
public final class PeerTable {
    /** Older heartbeats do not count. */
    public static final long FRESH_NS = TimeUnit.SECONDS.toNanos(1);

    /** Clients are not sent to a leader that was silent for longer. */
    public static final long SILENT_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int HEX_DIGITS = 16;
    /** A node that leaves says so several times within this time. */
    private static final long RETIRING_NS = TimeUnit.SECONDS.toNanos(5);

    /** A node that was silent for longer gets as much time to recover. */
    static final long RECOVERY_NS = TimeUnit.SECONDS.toNanos(1);

    /** The newest message of a node, and when the node has recovered from its last silence. */
    private record Heard(Heartbeat heartbeat, long atNs, long recoveredNs) {}

    /** What a node has last said of itself, and how long ago. */
    public record Report(NodeDetails details, long ageNs) {}

    /** The last known leader of a group, and when it has said that it leads. */
    private record Leader(long term, long node, List<Long> others, Heartbeat.Condition condition, long atNs) {}

    private final long self;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Heard> heard = new HashMap<>(); // guarded by this, like all fields below
    private final Map<Long, NodeId> nodes = new HashMap<>();
    /** When each member of the cluster was last heard, by this node or another one. */
    private final Map<Long, Long> seenNs = new HashMap<>();

    /** When each node last said that it retires. It counts again if it is still heard {@link #RETIRING_NS} later. */
    private final Map<Long, Long> retiredNs = new HashMap<>();

    /** When each node last sent a message of a group to this one. */
    private final Map<NodeId, Long> raftMessageNs = new HashMap<>();

    private final long startedNs;
    private final @Nullable Leader[] leaders;

    public PeerTable(NodeId self, int groups, LongSupplier nanoTime) {
        this.leaders = new Leader[groups];
        this.self = number(self);
        this.nanoTime = nanoTime;
        this.startedNs = nanoTime.getAsLong();
    }

    public int groupCount() {
        return leaders.length;
    }

    public int slotsPerGroup() {
        return SlotTable.SLOTS / leaders.length;
    }

    /** The number of a node in the Raft groups: the first half of its id, about. */
    public static long number(NodeId node) {
        return Long.parseUnsignedLong(node.hex().substring(0, HEX_DIGITS), 16);
    }

    /** Notes a node of the cluster, from which this one may never hear itself. */
    public synchronized void met(NodeId node) {
        nodes.put(number(node), node);
    }

    /** Notes a message of a group. Its sender may lead groups before it was announced as a member. */
    public synchronized void sentRaftMessage(NodeId from) {
        if (raftMessageNs.put(from, nanoTime.getAsLong()) == null) {
            met(from);
        }
    }

    /** The nodes that have sent a message of a group within the last {@code maxAgeNs} nanoseconds. */
    public synchronized List<NodeId> recentRaftSenders(long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        raftMessageNs.values().removeIf(atNs -> nowNs - atNs > maxAgeNs);
        return List.copyOf(raftMessageNs.keySet());
    }

    /** Takes a heartbeat of a node, which can be this one. */
    public synchronized void heard(NodeId from, Heartbeat heartbeat) {
        long nowNs = nanoTime.getAsLong();
        Heard last = heard.getOrDefault(from, new Heard(heartbeat, nowNs, nowNs));
        long recoveredNs = nowNs - last.atNs > RECOVERY_NS ? nowNs + RECOVERY_NS : last.recoveredNs;
        heard.put(from, new Heard(heartbeat, nowNs, recoveredNs));
        nodes.put(number(from), from);
        if (heartbeat.member() != null) {
            noteSeen(number(from), nowNs);
        }
        if (heartbeat.details().getRetiring()) {
            retires(number(from));
        }
        heartbeat.details().getPlacement().getRemovedList().forEach(this::retires);
        for (Heartbeat.Seen each : heartbeat.seen()) {
            noteSeen(each.node(), nowNs - TimeUnit.MILLISECONDS.toNanos(each.ageMs()));
        }
        for (Heartbeat.Led led : heartbeat.led()) {
            Leader known = leaders[led.group()];
            long atNs = nowNs - TimeUnit.MILLISECONDS.toNanos(led.ageMs());
            boolean isNewer = known == null || led.term() > known.term;
            if (isNewer || led.term() == known.term && atNs - known.atNs > 0) {
                leaders[led.group()] = new Leader(led.term(), led.leader(), led.others(), led.condition(), atNs);
            }
        }
    }

    private void noteSeen(long node, long atNs) {
        seenNs.merge(node, atNs, PeerTable::later);
    }

    private static Long later(Long oneNs, Long otherNs) {
        return oneNs - otherNs > 0 ? oneNs : otherNs;
    }

    /** A node leaves the cluster for good, so that the groups need not wait for its return. */
    public synchronized void retires(long node) {
        retiredNs.put(node, nanoTime.getAsLong());
    }

    public synchronized boolean isRetired(long node) {
        Long atNs = retiredNs.get(node);
        return atNs != null && seenNs.getOrDefault(node, atNs) - atNs < RETIRING_NS;
    }

    /**
     * The leaders that were heard within the last {@code maxAgeNs} nanoseconds, for nodes that can't hear them. Without
     * this node, which tells of itself.
     */
    public synchronized List<Heartbeat.Led> heardOf(long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        List<Heartbeat.Led> known = new ArrayList<>();
        for (int group = 0; group < leaders.length; group++) {
            Leader leader = leaders[group];
            if (leader != null && leader.node != self && nowNs - leader.atNs <= maxAgeNs) {
                long ageMs = TimeUnit.NANOSECONDS.toMillis(nowNs - leader.atNs) + 1;
                known.add(new Heartbeat.Led(group, leader.term, leader.node, ageMs, leader.others, leader.condition));
            }
        }
        return known;
    }

    /**
     * The members of the cluster that this node has heard within the last {@code maxAgeNs} nanoseconds. Without those
     * that only others have heard: two nodes could remind each other of a dead one for ever.
     */
    public synchronized List<Heartbeat.Seen> seen(long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        List<Heartbeat.Seen> seen = new ArrayList<>();
        for (Heard each : heard.values()) {
            MemberId member = each.heartbeat.member();
            if (member != null && nowNs - each.atNs <= maxAgeNs && !isRetired(member.node())) {
                seen.add(new Heartbeat.Seen(member.node(), TimeUnit.NANOSECONDS.toMillis(nowNs - each.atNs) + 1));
            }
        }
        return seen;
    }

    /** The time since any node has heard a member; since the start of this node if it knows nothing of that. */
    public synchronized long silenceNs(long node) {
        return nanoTime.getAsLong() - seenNs.getOrDefault(node, startedNs);
    }

    /** The members of the cluster that any node has heard within the last {@code maxAgeNs} nanoseconds. */
    public synchronized List<Long> alive(long maxAgeNs) {
        return seenNs.keySet().stream()
                .filter(node -> silenceNs(node) <= maxAgeNs)
                .sorted()
                .toList();
    }

    /** What the leader of each group has said within the last {@code maxAgeNs} nanoseconds. */
    public synchronized List<GroupStatus> statuses(long maxAgeNs) {
        long sinceNs = nanoTime.getAsLong() - maxAgeNs;
        List<GroupStatus> statuses = new ArrayList<>(leaders.length);
        for (Leader leader : leaders) {
            if (leader == null || leader.atNs - sinceNs < 0 || leader.condition.isProvisional()) {
                statuses.add(GroupStatus.UNKNOWN);
                continue;
            }
            List<Long> voters = new ArrayList<>(leader.others);
            leader.condition.learners().forEach(voters::remove); // once each: a node can have two identities
            voters.add(0, leader.node);
            List<Long> inSync = new ArrayList<>(voters);
            inSync.removeIf(node -> leader.condition.lagging().contains(node) || !wasSeenSince(node, sinceNs));
            statuses.add(new GroupStatus(voters, leader.condition.learners(), inSync, leader.condition.bytes()));
        }
        return statuses;
    }

    /**
     * Whether the members of a group that were heard within the last {@code maxAgeNs} nanoseconds, by this node or by
     * one that it hears, may be a majority. Half of the known members is enough: a member that lags is not known.
     */
    public synchronized boolean mayHearMajority(int group, long maxAgeNs) {
        Leader last = leaders[group];
        if (last == null) {
            return true;
        }
        long nowNs = nanoTime.getAsLong();
        int heardMembers = wasSeenSince(last.node, nowNs - maxAgeNs) ? 1 : 0;
        for (Long other : last.others) {
            heardMembers += wasSeenSince(other, nowNs - maxAgeNs) ? 1 : 0;
        }
        return 2 * heardMembers >= 1 + last.others.size();
    }

    private boolean wasSeenSince(Long node, long sinceNs) {
        Long atNs = seenNs.get(node);
        return atNs != null && atNs - sinceNs >= 0;
    }

    /** The groups in which some other nodes are a majority without this one, a bit for each. */
    public synchronized long groupsWithMajorityOf(Set<NodeId> some) {
        Set<Long> numbers = some.stream().map(PeerTable::number).collect(Collectors.toSet());
        long groups = 0;
        for (int group = 0; group < leaders.length; group++) {
            Leader last = leaders[group];
            if (last != null) {
                Set<Long> members = new HashSet<>(last.others);
                members.add(last.node);
                members.add(self); // a member that lags is not known
                groups |= 2 * members.stream().filter(numbers::contains).count() > members.size() ? 1L << group : 0;
            }
        }
        return groups;
    }

    /** The last report of a node, however old; null if it was never heard. */
    public synchronized @Nullable Report reportOf(long node) {
        Heard last = heard.get(nodes.get(node));
        return last == null ? null : new Report(last.heartbeat.details(), nanoTime.getAsLong() - last.atNs);
    }

    /** The details of the nodes that were heard within the last {@code maxAgeNs} nanoseconds, with this one. */
    public synchronized Map<NodeId, NodeDetails> details(long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        Map<NodeId, NodeDetails> details = new HashMap<>();
        heard.forEach((node, last) -> {
            if (nowNs - last.atNs <= maxAgeNs) {
                details.put(node, last.heartbeat.details());
            }
        });
        return details;
    }

    /** The details of the nodes that were heard after the last message of a node. */
    public synchronized List<NodeDetails> detailsAfter(long node) {
        Heard last = heard.get(nodes.get(node));
        return heard.values().stream()
                .filter(each -> last != null && each.atNs - last.atNs > 0)
                .map(each -> each.heartbeat.details())
                .toList();
    }

    /** The newest message of a node; null if none came within the last {@code maxAgeNs} nanoseconds. */
    public synchronized @Nullable Heartbeat heartbeatOf(NodeId node, long maxAgeNs) {
        Heard last = heard.get(node);
        return last == null || nanoTime.getAsLong() - last.atNs > maxAgeNs ? null : last.heartbeat;
    }

    /**
     * Whether a node was heard within the last {@code maxAgeNs} nanoseconds, or whether others have heard it as a
     * leader.
     */
    public synchronized boolean isThere(NodeId node, long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        return heartbeatOf(node, maxAgeNs) != null
                || Arrays.stream(leaders)
                        .anyMatch(leader ->
                                leader != null && leader.node == number(node) && nowNs - leader.atNs <= maxAgeNs);
    }

    /** Whether any node has heard this member after a time, as far as this node knows. */
    public synchronized boolean wasHeardAfter(NodeId node, long atNs) {
        return seenNs.getOrDefault(number(node), atNs) - atNs > 0;
    }

    /** The identities of the nodes that were heard within the last {@code maxAgeNs} nanoseconds. */
    public synchronized List<MemberId> present(long maxAgeNs) {
        List<MemberId> present = new ArrayList<>();
        for (Heard each : heard.values()) {
            MemberId member = each.heartbeat.member();
            if (member != null && nanoTime.getAsLong() - each.atNs <= maxAgeNs) {
                present.add(member);
            }
        }
        return present;
    }

    /** As {@link #present}, with the identities that the nodes have in a group. */
    public synchronized List<MemberId> candidates(int group, long maxAgeNs) {
        return members(group, maxAgeNs, last -> true);
    }

    private List<MemberId> members(int group, long maxAgeNs, Predicate<Heard> condition) {
        long nowNs = nanoTime.getAsLong();
        List<MemberId> members = new ArrayList<>(heard.size());
        for (Heard last : heard.values()) {
            MemberId member = last.heartbeat.member(group);
            if (member != null && nowNs - last.atNs <= maxAgeNs && condition.test(last)) {
                members.add(member);
            }
        }
        return members;
    }

    /**
     * The members that have this group's state, almost up to the last commit, among those that were heard within the
     * last {@code maxAgeNs} nanoseconds.
     */
    public synchronized List<MemberId> loaded(int group, long maxAgeNs) {
        return members(group, maxAgeNs, last -> last.heartbeat.hasLoaded(group));
    }

    /** As {@link #loaded}, without nodes that are still starting. Such a node does not answer clients yet. */
    public synchronized List<MemberId> ready(int group, long maxAgeNs) {
        return members(group, maxAgeNs, last -> last.heartbeat.isReady(group));
    }

    /**
     * As {@link #ready}, without nodes that have just returned from a silence. Such a node may not know yet that it has
     * lost its groups, and that it must load their states again. Also without nodes that load any group. They are too
     * busy to win an election in time.
     */
    public synchronized List<MemberId> steady(int group, long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        return members(
                group,
                maxAgeNs,
                last -> last.heartbeat.isReady(group)
                        && !last.heartbeat.details().getLoading()
                        && nowNs - last.recoveredNs >= 0);
    }

    /** The node of a member; null if it was never heard. */
    public synchronized @Nullable NodeId node(MemberId member) {
        return nodes.get(member.node());
    }

    /** The term of the last known leader of a group; 0 if there is none. */
    public synchronized long term(int group) {
        Leader known = leaders[group];
        return known == null ? 0 : known.term;
    }

    /** The last known leader of a group; null if there is none. */
    public synchronized @Nullable NodeId leader(int group) {
        Leader known = leaders[group];
        return known == null ? null : nodes.get(known.node);
    }

    /**
     * The members of each group that this node knows, the leader first. The list of a group is empty if its leader was
     * not heard within the last {@code maxAgeNs} nanoseconds.
     */
    public synchronized List<List<NodeId>> groups(long maxAgeNs) {
        long nowNs = nanoTime.getAsLong();
        List<List<NodeId>> groups = new ArrayList<>(leaders.length);
        for (Leader leader : leaders) {
            List<NodeId> members = new ArrayList<>();
            NodeId node = leader == null ? null : nodes.get(leader.node);
            if (leader != null && node != null && nowNs - leader.atNs <= maxAgeNs) {
                members.add(node);
                for (Long other : leader.others) {
                    NodeId known = nodes.get(other);
                    if (known != null) {
                        members.add(known);
                    }
                }
            }
            groups.add(members);
        }
        return groups;
    }

    /** Makes a slot table in which the leaders are the primaries. Slots of groups without a leader have no owners. */
    public static SlotTable table(long epoch, List<Member> members, List<List<NodeId>> groups) {
        int slots = SlotTable.SLOTS / groups.size();
        SlotTable.Builder table = SlotTable.builder(epoch, members);
        Set<NodeId> ids = members.stream().map(Member::id).collect(Collectors.toSet());
        for (int group = 0; group < groups.size(); group++) {
            List<NodeId> owners = groups.get(group);
            if (!owners.isEmpty() && ids.contains(owners.get(0))) {
                List<NodeId> present =
                        owners.stream().filter(ids::contains).distinct().toList();
                for (int i = 0; i < slots; i++) {
                    table.owners(group * slots + i, present);
                }
            }
        }
        return table.build();
    }
}
