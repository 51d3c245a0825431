package dev.rondo.server.cluster.routing;

import dev.rondo.membership.Member;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Computes the owners of the slots, as clients see them: the newest table with all handovers since then. A client that
 * is redirected asks for all slots. With the table alone, it would be redirected again, and ask again, for each further
 * slot that has moved. Thread-safe.
 */
final class ServedRanges {
    private ServedRanges() {}

    /**
     * Maximal runs of slots with the same owners, in slot order.
     *
     * @param mayHaveMoved the slots for which {@code servedSince} is asked; the table is right about all others
     * @param servedSince the member of the table that has taken the slot over since the table was made; null if there
     *     is none
     * @param isPresent whether a member is reachable
     */
    static List<SlotTable.Range> of(
            SlotTable table,
            BitSet mayHaveMoved,
            IntFunction<@Nullable Member> servedSince,
            Predicate<Member> isPresent) {
        List<SlotTable.Range> served = new ArrayList<>();
        for (SlotTable.Range range : table.ranges()) {
            int first = range.first();
            while (first <= range.last()) {
                Member server = mayHaveMoved.get(first) ? servedSince.apply(first) : null;
                int last = first;
                if (mayHaveMoved.get(first)) {
                    while (last < range.last()
                            && mayHaveMoved.get(last + 1)
                            && Objects.equals(servedSince.apply(last + 1), server)) {
                        last++;
                    }
                } else {
                    int next = mayHaveMoved.nextSetBit(first);
                    last = next < 0 ? range.last() : Math.min(range.last(), next - 1);
                }
                add(served, new SlotTable.Range(first, last, owners(range.owners(), server, isPresent)));
                first = last + 1;
            }
        }
        return served;
    }

    /** Adds a range, or joins it to the last one if the owners are the same. */
    private static void add(List<SlotTable.Range> ranges, SlotTable.Range range) {
        SlotTable.Range last = ranges.isEmpty() ? null : ranges.getLast();
        if (last != null && last.owners().equals(range.owners())) {
            ranges.set(ranges.size() - 1, new SlotTable.Range(last.first(), range.last(), last.owners()));
        } else {
            ranges.add(range);
        }
    }

    private static List<Member> owners(List<Member> listed, @Nullable Member server, Predicate<Member> isPresent) {
        Member listedPrimary = listed.isEmpty() ? null : listed.get(0);
        Member primary = server == null ? listedPrimary : server;
        return primary == null || primary.equals(listedPrimary) && isPresent.test(primary)
                ? listed
                : withSuccessor(listed, primary, isPresent);
    }

    /**
     * The owners of a slot, with the one that serves it first. This is the primary or, if the primary is gone, the
     * first owner that is present. The next table will most likely promote that owner. With one replica, it certainly
     * will.
     */
    static List<Member> withSuccessor(List<Member> listed, Member primary, Predicate<Member> isPresent) {
        Member first = isPresent.test(primary)
                ? primary
                : listed.stream().filter(isPresent).findFirst().orElse(primary);
        List<Member> owners = new ArrayList<>(listed);
        owners.remove(first);
        owners.add(0, first);
        return owners;
    }
}
