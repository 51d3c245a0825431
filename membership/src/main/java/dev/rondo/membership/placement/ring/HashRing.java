package dev.rondo.membership.placement.ring;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes who should own each slot, as a pure function. Members form a ring in the order of their ids. The replicas of
 * a primary are the next members clockwise, as far as balance, zones and existing replicas allow. Stateless; any
 * thread.
 *
 * <ul>
 *   <li>Each member is primary of its weighted share of slots, rounded down or up.
 *   <li>As few slots as possible change their primary. If a primary is gone, a surviving replica takes over where the
 *       shares allow it. A slot that must move goes first to a member with a replica, then to one with a stale replica.
 *   <li>Each slot has exactly {@code min(replicas, members - 1)} replicas, in distinct zones if there are enough.
 *   <li>Replicas are distributed by weight too. The replicas of one primary are spread over all other members, so that
 *       its load spreads evenly after a crash.
 *   <li>Existing replicas are kept where possible. New replicas go first to members with stale ones.
 *   <li>The slots of one primary form few runs. A fresh assignment has one run for each member.
 * </ul>
 */
public final class HashRing {

    private HashRing() {}

    /** Computes the ideal owners when there are no stale replicas. */
    public static Assignment assign(Assignment previous, Collection<Member> members, int replicas) {
        return assign(previous, Assignment.EMPTY, members, replicas);
    }

    /**
     * Computes the ideal owners.
     *
     * @param previous the owners so far; ids that are not among {@code members} count as gone
     * @param stale the members with a stale replica of each slot, which is the cheapest base for a new replica; they
     *     are not owners
     * @param members the live members in any order; members with weight 0 get nothing, unless all have weight 0
     * @param replicas number of replicas besides the primary
     */
    public static Assignment assign(Assignment previous, Assignment stale, Collection<Member> members, int replicas) {
        List<Member> ring = eligible(members);
        if (ring.isEmpty()) {
            return Assignment.EMPTY;
        }
        Map<NodeId, Integer> indexes = new HashMap<>();
        int[] weights = new int[ring.size()];
        for (int i = 0; i < weights.length; i++) {
            indexes.put(ring.get(i).id(), i);
            weights[i] = Math.max(1, ring.get(i).weight());
        }
        int[] oldPrimary = new int[SlotTable.SLOTS];
        int[][] holders = indexesOf(previous, indexes);
        int[][] formerHolders = indexesOf(stale, indexes);
        for (int first = 0; first < SlotTable.SLOTS; first = previous.runEnd(first)) {
            NodeId id = previous.primary(first);
            Arrays.fill(oldPrimary, first, previous.runEnd(first), id == null ? -1 : indexes.getOrDefault(id, -1));
        }
        int[] primary = new PrimaryBalance(weights, oldPrimary, holders, formerHolders).balance();
        int replicaCount = Math.min(replicas, ring.size() - 1);
        int[][] replicaSets = new ReplicaBalance(
                        weights, zones(ring), replicaCount, primary, oldPrimary, holders, formerHolders)
                .balance();
        return Assignment.ofRuns(runsOf(primary, replicaSets), slot -> idsOf(ring, primary[slot], replicaSets[slot]));
    }

    /** The members that may own slots, in the order of the ring. */
    static List<Member> eligible(Collection<Member> members) {
        List<Member> sorted = new ArrayList<>(members);
        sorted.sort(Comparator.comparing(Member::id));
        List<Member> weighted = sorted.stream().filter(m -> m.weight() > 0).toList();
        return weighted.isEmpty() ? sorted : weighted;
    }

    private static int[][] indexesOf(Assignment lists, Map<NodeId, Integer> indexes) {
        int[][] result = new int[SlotTable.SLOTS][];
        Map<List<NodeId>, int[]> known = new HashMap<>();
        for (int first = 0; first < SlotTable.SLOTS; first = lists.runEnd(first)) {
            int[] ofRun = known.computeIfAbsent(lists.owners(first), list -> indexesOf(list, indexes));
            SlotRuns.fill(result, first, lists.runEnd(first), ofRun);
        }
        return result;
    }

    private static int[] indexesOf(List<NodeId> ids, Map<NodeId, Integer> indexes) {
        return ids.stream()
                .filter(indexes::containsKey)
                .mapToInt(indexes::get)
                .distinct()
                .toArray();
    }

    private static int[] zones(List<Member> ring) {
        Map<String, Integer> numbers = new HashMap<>();
        int[] zones = new int[ring.size()];
        for (int i = 0; i < zones.length; i++) {
            Integer next = numbers.size();
            Integer known = numbers.putIfAbsent(ring.get(i).zone(), next);
            zones[i] = known == null ? next : known;
        }
        return zones;
    }

    /** The runs of slots with equal owners. */
    @SuppressWarnings("ReferenceEquality")
    private static SlotRuns runsOf(int[] primary, int[][] replicas) {
        SlotRuns runs = new SlotRuns();
        for (int slot = 1; slot < SlotTable.SLOTS; slot++) {
            if (primary[slot] != primary[slot - 1]
                    || replicas[slot] != replicas[slot - 1] && !Arrays.equals(replicas[slot], replicas[slot - 1])) {
                runs.split(slot);
            }
        }
        return runs;
    }

    private static List<NodeId> idsOf(List<Member> ring, int primary, int[] replicas) {
        List<NodeId> ids = new ArrayList<>(1 + replicas.length);
        ids.add(ring.get(primary).id());
        for (int index : replicas) {
            ids.add(ring.get(index).id());
        }
        return ids;
    }
}
