package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A set of slots that are locked together. Every thread locks slots in the same order, so two sets can't deadlock.
 * Reused, and confined to one thread.
 */
public final class SlotLocks {
    /**
     * Up to this size, slots are inserted in order. Larger sets are sorted at the end, and a hash set finds duplicates.
     */
    private static final int FEW = 16;

    private final List<Slot> slots = new ArrayList<>();
    private final BitSet wholeDatabases = new BitSet();
    private Set<Slot> seen = new HashSet<>();

    public void clear() {
        slots.clear();
        wholeDatabases.clear();
        if (!seen.isEmpty()) {
            seen = new HashSet<>(); // a set never shrinks, so clear() would stay slow after one large command
        }
    }

    /** Adds a slot. Returns false if the set contains it already. */
    public boolean add(Slot slot) {
        if (slots.size() < FEW) {
            return addInOrder(slot);
        }
        if (wholeDatabases.get(slot.database())) {
            return false;
        }
        if (seen.isEmpty()) {
            seen.addAll(slots);
        }
        return seen.add(slot) && slots.add(slot);
    }

    private boolean addInOrder(Slot slot) {
        int at = slots.size();
        while (at > 0 && compare(slots.get(at - 1), slot) > 0) {
            at--;
        }
        if (at > 0 && slots.get(at - 1) == slot) {
            return false;
        }
        slots.add(at, slot);
        return true;
    }

    /** The locking order of all threads. */
    private static int compare(Slot one, Slot other) {
        return one.database() == other.database()
                ? Integer.compare(one.index(), other.index())
                : Integer.compare(one.database(), other.database());
    }

    /** Adds the slots of the keys in a database, and the same slots of the other database if there is one. */
    public void add(Keyspace keyspace, byte[][] keys, @Nullable Keyspace other) {
        for (byte[] key : keys) {
            int index = KeySlot.of(key);
            add(keyspace.slot(index));
            if (other != null) {
                add(other.slot(index));
            }
        }
    }

    /** Adds the slots of a database from {@code first} to before {@code end}. */
    public void addRange(Keyspace keyspace, int first, int end) {
        if (end - first == KeySlot.SLOTS) {
            addAll(keyspace);
        } else {
            keyspace.slots().subList(first, end).forEach(this::add);
        }
    }

    /** Adds every slot of a database. */
    public void addAll(Keyspace keyspace) {
        if (wholeDatabases.get(keyspace.database())) {
            return;
        }
        boolean hasSingleSlots = slots.size() > wholeDatabases.cardinality() * KeySlot.SLOTS;
        if (hasSingleSlots) {
            slots.removeIf(slot -> slot.database() == keyspace.database());
        }
        wholeDatabases.set(keyspace.database());
        slots.addAll(keyspace.slots());
    }

    /** The slots. They are in locking order once they are locked. */
    public List<Slot> all() {
        return slots;
    }

    /**
     * The slots of this set that {@code script} occupies. Another script may occupy the others. Must be called with all
     * slots locked.
     */
    @SuppressWarnings("ReferenceEquality")
    public List<Slot> occupiedBy(SlotReservation script) {
        for (int i = 0; i < slots.size(); i++) {
            if (slots.get(i).slotReservation() != script) {
                return slots.stream()
                        .filter(slot -> slot.slotReservation() == script)
                        .toList();
            }
        }
        return slots;
    }

    public int count() {
        return slots.size();
    }

    /** The first slot in locking order. Valid only after {@link #lock}. */
    public Slot first() {
        return slots.get(0);
    }

    /** The slot if there is exactly one; otherwise null. */
    public @Nullable Slot only() {
        return slots.size() == 1 ? slots.get(0) : null;
    }

    public void lock() {
        if (slots.size() > FEW) {
            slots.sort(SlotLocks::compare);
        }
        for (int i = 0; i < slots.size(); i++) {
            slots.get(i).lock();
        }
    }

    public void unlock() {
        unlockFrom(0);
    }

    /** Unlocks the slots from an index on, even if one of them fails to notify its waiting clients. */
    private void unlockFrom(int first) {
        int next = first;
        try {
            while (next < slots.size()) {
                slots.get(next++).unlock();
            }
        } finally {
            if (next < slots.size()) {
                unlockFrom(next);
            }
        }
    }
}
