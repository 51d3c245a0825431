package dev.rondo.compat.simulation.bus;

import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** MERGE3. A coordinator that finds other views twice in a row joins them into one. */
final class Merger {

    private static final long MIN_PERIOD_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long MAX_PERIOD_NS = TimeUnit.SECONDS.toNanos(3);

    private final SimulatedGroupChannel own;
    private final Groups groups;
    private Set<View> seen = Set.of();

    Merger(SimulatedGroupChannel own, Groups groups) {
        this.own = own;
        this.groups = groups;
    }

    long periodNs() {
        return own.random().nextLong(MIN_PERIOD_NS, MAX_PERIOD_NS);
    }

    void tick() {
        Set<View> before = seen;
        seen = new LinkedHashSet<>();
        if (!own.isCoordinator()) {
            return;
        }
        List<SimulatedGroupChannel> answering = groups.all().stream()
                .filter(each -> each == own || each.isMember() && isKnown(each) && own.talksTo(each))
                .toList();
        answering.forEach(each -> seen.add(each.view()));
        boolean leadsMerge = answering.stream()
                .filter(SimulatedGroupChannel::isCoordinator)
                .allMatch(each -> each.address().rank() >= own.address().rank());
        if (seen.size() > 1 && seen.equals(before) && leadsMerge) {
            merge(answering);
        }
    }

    /** Members tell one another the addresses that they know. */
    private boolean isKnown(SimulatedGroupChannel other) {
        return own.view().members().stream()
                .anyMatch(each -> each.channel().knows(other) || other.knows(each.channel()));
    }

    /** A coordinator brings all members that follow it, also those that the leader of the merge can't reach. */
    private void merge(List<SimulatedGroupChannel> answering) {
        Set<Address> members = new LinkedHashSet<>();
        answering.stream()
                .filter(SimulatedGroupChannel::isCoordinator)
                .sorted(Comparator.comparingLong(each -> each.address().rank()))
                .forEach(each -> members.addAll(each.view().members()));
        answering.forEach(each -> members.add(each.address()));
        long newestId = seen.stream().mapToLong(View::id).max().orElseThrow();
        own.announce(new View(newestId + 1, List.copyOf(members)));
    }
}
