package dev.rondo.membership.placement.ring;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotMap;
import dev.rondo.membership.placement.table.SlotRuns;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The owners of each slot as an ordered list of member ids, primary first. It is the input and output of
 * {@link HashRing}. Immutable; any thread. Two assignments are equal when the lists of every slot are equal.
 */
public final class Assignment {

    /** No slot has an owner. */
    public static final Assignment EMPTY = new Assignment(SlotMap.all(List.of()));

    private final SlotMap<List<NodeId>> owners;

    private Assignment(SlotMap<List<NodeId>> owners) {
        this.owners = owners;
    }

    /**
     * Gets the owners of every slot, 0 to {@value SlotTable#SLOTS} - 1, from {@code ownersOf}, and copies the lists.
     */
    public static Assignment of(IntFunction<List<NodeId>> ownersOf) {
        return new Assignment(SlotMap.of(slot -> List.copyOf(ownersOf.apply(slot))));
    }

    /** As {@link #of}, but asks only for the first slot of each run. */
    public static Assignment ofRuns(SlotRuns runs, IntFunction<List<NodeId>> ownersOf) {
        SlotMap.Builder<List<NodeId>> owners = new SlotMap.Builder<>(List.of());
        for (int first = 0; first < SlotTable.SLOTS; first = runs.end(first)) {
            owners.from(first, List.copyOf(ownersOf.apply(first)));
        }
        return new Assignment(owners.build());
    }

    /** The first slot after this one that has other owners; {@link SlotTable#SLOTS} if there is none. */
    int runEnd(int slot) {
        return owners.end(slot);
    }

    /** The owners of the slot, primary first; empty when it has none. */
    public List<NodeId> owners(int slot) {
        return owners.get(slot);
    }

    /** The primary of the slot, or null. */
    public @Nullable NodeId primary(int slot) {
        List<NodeId> ids = owners(slot);
        return ids.isEmpty() ? null : ids.get(0);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Assignment that && owners.equals(that.owners);
    }

    @Override
    public int hashCode() {
        return owners.hashCode();
    }
}
