package dev.rondo.server.keyspace;

import java.util.Arrays;

/**
 * The small collections of a slot that must be packed when the slot is unlocked. Exists only while there are some.
 * Guarded by the slot's lock.
 */
final class UnpackedEntries {
    private Entry[] entries = new Entry[1];
    private int count;

    /** Adds an entry with a new or changed collection. Skips the entry if the previous call added it. */
    void add(Entry entry) {
        if (count > 0 && entries[count - 1].isSameAs(entry)) {
            return;
        }
        if (count == entries.length) {
            entries = Arrays.copyOf(entries, 2 * count);
        }
        entries[count++] = entry;
    }

    /** Packs the collections that are still in the slot. Nobody uses their objects any more. */
    void pack(Slot slot) {
        for (int i = 0; i < count; i++) {
            Entry entry = entries[i];
            long before = Footprint.accounted(entry);
            try {
                slot.records().pack(entry);
            } catch (OutOfMemoryError e) { // the change is committed, and the entry is valid as it is
                return;
            }
            slot.resized(entry, Footprint.accounted(entry) - before);
        }
    }
}
