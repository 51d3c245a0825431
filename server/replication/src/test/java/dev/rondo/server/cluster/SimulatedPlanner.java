package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.MoveRules;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.failover.LostSlotPolicy;
import dev.rondo.membership.placement.report.SlotReport;
import dev.rondo.membership.placement.table.MemberStates;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;

/**
 * Makes slot tables for a few slots. It chooses the primaries as the real coordinator does, but sometimes chooses
 * random new owners.
 */
public final class SimulatedPlanner {
    private static final int NOBODY = FailoverPolicy.NOBODY;

    private final Random random;
    private final int[] slots;
    private final int copies;
    private SlotTable newest = SlotTable.NONE;
    private FailoverPolicy failoverPolicy =
            new FailoverPolicy(newest, List.of(), LostSlotPolicy.WAIT, true, true, Set.of(), MemberStates.NONE);

    public SimulatedPlanner(Random random, int[] slots, int copies) {
        this.random = random;
        this.slots = slots;
        this.copies = copies;
    }

    public SlotTable plan(
            long epoch, SlotTable newestTable, Collection<SlotReport> reports, boolean move, boolean isComplete) {
        newest = newestTable;
        failoverPolicy =
                new FailoverPolicy(newest, reports, LostSlotPolicy.WAIT, isComplete, true, Set.of(), MemberStates.NONE);
        SlotTable.Builder table = SlotTable.builder(epoch, failoverPolicy.members());
        for (int slot : slots) {
            plan(table, slot, move);
        }
        return table.build();
    }

    private void plan(SlotTable.Builder table, int slot, boolean move) {
        int[] primaries = failoverPolicy.primaries(slot);
        boolean born = failoverPolicy.isBorn(slot, primaries);
        if (born) {
            table.born(slot);
        }
        if (primaries.length == 0) {
            if (born) {
                table.owners(slot, wanted(List.of()));
            } else {
                table.lost(slot, newest.lastOwners(slot));
            }
            return;
        }
        int real = primaries[random.nextInt(primaries.length)];
        int newOwner = failoverPolicy.handedTo(slot);
        boolean pending = newOwner != NOBODY && newOwner != real && newest.isPrimary(id(real), slot);
        List<NodeId> target = pending || !move ? alive(newest.target(slot)) : wanted(List.of());
        if (!pending && !move && !target.contains(id(real))) {
            target = wanted(List.of(id(real)));
        }
        MoveRules moves = new MoveRules(newest, failoverPolicy);
        target = moves.allowedTarget(slot, real, wanted(target));
        boolean isReached = moves.isReached(slot, real, target);
        table.owners(slot, isReached ? target : moves.owners(slot, real, target), target);
    }

    private NodeId id(int index) {
        return failoverPolicy.members().get(index).id();
    }

    private List<NodeId> alive(List<Member> members) {
        return members.stream()
                .filter(member -> failoverPolicy.sameIncarnation(member) != NOBODY)
                .map(Member::id)
                .toList();
    }

    /** Adds random members until there are enough owners. */
    private List<NodeId> wanted(List<NodeId> first) {
        List<NodeId> result = new ArrayList<>(first);
        List<NodeId> others = new ArrayList<>(
                failoverPolicy.members().stream().map(Member::id).toList());
        others.removeAll(first);
        Collections.shuffle(others, random);
        result.addAll(others);
        return result.subList(0, Math.min(copies, result.size()));
    }
}
