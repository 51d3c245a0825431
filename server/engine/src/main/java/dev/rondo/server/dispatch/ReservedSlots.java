package dev.rondo.server.dispatch;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotLocks;
import dev.rondo.server.keyspace.SlotReservation;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The slots that a script has reserved, also those that were taken from it. Confined to the thread of the script. */
final class ReservedSlots {
    private final SlotReservation script;
    private final SlotLocks all = new SlotLocks();
    private final Set<Slot> copies = new HashSet<>(); // those that this node did not serve

    /** Starts without slots. */
    ReservedSlots(SlotReservation script) {
        this.script = script;
    }

    /** Occupies a locked slot for the script. Returns false if the slot was taken from the script before. */
    @SuppressWarnings("ReferenceEquality")
    boolean keep(Slot slot) {
        if (slot.slotReservation() == script) {
            return true;
        }
        if (!all.add(slot)) {
            return false;
        }
        slot.occupy(script);
        if (!slot.isServed()) {
            copies.add(slot);
        }
        return true;
    }

    /** Locks all slots. */
    void lock() {
        all.lock();
    }

    /** The slots that the script still occupies. All slots must be locked. */
    List<Slot> present() {
        return all.occupiedBy(script);
    }

    /**
     * The slots in which the script has perhaps seen or made changes that were undone. All slots must be locked.
     *
     * <p>They were taken from the script when this node stopped serving them. A replica is only taken because it
     * changes: what the script has read there was valid.
     */
    @SuppressWarnings("ReferenceEquality")
    List<Slot> lost() {
        return present().size() == all.count()
                ? List.of()
                : all.all().stream()
                        .filter(slot -> slot.slotReservation() != script && !copies.contains(slot))
                        .toList();
    }

    /** Frees the slots that were not taken from the script. All slots must be locked. */
    void release() {
        all.all().forEach(slot -> slot.release(script));
    }

    void unlock() {
        all.unlock();
    }
}
