package dev.rondo.server.consensus.placement;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A plan in the making: the voters of each group, and the load that they give each node. For one thread. */
final class GroupLayout {
    /** A node with its load. */
    static final class Host {
        final PlannedNode node;
        /** The number and the size of its planned groups. */
        int groups;

        long plannedBytes;
        /** The size of its planned groups, and of those that it has not left yet. */
        long peakBytes;

        private Host(PlannedNode node) {
            this.node = node;
        }

        long number() {
            return node.number();
        }

        NodeProfile profile() {
            return node.profile();
        }

        /** Whether its groups and further bytes fit into all of its memory, not only below the watermark. */
        boolean canHold(long moreBytes) {
            return peakBytes + moreBytes <= profile().fullBytes();
        }
    }

    private final List<GroupStatus> statuses;
    private final Map<Long, Host> hosts = new TreeMap<>();
    private final List<List<Host>> voters = new ArrayList<>();

    /** The nodes must include all that the plan and the statuses name. */
    GroupLayout(List<List<Long>> planned, List<GroupStatus> statuses, Collection<PlannedNode> nodes) {
        this.statuses = statuses;
        for (PlannedNode node : nodes) {
            Host host = new Host(node);
            statuses.forEach(status -> host.peakBytes += status.has(node.number()) ? status.bytes() : 0);
            hosts.put(node.number(), host);
        }
        for (int group = 0; group < SlotGroups.GROUPS; group++) {
            voters.add(new ArrayList<>());
            assign(group, planned.get(group));
        }
    }

    GroupLayout copy() {
        return new GroupLayout(
                numbers(), statuses, hosts().map(host -> host.node).toList());
    }

    List<List<Long>> numbers() {
        return voters.stream()
                .map(each -> each.stream().map(Host::number).toList())
                .toList();
    }

    Stream<Host> hosts() {
        return hosts.values().stream();
    }

    Host host(long number) {
        return requireNonNull(hosts.get(number));
    }

    /** The nodes that can get more groups. */
    List<Host> takers() {
        return hosts().filter(host -> host.node.takesPlaces()).toList();
    }

    GroupStatus status(int group) {
        return statuses.get(group);
    }

    /** A copy of the planned voters, the leader first. */
    List<Host> voters(int group) {
        return List.copyOf(voters.get(group));
    }

    boolean has(int group, Host host) {
        return voters.get(group).contains(host);
    }

    /** Whether a node votes in a group already, whatever the plan says. */
    boolean votesIn(int group, Host host) {
        return status(group).voters().contains(host.number());
    }

    /** The planned groups of a node. */
    Stream<Integer> groupsOf(Host host) {
        return IntStream.range(0, SlotGroups.GROUPS)
                .filter(group -> has(group, host))
                .boxed();
    }

    /** Whether a node has the data of a group, or stays below its watermark with it. */
    boolean fits(int group, Host host) {
        boolean isCounted = has(group, host) || status(group).has(host.number());
        long moreBytes = isCounted ? 0 : status(group).bytes();
        return votesIn(group, host)
                || host.peakBytes + moreBytes <= host.profile().capacityBytes();
    }

    /** The number of a group's voters that stay and are in the zone of a node, apart from one voter. */
    int neighbours(int group, Host of, Host without) {
        int count = 0;
        for (Host each : voters.get(group)) {
            boolean isNeighbour = each.profile().zone().equals(of.profile().zone());
            count += each != without && each.node.keepsPlaces() && isNeighbour ? 1 : 0;
        }
        return count;
    }

    /** Positive if a move spreads a group better over the zones, and negative if it spreads it worse. */
    int zoneGain(int group, Host from, Host to) {
        return neighbours(group, from, from) - neighbours(group, to, from);
    }

    // ---- changes ----

    void assign(int group, List<Long> numbers) {
        voters(group).forEach(host -> remove(group, host));
        numbers.stream().distinct().forEach(number -> add(group, host(number)));
    }

    void add(int group, Host host) {
        voters.get(group).add(host);
        count(group, host, 1);
    }

    void remove(int group, Host host) {
        voters.get(group).remove(host);
        count(group, host, -1);
    }

    void move(int group, Host from, Host to) {
        remove(group, from);
        add(group, to);
    }

    /** Makes one of the voters the leader. */
    void lead(int group, Host host) {
        Collections.swap(voters.get(group), 0, voters.get(group).indexOf(host));
    }

    private void count(int group, Host host, int sign) {
        long bytes = sign * status(group).bytes();
        host.groups += sign;
        host.plannedBytes += bytes;
        host.peakBytes += status(group).has(host.number()) ? 0 : bytes;
    }
}
