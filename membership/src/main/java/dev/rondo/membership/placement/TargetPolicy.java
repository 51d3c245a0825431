package dev.rondo.membership.placement;

import static dev.rondo.membership.placement.failover.FailoverPolicy.NOBODY;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.ring.Assignment;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Decides how close each slot can get to its {@link Placement} while nodes are away or full. Members are indexes of
 * {@link FailoverPolicy}. One plan, one thread.
 *
 * <p>A <em>holder</em> has the slot or is fetching it. A target takes members in this order:
 *
 * <ol>
 *   <li>Members with a place, if they are holders or have room.
 *   <li>Other holders. So no replica is given up for a place that can't be used.
 *   <li>Caches with a place, if a replica is missing and no node is expected back. They evict keys for it.
 *   <li><em>Stand-ins</em>: any members with room. None stands in for a node that is expected back, unless the slot
 *       would have no owner, or commit mode {@code replica} would refuse its writes.
 *   <li>Any cache, if the last holder is about to stop.
 *   <li>Unfit holders, as replicas.
 * </ol>
 *
 * <p>If rules 1 to 5 find nobody, the slot stays where it is. A member never gets a slot that it refuses.
 */
final class TargetPolicy {
    /** Equally good members take turns after this many slots. That spreads the load, and keeps tables small. */
    private static final int TURN_SLOTS = 256;

    private final FailoverPolicy live;
    private final MoveRules moves;
    private final TablePlanner.Config config;
    private final Placement placement;
    private final MemoryLedger ledger;
    private final List<Integer> all;
    private final List<Integer> up;

    TargetPolicy(
            FailoverPolicy live, MoveRules moves, TablePlanner.Config config, Placement placement, SlotSizes sizes) {
        this.live = live;
        this.moves = moves;
        this.config = config;
        this.placement = placement;
        this.ledger = new MemoryLedger(live, placement, sizes);
        this.all = IntStream.range(0, live.members().size()).boxed().toList();
        this.up = those(all, this::isUp);
    }

    /** Splits runs until only their sizes tell the slots of a run apart. */
    void split(SlotRuns runs) {
        placement.places().split(runs);
        all.forEach(member -> runs.split(live.memory(member).refused()));
        for (int slot = 0; slot < SlotTable.SLOTS; slot += TURN_SLOTS) {
            runs.split(slot);
        }
    }

    /** The member that should serve a slot that has no primary. */
    int preferredPrimary(int slot) {
        List<Integer> placed = placed(slot);
        if (placed.isEmpty()) {
            return inTurn(up.isEmpty() ? all : up, slot).get(0);
        }
        return (isPlacedFirst(placed.get(0), slot) ? placed : inTurn(placed, slot)).get(0);
    }

    /**
     * The targets of all slots. Slots with the fewest holders get the free memory first. Splits the runs where the
     * targets differ.
     *
     * @param primaries the real primary of each slot; {@link FailoverPolicy#NOBODY} if it is lost
     */
    Assignment targets(SlotRuns runs, int[] primaries) {
        List<Run> served = new ArrayList<>();
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            if (primaries[first] != NOBODY) {
                served.add(new Run(first, runs.end(first), primaries[first]));
            }
        }
        served.forEach(Run::bookFullSyncs);
        served.sort(Comparator.comparingInt(run -> run.staying.size()));
        Map<Integer, List<NodeId>> targets = new HashMap<>();
        for (Run run : served) {
            int step = run.needsNoMemory() || ledger.fitsEverywhere(run.first, run.end) ? run.end - run.first : 1;
            List<Integer> last = List.of();
            for (int slot = run.first; slot < run.end; slot += step) {
                List<Integer> target = run.target(slot, slot + step);
                if (!target.equals(last)) {
                    runs.split(slot);
                    targets.put(slot, target.stream().map(i -> member(i).id()).toList());
                    last = target;
                }
            }
        }
        return Assignment.ofRuns(runs, slot -> targets.getOrDefault(slot, List.of()));
    }

    /** Neighbouring slots with the same places and holders. */
    private final class Run {
        final int first;
        final int end;
        final int primary;
        final List<Integer> placed;
        /** The primary, then complete replicas, then the others. */
        final List<Integer> holders;

        final List<Integer> staying;
        final List<Integer> unfit;
        final int places;
        /** The number of owners that is worth a stand-in. */
        final int needed;

        Run(int first, int end, int primary) {
            this.first = first;
            this.end = end;
            this.primary = primary;
            this.placed = placed(first);
            this.holders = those(all, i -> isComplete(i) || moves.isFetching(i, first));
            holders.sort(Comparator.comparingInt(i -> i == primary ? 0 : isComplete(i) ? 1 : 2));
            this.staying = those(holders, TargetPolicy.this::isUp);
            this.unfit = those(holders, i -> state(i) == MemberState.UNFIT);
            this.places = placement.owners(first).size();
            int present = those(holders, i -> isComplete(i) && !state(i).isExpectedBack())
                    .size();
            int minimum = config.needsReplica() ? 2 : 1;
            this.needed = Math.min(places, Math.max(minimum, Math.max(placed.size(), present)));
        }

        boolean isComplete(int member) {
            return member == primary || live.slotInventory(member).isInSync(first);
        }

        /** The report of a new primary may be from before its full sync, too. */
        void bookFullSyncs() {
            for (int holder : holders) {
                SlotInventory reported = live.slotInventory(holder);
                if (!reported.isPrimary(first) && !reported.isInSync(first)) {
                    ledger.book(holder, first, end);
                }
            }
        }

        boolean needsNoMemory() {
            return staying.containsAll(placed) && staying.size() >= needed;
        }

        /** Applies the rules to a part of the run, and books the memory. */
        List<Integer> target(int from, int to) {
            IntPredicate hasRoom = i -> !moves.refuses(i, from) && ledger.fits(i, from, to);
            IntPredicate evicts = i -> !moves.refuses(i, from) && live.memory(i).evicts();
            List<Integer> target = those(placed, i -> holders.contains(i) || hasRoom.test(i));
            fill(target, places, staying, i -> true);
            if (!config.states().isAnyoneExpectedBack()) {
                fill(target, places - unfit.size(), placed, evicts);
            }
            if (target.size() < needed) {
                List<Integer> standIns = inTurn(those(up, i -> !target.contains(i)), from);
                fill(target, needed, standIns, hasRoom);
                fill(target, 1 - unfit.size(), standIns, evicts);
            }
            if (target.isEmpty()) {
                return those(holders, this::isComplete);
            }
            those(target, i -> !holders.contains(i)).forEach(i -> ledger.book(i, from, to));
            sort(target);
            fill(target, config.replicas() + 1, unfit, i -> true);
            return target;
        }

        /** Puts the next primary first. The order of the others does not depend on the rule that took them. */
        private void sort(List<Integer> target) {
            target.sort(Comparator.comparingInt(i -> placed.contains(i) ? placed.indexOf(i) : places + i));
            if (!isPlacedFirst(target.get(0), first)) {
                Integer next = target.contains(primary)
                        ? primary
                        : inTurn(target, first).get(0);
                target.remove(/* element */ next);
                target.add(0, next);
            }
        }
    }

    /** Adds suitable candidates until the target has this size, first those that bring a new zone. */
    private void fill(List<Integer> target, int size, List<Integer> candidates, IntPredicate isSuitable) {
        while (target.size() < size) {
            List<Integer> suitable = those(candidates, i -> !target.contains(i) && isSuitable.test(i));
            if (suitable.isEmpty()) {
                return;
            }
            List<Integer> elsewhere = those(suitable, i -> !sharesZone(i, target));
            target.add((elsewhere.isEmpty() ? suitable : elsewhere).get(0));
        }
    }

    private boolean sharesZone(int candidate, List<Integer> target) {
        return target.stream()
                .anyMatch(i -> member(i).zone().equals(member(candidate).zone()));
    }

    /** The members that are up and have a place in the slot, in the order of the places. */
    private List<Integer> placed(int slot) {
        return those(placement.owners(slot).stream().map(live::indexOf).toList(), i -> i != NOBODY && isUp(i));
    }

    private boolean isPlacedFirst(int index, int slot) {
        return placement.owners(slot).indexOf(member(index).id()) == 0;
    }

    private static List<Integer> inTurn(List<Integer> members, int slot) {
        List<Integer> rotated = new ArrayList<>(members);
        Collections.rotate(rotated, slot / TURN_SLOTS);
        return rotated;
    }

    private static List<Integer> those(List<Integer> members, IntPredicate condition) {
        List<Integer> chosen = new ArrayList<>();
        for (Integer member : members) {
            if (condition.test(member)) {
                chosen.add(member);
            }
        }
        return chosen;
    }

    private boolean isUp(int index) {
        return state(index) == MemberState.UP;
    }

    private MemberState state(int index) {
        return config.states().of(member(index));
    }

    private Member member(int index) {
        return live.members().get(index);
    }
}
