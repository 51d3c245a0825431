package dev.rondo.server.command;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Occupant;
import dev.rondo.server.keyspace.Slot;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Visits the slots that this node serves, one after the other, for a command on the whole keyspace. Each slot is locked
 * during its visit, and committed before the next visit. A slot that is parked or kept by another script stops the
 * command with a {@link SlotParkedException}. Confined to the thread of its {@link Call}.
 */
public final class ServedSlots {
    private final Call call;

    ServedSlots(Call call) {
        this.call = call;
    }

    /**
     * Visits each slot of the database that holds keys, and commits the changes. The slot is locked during the visit.
     */
    public void each(Keyspace of, Consumer<Slot> visitor) {
        call.seenAll(); // this node can stop serving slots before their visit
        for (Slot each = of.nextWithKeys(0); each != null; each = of.nextWithKeys(each.index() + 1)) {
            visitOne(each, visitor);
        }
        call.seenAll();
    }

    /** Visits the slots that match {@code wanted}. The predicate runs without the lock of the slot. */
    public void each(Keyspace of, Predicate<Slot> wanted, Consumer<Slot> visitor) {
        call.seenAll();
        for (int i = 0; i < KeySlot.SLOTS; i++) {
            Slot each = of.slot(i);
            if (wanted.test(each)) {
                visitOne(each, visitor);
            }
        }
        call.seenAll();
    }

    private void visitOne(Slot each, Consumer<Slot> visitor) {
        in(each, slot -> {
            visitor.accept(slot);
            return null;
        });
    }

    /**
     * Visits one slot like {@link #each}.
     *
     * @return the result of {@code visitor}; null if this node does not serve the slot
     * @throws SlotParkedException if the slot is parked, or if a script keeps it; the command must not catch the
     *     exception
     */
    public <T> @Nullable T in(Slot each, Function<Slot, @Nullable T> visitor) {
        each.lock();
        try {
            checkVacant(each);
            if (!each.isPrimary()) {
                return null;
            }
            keep(each);
            call.seen(each); // under the lock, since this node could stop serving the slot right after the visit
            return call.commitAfter(() -> visitor.apply(each));
        } finally {
            each.unlock();
        }
    }

    /**
     * Checks that the command may use a locked slot.
     *
     * @throws SlotParkedException if the slot is parked, or if another script keeps it
     */
    public void checkVacant(Slot each) {
        Occupant occupant = each.occupant();
        if (each.role() == Slot.Role.PARKED || occupant != null && occupant != call.group()) {
            throw new SlotParkedException(each);
        }
    }

    /** Lets a script keep a slot that it has used until the script ends. */
    public void keep(Slot each) {
        CommandGroup group = call.group();
        if (group != null) {
            group.keep(each);
        }
    }
}
