package dev.rondo.server.command;

import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.SelectiveRemoval;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import java.lang.invoke.VarHandle;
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
     * Visits each slot of the keyspace that holds keys, and commits the changes. The slot is locked during the visit.
     */
    public void each(Keyspace of, Consumer<Slot> visitor) {
        SlotScope scope = SlotScope.of(call);
        if (scope != null) {
            scope.restart();
            cover(scope, of, slot -> visitIf(slot, Slot::mayHaveKeys, visitor));
            return;
        }
        call.seenAll(); // this node can stop serving slots before their visit
        for (Slot each = of.nextWithKeys(0); each != null; each = of.nextWithKeys(each.index() + 1)) {
            visitOne(each, visitor);
        }
        call.seenAll();
    }

    /** Visits each entry of a database, like {@link #each}. */
    public void eachEntry(Database of, Consumer<Entry> visitor) {
        each(of.keyspace(), slot -> of.forEach(slot, visitor));
    }

    /** Changes each slot that matches {@code wanted} once. The predicate runs without the lock of the slot. */
    public void changeEach(Keyspace of, Predicate<Slot> wanted, Consumer<Slot> change) {
        KeyspacePass pass = pass();
        Consumer<Slot> noted = pass == null ? change : change.andThen(pass::noteChanged);
        SlotScope scope = SlotScope.of(call);
        if (scope != null) {
            cover(scope, of, slot -> visitIf(slot, wanted, noted));
        } else {
            call.seenAll();
            for (Slot each : of.slots()) {
                if (wanted.test(each) && (pass == null || !pass.hasChanged(each))) {
                    visitOne(each, noted);
                }
            }
            call.seenAll();
        }
        noteUnchanged(of, pass);
    }

    /** The reply also tells that the other slots needed no change, so it waits for them as an empty write does. */
    private void noteUnchanged(Keyspace of, @Nullable KeyspacePass pass) {
        for (Slot each : of.slots()) {
            if (each.isPrimary() && (pass == null || !pass.hasChanged(each))) {
                each.lock();
                try {
                    call.leftUnchanged(each);
                } finally {
                    each.unlock();
                }
            }
        }
    }

    /** The number of keys. A transaction or script sees its own changes, and a single command only finished ones. */
    public long countKeys(Database of) {
        SlotScope scope = SlotScope.of(call);
        if (scope != null) {
            return countKeys(of, scope);
        }
        call.seenAll(); // this node can stop serving slots while it counts
        long keys = call.isInGroup() ? of.primaryKeys() : of.publishedKeys();
        call.seenAll();
        return keys;
    }

    private long countKeys(Database of, SlotScope scope) {
        long[] sum = {0};
        scope.restart();
        cover(scope, of.keyspace(), slot -> {
            boolean wasPrimary = slot.isPrimary();
            int keys = of.publishedSize(slot);
            boolean counts = wasPrimary && isStillPrimary(slot);
            sum[0] += counts ? keys : 0;
            return counts;
        });
        return sum[0];
    }

    private void cover(SlotScope scope, Keyspace of, Predicate<Slot> visitor) {
        call.seenAll();
        scope.cover(of, visitor);
        call.seenAll();
    }

    /** Visits a slot if it is wanted. Returns whether this node was its primary, whether it was wanted or not. */
    private boolean visitIf(Slot slot, Predicate<Slot> wanted, Consumer<Slot> visitor) {
        return slot.isPrimary() && !wanted.test(slot) ? isStillPrimary(slot) : visitOne(slot, visitor);
    }

    /** Confirms what was read of a slot without its lock: a slot that is given up is emptied only afterwards. */
    private static boolean isStillPrimary(Slot slot) {
        VarHandle.loadLoadFence();
        return slot.isPrimary();
    }

    private @Nullable KeyspacePass pass() {
        Caller caller = call.callerOrNull();
        return caller == null ? null : caller.keyspacePass();
    }

    /** Returns false if this node does not serve the slot. */
    private boolean visitOne(Slot each, Consumer<Slot> visitor) {
        Slot visited = in(each, slot -> {
            visitor.accept(slot);
            return slot;
        });
        return visited != null;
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
        SlotReservation slotReservation = each.slotReservation();
        KeyspacePass pass = pass();
        return slotReservation != null
                && pass != null
                && call.spec().is(Flag.READONLY)
                && !slotReservation.mayHaveChanges()
                && !slotReservation.mayLackWrites(pass.beganAtNs());
    }

    /**
     * Checks that the command may use a locked slot.
     *
     * @throws SlotParkedException if the slot is parked, or if another script keeps it
     */
    @SuppressWarnings("ReferenceEquality")
    public void checkVacant(Slot each) {
        SlotReservation slotReservation = each.slotReservation();
        if (each.role() == Slot.Role.PARKED || slotReservation != null && slotReservation != call.group()) {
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

    // ---- changes of whole slots ----

    /** Swaps the keys of two slots. Both must be locked and must have passed {@link #checkVacant}. */
    public void swap(Slot one, Slot other) {
        keep(one);
        keep(other);
        one.swap(other);
        call.effects().markDirty();
    }

    /**
     * Removes every key of a locked slot. The command must call {@link #flushed} at its end to notify clients that
     * cache keys.
     */
    public void clear(Slot each) {
        each.flush(call.effects().stamp(each), !call.isApplying());
        call.effects().markDirty();
    }

    /** Like {@link #clear}, in a sharded cluster and with the effect: for all databases, or for the selected one. */
    public void flush(Slot each, boolean allDatabases) {
        if (allDatabases) {
            clear(each);
        } else {
            SelectiveRemoval.flush(each, call.prefix(), call.effects().stamp(each), true);
            call.effects().markDirty();
        }
        call.effects().addFlush(each, allDatabases);
    }

    /** Notifies clients that cache keys that every key is gone. */
    public void flushed() {
        if (!call.isApplying()) {
            call.databases().tracking().flushed(call.callerOrNull());
        }
    }
}
