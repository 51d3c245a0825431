package dev.rondo.membership.placement.ring;

import dev.rondo.membership.placement.table.SlotTable;
import java.util.Arrays;

/**
 * Chooses the primaries for {@link HashRing}: exact shares, as few changes as possible, surviving replicas first, few
 * runs. Members are indexes in ring order. One use, one thread.
 *
 * <p>The number of changes is minimal for two reasons. Members above their rounded-down share are the first to get a
 * rounded-up one. And no member gives away more than its surplus.
 */
final class PrimaryBalance {

    private static final int NOBODY = -1;

    private final int members;
    private final int[] owner;
    private final int[][] holders;
    private final int[][] formerHolders;
    private final int[] count;
    /** The share of each member: rounded down at first, plus one if the member was granted an extra slot. */
    private final int[] share;

    private final boolean[] mayGetExtra;
    private int extrasLeft;

    /**
     * @param weights positive weights
     * @param oldPrimary the previous primary of each slot; -1 if it is gone or there was none
     * @param holders the live members that owned each slot, including the primary
     * @param formerHolders the live members with a stale replica of each slot
     */
    PrimaryBalance(int[] weights, int[] oldPrimary, int[][] holders, int[][] formerHolders) {
        this.members = weights.length;
        this.owner = oldPrimary.clone();
        this.holders = holders;
        this.formerHolders = formerHolders;
        this.count = new int[members];
        this.share = new int[members];
        this.mayGetExtra = new boolean[members];
        long total = Arrays.stream(weights).asLongStream().sum();
        extrasLeft = SlotTable.SLOTS;
        for (int i = 0; i < members; i++) {
            share[i] = (int) ((long) SlotTable.SLOTS * weights[i] / total);
            mayGetExtra[i] = (long) SlotTable.SLOTS * weights[i] % total != 0;
            extrasLeft -= share[i];
        }
        for (int index : owner) {
            if (index != NOBODY) {
                count[index]++;
            }
        }
    }

    int[] balance() {
        for (int i = 0; i < members; i++) {
            if (count[i] > share[i]) {
                grantExtra(i);
            }
        }
        promoteSurvivors();
        for (int i = 0; i < members && extrasLeft > 0; i++) {
            grantExtra(i);
        }
        giveTo(holders);
        giveTo(formerHolders);
        for (int i = 0; i < members; i++) {
            while (count[i] < share[i]) {
                takeRun(i);
            }
        }
        return owner;
    }

    private boolean grantExtra(int member) {
        if (extrasLeft == 0 || !mayGetExtra[member]) {
            return false;
        }
        mayGetExtra[member] = false;
        extrasLeft--;
        share[member]++;
        return true;
    }

    private boolean hasRoom(int member) {
        return count[member] < share[member]
                || (count[member] == share[member] && mayGetExtra[member] && extrasLeft > 0);
    }

    private void set(int slot, int member) {
        if (owner[slot] != NOBODY) {
            count[owner[slot]]--;
        }
        if (count[member] == share[member]) {
            grantExtra(member);
        }
        count[member]++;
        owner[slot] = member;
    }

    /** Gives slots without a primary to members that have a replica, as far as these have room. */
    private void promoteSurvivors() {
        int[] orphans = new int[SlotTable.SLOTS];
        int orphanCount = 0;
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            if (owner[slot] == NOBODY && holders[slot].length > 0) {
                orphans[orphanCount++] = slot;
            }
        }
        int last = NOBODY;
        for (int i = 0; i < orphanCount; i++) {
            int newOwner = newOwner(holders[orphans[i]], last);
            if (newOwner != NOBODY) {
                set(orphans[i], newOwner);
                last = newOwner;
            }
        }
        int[] cursors = new int[members];
        for (int i = 0; i < orphanCount; i++) {
            if (owner[orphans[i]] == NOBODY) {
                makeRoom(orphans[i], orphans, orphanCount, cursors);
            }
        }
    }

    /**
     * Chooses the new owner of a slot. The new owner of the previous slot goes first, so that runs stay long. Otherwise
     * the candidate with the most room wins.
     */
    private int newOwner(int[] candidates, int last) {
        int best = NOBODY;
        for (int candidate : candidates) {
            if (!hasRoom(candidate)) {
                continue;
            }
            if (candidate == last) {
                return last;
            }
            if (best == NOBODY || share[candidate] - count[candidate] > share[best] - count[best]) {
                best = candidate;
            }
        }
        return best;
    }

    /**
     * Gives {@code slot} to a full holder, which first passes one of its promoted slots to another holder of that one.
     */
    private void makeRoom(int slot, int[] orphans, int orphanCount, int[] cursors) {
        for (int full : holders[slot]) {
            for (; cursors[full] < orphanCount; cursors[full]++) {
                int other = orphans[cursors[full]];
                if (owner[other] != full) {
                    continue;
                }
                int newOwner = newOwner(holders[other], NOBODY);
                if (newOwner != NOBODY) {
                    set(other, newOwner);
                    set(slot, full);
                    return;
                }
            }
        }
    }

    /** Moves slots from members above their share to members below it that have some kind of replica. */
    private void giveTo(int[][] havers) {
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            if (owner[slot] == NOBODY || count[owner[slot]] <= share[owner[slot]]) {
                continue;
            }
            for (int holder : havers[slot]) {
                if (count[holder] < share[holder]) {
                    set(slot, holder);
                    break;
                }
            }
        }
    }

    /**
     * Number of slots that {@code from} can give away: those above its share. Slots without an owner can all be given.
     */
    private int surplus(int from) {
        return from == NOBODY ? SlotTable.SLOTS : count[from] - share[from];
    }

    /**
     * Gives {@code receiver} one piece from the edge of another member's run: the piece that leaves the fewest runs.
     */
    private void takeRun(int receiver) {
        int wanted = share[receiver] - count[receiver];
        int bestScore = -1;
        int bestFirst = 0;
        int bestTake = 0;
        int first = 0;
        while (first < SlotTable.SLOTS) {
            int from = owner[first];
            int end = first + 1;
            while (end < SlotTable.SLOTS && owner[end] == from) {
                end++;
            }
            int take = Math.min(Math.min(surplus(from), end - first), wanted);
            if (take > 0) {
                boolean whole = take == end - first;
                int low = edgeScore(receiver, from, first - 1, take < wanted, whole);
                int high = edgeScore(receiver, from, end, take < wanted, whole);
                int score = Math.max(low, high);
                if (score > bestScore || (score == bestScore && take > bestTake)) {
                    bestScore = score;
                    bestTake = take;
                    bestFirst = low >= high ? first : end - take;
                }
            }
            first = end;
        }
        for (int slot = bestFirst; slot < bestFirst + bestTake; slot++) {
            set(slot, receiver);
        }
    }

    /** Rates a cut at the side of a run that borders on slot {@code neighbour}; higher is better. */
    private int edgeScore(int receiver, int from, int neighbour, boolean wantsMore, boolean whole) {
        int beyond = neighbour < 0 || neighbour >= SlotTable.SLOTS ? from : owner[neighbour];
        if (beyond == receiver) {
            return whole ? 4 : 3;
        }
        if (whole) {
            return 2;
        }
        return wantsMore && beyond != from && surplus(beyond) > 0 ? 1 : 0;
    }
}
