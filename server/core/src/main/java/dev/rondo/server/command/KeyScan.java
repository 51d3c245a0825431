package dev.rondo.server.command;

import dev.rondo.server.keyspace.Database;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One step of SCAN or CLUSTERSCAN through the slots that this node serves. */
public final class KeyScan {
    /** Maximum number of buckets to visit before the slot's lock is released for a moment. */
    private static final int BUCKETS_PER_LOCK = 256;

    private KeyScan() {}

    /**
     * Adds keys to {@code scan}.
     *
     * @param type the name of the type that a key must have; null for any type
     * @return the next cursor; null after the end of {@code lastSlot}
     */
    public static @Nullable ScanCursor run(Call call, Scan scan, @Nullable String type, ScanCursor from, int lastSlot) {
        List<byte[]> expired = new ArrayList<>(0);
        Consumer<Entry> visitor = entry -> {
            if (!scan.meets(entry.name())) {
                return;
            }
            if (entry.isExpired(call.expiryTimeMs())) {
                expired.add(entry.name());
            } else if (isOfType(entry, type)) {
                scan.add(entry.name());
            }
        };
        ScanCursor next = scan(call, from, lastSlot, scan, call.database().filter(visitor), expired);
        call.seenRange(from.slot(), next == null ? lastSlot : next.slot());
        if (from.isGuided()) {
            checkStillServed(call.keyspace(), from.slot(), next == null ? lastSlot + 1 : next.slot());
        }
        return next;
    }

    /** A majority confirms only the slots that this node still serves. The others may have seemed empty by mistake. */
    private static void checkStillServed(Keyspace keyspace, int first, int end) {
        for (int i = first; i < end; i++) {
            if (!keyspace.slot(i).isServed()) {
                throw new CommandException(Errors.SLOT_NOT_SERVED);
            }
        }
    }

    private static boolean isOfType(Entry entry, @Nullable String type) {
        return type == null || entry.type().redisName().equalsIgnoreCase(type);
    }

    /**
     * Visits keys from a cursor on, through as many slots as necessary. Returns the next cursor; null at the end.
     *
     * @param expired the expired keys that the visitor has found; this method removes them
     */
    private static @Nullable ScanCursor scan(
            Call call, ScanCursor from, int lastSlot, Scan scan, Consumer<Entry> visitor, List<byte[]> expired) {
        int index = from.slot();
        long position = from.withinSlot().position();
        while (true) {
            Slot slot = position == 0
                    ? next(call.database(), index, from.isGuided())
                    : call.keyspace().slot(index);
            if (slot == null || slot.index() > lastSlot) {
                return null;
            }
            index = slot.index();
            if (position == 0 && !slot.isServed()) { // needs neither a lock nor a cursor
                if (from.isGuided()) {
                    return atOtherNode(from, index);
                }
                index++;
            } else if (scan.isOver()) {
                return from.at(index, position);
            } else {
                long start = position;
                Long next = call.servedSlots().in(slot, locked -> {
                    long end = scan.walk(start, cursor -> locked.scan(cursor, visitor), BUCKETS_PER_LOCK);
                    if (!locked.isOccupied() || locked.isHalfDone()) { // a reserved slot must not change
                        expired.forEach(key -> call.keys().peek(locked, key));
                    }
                    expired.clear();
                    return end;
                });
                if (next == null && from.isGuided()) {
                    return atOtherNode(from, index);
                }
                position = next == null ? 0 : next; // null: this node no longer serves the slot
                index += position == 0 ? 1 : 0;
            }
        }
    }

    /** The next slot with keys. A guided scan also stops at parked slots and those of others. Null at the end. */
    private static @Nullable Slot next(Database database, int from, boolean isGuided) {
        if (!isGuided) {
            return database.nextWithKeys(from);
        }
        for (int i = from; i < KeySlot.SLOTS; i++) {
            Slot slot = database.keyspace().slot(i);
            // In this order, because a slot that is given up is emptied later.
            if (database.mayHaveKeys(slot) || !slot.isPrimary()) {
                return slot;
            }
        }
        return null;
    }

    private static ScanCursor atOtherNode(ScanCursor from, int slot) {
        if (slot == from.slot()) {
            throw new CommandException("TRYAGAIN This node does not serve slot " + slot);
        }
        return from.at(slot, 0);
    }
}
