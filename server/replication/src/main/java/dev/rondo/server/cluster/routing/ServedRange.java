package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * A range of slots, the node that serves them, and the nodes with readable replicas. Every command that lists
 * slots for clients uses these ranges.
 *
 * <p>A replica is listed only if its node has a replica port. Every node serves some slots and keeps replicas
 * of others, but clients expect one role for each address. With both roles at one address, redis-py and Valkey GLIDE
 * could take the primary for a replica, and ioredis and node-redis would read from it without READONLY.
 */
public record ServedRange(int first, int last, Member primary, List<Member> replicas) {
    static final Comparator<Member> BY_ID = Comparator.comparing(Member::id);

    /**
     * Maximal runs, in slot order, without the slots that nobody serves.
     *
     * @param isReadable whether clients can read the replicas of a member
     * @param nearFirst the order of the replicas
     */
    static List<ServedRange> of(
            List<SlotTable.Range> ranges, Predicate<Member> isReadable, Comparator<Member> nearFirst) {
        List<ServedRange> runs = new ArrayList<>();
        for (SlotTable.Range range : ranges) {
            if (range.owners().isEmpty()) {
                continue;
            }
            Member primary = range.owners().get(0);
            add(
                    runs,
                    new ServedRange(
                            range.first(), range.last(), primary, replicas(range.owners(), isReadable, nearFirst)));
        }
        return runs;
    }

    /** Uses no stream, because a large cluster has thousands of ranges. */
    private static List<Member> replicas(List<Member> owners, Predicate<Member> isReadable, Comparator<Member> order) {
        List<Member> replicas = new ArrayList<>();
        for (int i = 1; i < owners.size(); i++) {
            if (isReadable.test(owners.get(i))) {
                replicas.add(owners.get(i));
            }
        }
        replicas.sort(order);
        return List.copyOf(replicas);
    }

    /** The same slots in fewer runs, without their replicas. */
    public static List<ServedRange> byPrimary(List<ServedRange> runs) {
        List<ServedRange> merged = new ArrayList<>();
        runs.forEach(run -> add(merged, new ServedRange(run.first, run.last, run.primary, List.of())));
        return merged;
    }

    /** Adds a run, or joins it to the last one if only the slots differ. */
    private static void add(List<ServedRange> runs, ServedRange next) {
        ServedRange before = runs.isEmpty() ? null : runs.getLast();
        if (before != null
                && before.last + 1 == next.first
                && before.primary.equals(next.primary)
                && before.replicas.equals(next.replicas)) {
            runs.set(runs.size() - 1, new ServedRange(before.first, next.last, next.primary, next.replicas));
        } else {
            runs.add(next);
        }
    }
}
