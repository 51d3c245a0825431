package dev.rondo.server.command;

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

    /** Changes each slot that matches {@code wanted} once. The predicate runs without the lock of the slot. */
    public void changeEach(Keyspace of, Predicate<Slot> wanted, Consumer<Slot> change) {
        KeyspacePass pass = pass();
        call.seenAll();
        for (Slot each : of.slots()) {
            if (wanted.test(each) && (pass == null || !pass.hasChanged(each))) {
                visitOne(each, pass == null ? change : change.andThen(pass::noteChanged));
            }
        }
        call.seenAll();
    }

    /** The number of keys. A transaction or script sees its own changes, and a single command only finished ones. */
    public long countKeys(Keyspace of) {
        call.seenAll(); // this node can stop serving slots while it counts
        long keys = call.isInGroup() ? of.primaryKeys() : of.publishedKeys();
        call.seenAll();
        return keys;
    }

    private @Nullable KeyspacePass pass() {
        Client client = call.clientOrNull();
        return client == null ? null : client.keyspacePass();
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
            if (!mayReadReserved(each)) {
                checkVacant(each);
            }
            if (!each.isPrimary()) {
                return null;
            }
            keep(each);
            // Under the lock, since this node could stop serving the slot right after the visit.
            call.seenRange(each.index(), each.index());
            return call.commitAfter(() -> visitor.apply(each));
        } finally {
            each.unlock();
        }
    }

    /**
     * Whether the command only reads, and began before a transaction over several slots reserved the slot. Then it
     * sees the keys from before that transaction. If it waited, a stream of transactions would never let it finish.
     */
    private boolean mayReadReserved(Slot each) {
        Occupant occupant = each.occupant();
        KeyspacePass pass = pass();
        return occupant != null
                && pass != null
                && call.spec().is(Flag.READONLY)
                && !occupant.mayHaveChanges()
                && !occupant.mayLackWrites(pass.beganAtNs());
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

    /**
     * Checks that a single command on all keys will see every write that was acknowledged before it began. Such a write
     * can be on its way to a slot that is still empty, which the command would not visit.
     *
     * @throws SlotParkedException with a slot that the command must wait for
     */
    public void checkComplete() {
        KeyspacePass pass = pass();
        Slot lacking = pass == null ? null : call.keyspace().lackingWrites(pass.beganAtNs());
        if (lacking != null) {
            throw new SlotParkedException(lacking);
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
