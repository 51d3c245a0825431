package dev.rondo.compat.checks.fault;

import dev.rondo.compat.checks.cluster.Holdings;
import dev.rondo.runtime.Clocks;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * All faults of a run. Two faults overlap unless the cluster was seen whole between them. Only then is it known that
 * all copies were in sync again. Thread-safe.
 */
public final class Faults {
    private static final String NONE = "no fault";

    private final Clocks clocks;
    private final Supplier<List<Integer>> members;
    private final IntFunction<@Nullable Holdings> holdingsOf;
    private final List<Fault> all = new CopyOnWriteArrayList<>();

    /**
     * Begins without any fault.
     *
     * @param members the nodes that run
     * @param holdingsOf asks a node for its slots; returns null if they are unknown
     */
    public Faults(Clocks clocks, Supplier<List<Integer>> members, IntFunction<@Nullable Holdings> holdingsOf) {
        this.clocks = clocks;
        this.members = members;
        this.holdingsOf = holdingsOf;
    }

    /**
     * Notes that a fault begins. The caller must cause it right afterwards, and must note its {@linkplain Fault#end
     * end}. This method may first ask the victims for their slots, and so wait for their replies.
     */
    public Fault begin(FaultKind kind, Collection<Integer> victims) {
        return begin(kind, victims, 0);
    }

    /** Like {@link #begin(FaultKind, Collection)}, for the kinds that have an amount. */
    public Fault begin(FaultKind kind, Collection<Integer> victims, long amountMs) {
        String words = "nodes " + new TreeSet<>(victims) + (amountMs == 0 ? "" : " by " + amountMs + " ms");
        return begin(kind, victims, amountMs, words);
    }

    /** Like {@link #begin(FaultKind, Collection, long)}, with the words that describe the fault in reports. */
    public Fault begin(FaultKind kind, Collection<Integer> victims, long amountMs, String words) {
        if ((kind == FaultKind.CLOCK_JUMP || kind == FaultKind.SLOW_LINK) == (amountMs == 0)) {
            throw new IllegalArgumentException(kind + " can't have an amount of " + amountMs + " ms");
        }
        Set<Integer> sorted = Collections.unmodifiableSet(new TreeSet<>(victims));
        int earlier = all.size();
        boolean wasWhole = unrepaired().stream().allMatch(Faults::leavesRoles);
        Map<Integer, Holdings> holdings = ask(kind, sorted);
        int nodes = nodes();
        synchronized (this) {
            boolean isOutdated = all.size() > earlier;
            Fault.Before before = new Fault.Before(nodes, wasWhole && !isOutdated, isOutdated ? Map.of() : holdings);
            String name = "fault " + (all.size() + 1) + " (" + kind.words() + ": " + words + ")";
            Fault fault = new Fault(clocks, name, kind, sorted, amountMs, before);
            all.add(fault);
            return fault;
        }
    }

    private static boolean leavesRoles(Fault fault) {
        return fault.effect() == Effect.NONE && !fault.kind().changesMembers();
    }

    /** While a node joins or leaves, any node can get a slot a moment after its answer. */
    private Map<Integer, Holdings> ask(FaultKind kind, Set<Integer> victims) {
        if (kind.effect() == Effect.NONE
                || victims.containsAll(members.get())
                || unrepaired().stream().anyMatch(fault -> fault.kind().changesMembers())) {
            return Map.of();
        }
        Map<Integer, Holdings> holdings = new TreeMap<>();
        for (int victim : victims) {
            Holdings answer = holdingsOf.apply(victim);
            if (answer == null) {
                return Map.of();
            }
            holdings.put(victim, answer);
        }
        return holdings;
    }

    /** The number of nodes that run or are down, without those that are joining or leaving. */
    public int nodes() {
        Set<Integer> nodes = new HashSet<>(members.get());
        List<Fault> unrepaired = unrepaired();
        unrepaired.forEach(fault -> nodes.addAll(fault.victims()));
        unrepaired.stream()
                .filter(fault -> fault.kind().changesMembers())
                .forEach(fault -> nodes.removeAll(fault.victims()));
        return nodes.size();
    }

    /** Notes that the cluster is whole now, and has recovered from the faults that had ended at this time. */
    public void repair(long endedByNs) {
        unrepaired().stream().filter(fault -> fault.endNs() <= endedByNs).forEach(Fault::repair);
    }

    /** All faults so far, in the order of their beginnings. */
    public List<Fault> all() {
        return List.copyOf(all);
    }

    /** The faults after which the cluster has not been seen whole yet. */
    public List<Fault> unrepaired() {
        return all.stream().filter(fault -> fault.wholeNs() == Fault.NOT_YET).toList();
    }

    /** The other faults that began before this one was repaired, and were not repaired before it began. */
    public List<Fault> overlapping(Fault fault) {
        return all.stream()
                .filter(other ->
                        !other.equals(fault) && other.beginNs() < fault.wholeNs() && fault.beginNs() < other.wholeNs())
                .toList();
    }

    /** Names the last fault, for a report. */
    public String last() {
        return all.isEmpty() ? NONE : all.getLast().toString();
    }

    /** Names the kinds of the unrepaired faults, for a report. */
    public String present() {
        String kinds = unrepaired().stream()
                .map(fault -> fault.kind().words())
                .distinct()
                .sorted()
                .collect(Collectors.joining(" and "));
        return kinds.isEmpty() ? NONE : kinds;
    }
}
