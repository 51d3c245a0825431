package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removes a selection of keys from a slot: those of one database, or those that the replica of another node lacks. The
 * keys leave no tombstones. The caller must hold the slot's lock.
 */
public final class SelectiveRemoval {
    private SelectiveRemoval() {}

    /** Like {@link Slot#flush}, for one of the databases that share the slot. */
    public static void flush(Slot slot, int database, long version, boolean told) {
        assert slot.isLockedByMe();
        slot.listeners().endTracking(told);
        if (slot.keyCounts().of(database).keys(slot.index()) == slot.size()) {
            slot.removeAll();
        } else {
            slot.listeners().clearing(key -> StoredKey.databaseOf(key) == database);
            Entry[] leaving = entriesOf(slot, database);
            slot.deletions().noteRemoved(() -> leaving);
            for (Entry entry : leaving) {
                slot.takeOut(entry);
            }
        }
        slot.deletions().noteFlush(database, version);
    }

    private static Entry[] entriesOf(Slot slot, int database) {
        if (slot.keyCounts().of(database).keys(slot.index()) == 0) {
            return new Entry[0];
        }
        return select(slot, entry -> entry.prefix() == database);
    }

    /** Keeps only the chosen entries, because an entry takes half as much memory as a small key. */
    private static Entry[] select(Slot slot, Predicate<Entry> chosen) {
        List<Entry> entries = new ArrayList<>();
        slot.forEach(entry -> {
            if (chosen.test(entry)) {
                entries.add(entry);
            }
        });
        return entries.toArray(Entry[]::new);
    }

    /** Removes the entries that were written before {@code version}, after the other side of a split was flushed. */
    public static void flushUpTo(Slot slot, long version) {
        removeOlder(slot, slot.snapshot(), version);
        slot.deletions().noteFlush(version);
    }

    /** The same for one database. */
    public static void flushUpTo(Slot slot, int database, long version) {
        removeOlder(slot, entriesOf(slot, database), version);
        slot.deletions().noteFlush(database, version);
    }

    private static void removeOlder(Slot slot, Entry[] entries, long version) {
        assert slot.isLockedByMe();
        Entry[] older = Arrays.stream(entries)
                .filter(entry -> entry.version() < version)
                .toArray(Entry[]::new);
        slot.deletions().noteRemoved(() -> older);
        for (Entry entry : older) {
            remove(slot, entry);
        }
        slot.listeners().anyKeyMayHaveChanged(); // the flush also concerns keys that are not here
    }

    /** Removes the entries with the chosen keys as if they had never been here, and returns these keys. */
    public static List<byte[]> discard(Slot slot, Predicate<byte[]> chosen) {
        assert slot.isLockedByMe();
        slot.markInconsistent();
        List<byte[]> discarded = new ArrayList<>();
        for (Entry entry : select(slot, each -> chosen.test(each.key()))) {
            discarded.add(entry.key());
            remove(slot, entry);
        }
        return discarded;
    }

    private static void remove(Slot slot, Entry entry) {
        slot.takeOut(entry);
        slot.listeners().touched(entry, null);
    }
}
