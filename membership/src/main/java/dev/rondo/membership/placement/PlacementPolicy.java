package dev.rondo.membership.placement;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.ring.Assignment;
import dev.rondo.membership.placement.ring.HashRing;
import dev.rondo.membership.placement.table.AwayMember;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.Placement.Share;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Decides when the {@link Placement} changes. One use, one thread.
 *
 * <ul>
 *   <li>{@link HashRing} divides the slots anew when a node joins, leaves, is unfit or is gone, and when a zone, a
 *       weight or the number of replicas changes. A node's share is its weight times its memory limit.
 *   <li>{@link ByteBalance} corrects the result when some nodes get far fuller than others.
 *   <li>A new node at the address of a missing one inherits the places of that node.
 * </ul>
 */
final class PlacementPolicy {
    /** Limits above this part of the largest one count as equal, because heaps of equal machines differ a little. */
    private static final double NEARLY_EQUAL = 0.9;

    private static final int MAX_REFINEMENTS = 8;

    private final SlotTable newest;
    private final FailoverPolicy live;
    private final TablePlanner.Config config;
    private final Placement previous;
    private final List<Share> shares = new ArrayList<>();
    private final Map<NodeId, Long> watermarks = new HashMap<>();

    PlacementPolicy(SlotTable newest, FailoverPolicy live, TablePlanner.Config config) {
        this.newest = newest;
        this.live = live;
        this.config = config;
        this.previous = newest.placement().shares().isEmpty() ? ofTargets(newest) : inherited(newest.placement());
        for (int i = 0; i < live.members().size(); i++) {
            if (live.members().get(i).weight() > 0) {
                shares.add(new Share(live.members().get(i), live.memory(i).limitBytes()));
                watermarks.put(live.members().get(i).id(), live.memory(i).watermarkBytes());
            }
        }
        previous.shares().stream()
                .filter(share -> config.states().isExpectedBack(share.id()))
                .forEach(shares::add);
        shares.sort(Comparator.comparing(Share::id));
    }

    /**
     * The placement for the next table.
     *
     * @param runs both functions give the same result for all slots of a run
     * @param holders the members with data of a slot, primary first
     * @param stale the members with a stale replica of a slot
     */
    Placement next(SlotRuns runs, IntFunction<List<NodeId>> holders, IntFunction<List<NodeId>> stale, SlotSizes sizes) {
        boolean isCurrent = isCurrent();
        Placement next = previous;
        if (!isCurrent) {
            previous.places().split(runs);
            Assignment before = Assignment.ofRuns(runs, slot -> withReservedPlaces(slot, holders.apply(slot)));
            Assignment after = HashRing.assign(before, Assignment.ofRuns(runs, stale), weighted(), config.replicas());
            next = new Placement(shares, SlotMap.of(refined(after)::owners));
        }
        boolean mayBalance = (!isCurrent || config.isStable() && !newest.hasMoves())
                && !config.states().isAnyoneExpectedBack()
                && shares.stream().allMatch(share -> share.limitBytes() > 0);
        return mayBalance
                ? new Placement(next.shares(), ByteBalance.even(shares, watermarks, next.places(), sizes))
                : next;
    }

    /** The ring can improve the spread of its own result. A placement lasts, so this must happen before it is used. */
    private Assignment refined(Assignment first) {
        List<Member> members = weighted();
        Assignment best = first;
        for (int round = 0; round < MAX_REFINEMENTS; round++) {
            Assignment next = HashRing.assign(best, members, config.replicas());
            if (next.equals(best)) {
                break;
            }
            best = next;
        }
        return best;
    }

    /** A new limit alone divides nothing anew, because operators change the limits one node after the other. */
    private boolean isCurrent() {
        List<Share> before = previous.shares();
        return newest.placement().shares().size() == shares.size()
                && before.size() == shares.size()
                && previous.owners(0).size() == Math.min(config.replicas() + 1, shares.size())
                && IntStream.range(0, shares.size())
                        .allMatch(i ->
                                isAlike(before.get(i).member(), shares.get(i).member()));
    }

    private static boolean isAlike(Member one, Member other) {
        return one.id().equals(other.id()) && one.zone().equals(other.zone()) && one.weight() == other.weight();
    }

    /** Adds the nodes that are expected back to the holders. A slot without holders stays where it was. */
    private List<NodeId> withReservedPlaces(int slot, List<NodeId> holders) {
        List<NodeId> places = previous.owners(slot);
        if (holders.isEmpty()) {
            return places;
        }
        List<NodeId> ids = new ArrayList<>();
        if (places.isEmpty() || !config.states().isExpectedBack(places.get(0))) {
            ids.add(holders.get(0));
        }
        places.stream().filter(config.states()::isExpectedBack).forEach(id -> MoveRules.addOnce(ids, id));
        holders.forEach(id -> MoveRules.addOnce(ids, id));
        return ids;
    }

    /** The members of the ring, with weights that include their limits. */
    private List<Member> weighted() {
        long largest = shares.stream().mapToLong(Share::limitBytes).max().orElse(0);
        int heaviest =
                shares.stream().mapToInt(share -> share.member().weight()).max().orElse(1);
        int scale = Member.MAX_WEIGHT / heaviest;
        List<Member> members = new ArrayList<>();
        for (Share share : shares) {
            boolean isSmall = share.limitBytes() > 0 && share.limitBytes() < NEARLY_EQUAL * largest;
            double size = isSmall ? (double) share.limitBytes() / largest : 1;
            members.add(share.member()
                    .withWeight((int) Math.max(1, size * scale * share.member().weight())));
        }
        return members;
    }

    /** Stands in for the placement of a table that has none. */
    private static Placement ofTargets(SlotTable table) {
        SlotRuns runs = new SlotRuns();
        table.split(runs);
        SlotMap.Builder<List<NodeId>> places = new SlotMap.Builder<>(List.of());
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            List<NodeId> target = table.target(first).stream().map(Member::id).toList();
            places.from(first, target.isEmpty() ? table.lastOwners(first).ids() : target);
        }
        List<Share> shares = table.members().stream()
                .filter(member -> member.weight() > 0)
                .map(member -> new Share(member, 0))
                .toList();
        return new Placement(shares, places.build());
    }

    private Placement inherited(Placement placement) {
        List<NodeId> placed = placement.shares().stream().map(Share::id).toList();
        Map<NodeId, Member> heirs = new HashMap<>();
        for (Member member : live.members()) {
            if (member.weight() > 0 && !placed.contains(member.id())) {
                missing()
                        .filter(former -> AwayPolicy.replaces(member, former))
                        .findFirst()
                        .ifPresent(former -> heirs.put(former.id(), member));
            }
        }
        if (heirs.isEmpty()) {
            return placement;
        }
        SlotMap.Builder<List<NodeId>> places = new SlotMap.Builder<>(List.of());
        for (int first = 0; first < SlotTable.SLOTS; first = placement.places().end(first)) {
            List<NodeId> ids = new ArrayList<>(placement.owners(first));
            heirs.forEach((former, heir) -> Collections.replaceAll(ids, former, heir.id()));
            places.from(first, List.copyOf(ids));
        }
        List<Share> inherited = new ArrayList<>();
        for (Share share : placement.shares()) {
            Member former = share.member();
            Member heir = heirs.getOrDefault(former.id(), former);
            inherited.add(new Share(former.withId(heir.id()), share.limitBytes()));
        }
        return new Placement(inherited, places.build());
    }

    private Stream<Member> missing() {
        return Stream.concat(newest.members().stream(), newest.away().stream().map(AwayMember::member))
                .filter(member -> live.indexOf(member.id()) == FailoverPolicy.NOBODY);
    }
}
