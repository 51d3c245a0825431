package dev.rondo.server.consensus.placement;

import dev.rondo.server.consensus.placement.GroupLayout.Host;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Moves voters between nodes that are up. An earlier goal wins over a later one:
 *
 * <ol>
 *   <li>The voters of a group are spread evenly over the zones.
 *   <li>No node has much more than its fair share of the bytes, which follows its weight and its memory.
 *   <li>The numbers of groups follow the weights.
 * </ol>
 */
final class GroupBalancer {
    /**
     * A node takes groups until it exceeds its fair share by this part of its capacity, or by an average group. It
     * gives groups away only at twice the excess, so that they don't move back and forth.
     */
    private static final double TOLERANCE = 0.05;
    /** A group below this part of a node's capacity is not worth a move for the sake of bytes. */
    private static final double NEGLIGIBLE = 0.001;

    private final GroupLayout layout;
    private final List<Host> takers;

    private GroupBalancer(GroupLayout layout) {
        this.layout = layout;
        this.takers = layout.takers();
    }

    static void balance(GroupLayout layout) {
        GroupBalancer balancer = new GroupBalancer(layout);
        IntStream.range(0, SlotGroups.GROUPS).forEach(balancer::spreadOverZones);
        balancer.spreadOverNodes();
    }

    /** Whether it evens out two counts to pass one item on. It does if it lowers the sum of count² / share. */
    static boolean evensOut(int fromCount, double fromShare, int toCount, double toShare) {
        return (2 * toCount + 1) * fromShare < (2 * fromCount - 1) * toShare;
    }

    private static double weight(Host host) {
        return host.profile().weight();
    }

    private static Comparator<Host> byLoad(ToDoubleFunction<Host> share) {
        return Comparator.comparingDouble(host -> (host.groups + 0.5) / share.applyAsDouble(host));
    }

    private void spreadOverZones(int group) {
        Comparator<Host> byLoad = byLoad(GroupBalancer::weight);
        for (Host from : layout.voters(group).stream()
                .filter(takers::contains)
                .sorted(byLoad.reversed())
                .toList()) {
            takers.stream()
                    .filter(to ->
                            !layout.has(group, to) && layout.zoneGain(group, from, to) > 0 && layout.fits(group, to))
                    .min(Comparator.<Host>comparingInt(to -> layout.neighbours(group, to, from))
                            .thenComparing(byLoad))
                    .ifPresent(to -> layout.move(group, from, to));
        }
    }

    private void spreadOverNodes() {
        GroupLayout fair = layout.copy(); // has the shares that the zones allow
        new GroupBalancer(fair)
                .spreadCounts(host -> weight(host) * host.profile().capacityBytes(), (group, to) -> true);
        double meanBytes = IntStream.range(0, SlotGroups.GROUPS)
                .mapToLong(this::bytes)
                .average()
                .orElseThrow();
        ToDoubleFunction<Host> excess = host -> host.plannedBytes - fair.host(host.number()).groups * meanBytes;
        ToDoubleFunction<Host> tolerance =
                host -> Math.max(meanBytes, TOLERANCE * host.profile().capacityBytes());
        BiPredicate<Integer, Host> hasRoom = (group, to) ->
                layout.fits(group, to) && excess.applyAsDouble(to) + bytes(group) <= tolerance.applyAsDouble(to);
        for (Host from : takers) {
            while (excess.applyAsDouble(from) > 2 * tolerance.applyAsDouble(from) && shedsOne(from, hasRoom)) {
                // until it is close to its share
            }
        }
        spreadCounts(GroupBalancer::weight, hasRoom);
    }

    private long bytes(int group) {
        return layout.status(group).bytes();
    }

    private boolean mayMove(int group, Host from, Host to) {
        return !layout.has(group, to) && layout.zoneGain(group, from, to) >= 0;
    }

    /** Moves the largest group of a node that another node has room for. */
    private boolean shedsOne(Host from, BiPredicate<Integer, Host> hasRoom) {
        List<Integer> groups = layout.groupsOf(from)
                .filter(group -> bytes(group) > NEGLIGIBLE * from.profile().capacityBytes())
                .sorted(Comparator.comparingLong(this::bytes).reversed())
                .toList();
        for (int group : groups) {
            Optional<Host> to = takers.stream()
                    .filter(each -> mayMove(group, from, each) && hasRoom.test(group, each))
                    .min(byLoad(GroupBalancer::weight));
            if (to.isPresent()) {
                layout.move(group, from, to.get());
                return true;
            }
        }
        return false;
    }

    private void spreadCounts(ToDoubleFunction<Host> share, BiPredicate<Integer, Host> hasRoom) {
        while (movesOne(share, hasRoom)) {
            // ends, because each move evens out the counts
        }
    }

    /** Moves a voter from a full node to an empty one. Prefers a voter that has no data yet. */
    private boolean movesOne(ToDoubleFunction<Host> share, BiPredicate<Integer, Host> hasRoom) {
        List<Host> sorted = takers.stream().sorted(byLoad(share)).toList();
        for (int i = sorted.size() - 1; i > 0; i--) {
            Host from = sorted.get(i);
            for (Host to : sorted.subList(0, i)) {
                if (!evensOut(from.groups, share.applyAsDouble(from), to.groups, share.applyAsDouble(to))) {
                    break;
                }
                Optional<Integer> moved = layout.groupsOf(from)
                        .filter(group -> mayMove(group, from, to) && hasRoom.test(group, to))
                        .min(Comparator.comparing(group -> layout.votesIn(group, from)));
                if (moved.isPresent()) {
                    layout.move(moved.get(), from, to);
                    return true;
                }
            }
        }
        return false;
    }
}
