package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * Removes a selection of keys from a slot, to bring the slot in line with the replica of another node. The keys leave
 * no tombstones. The caller must hold the slot's lock.
 */
public final class SelectiveRemoval {
    private SelectiveRemoval() {}

    /** Removes the entries that were written before {@code version}, after the other side of a split was flushed. */
    public static void flushUpTo(Slot slot, long version) {
        assert slot.isLockedByMe();
        Entry[] older = Arrays.stream(slot.snapshot())
                .filter(entry -> entry.version < version)
                .toArray(Entry[]::new);
        slot.deletions().noteRemoved(() -> older);
        for (Entry entry : older) {
            remove(slot, entry.key());
        }
        slot.deletions().noteFlush(version);
        slot.listeners().doubt(); // the flush also concerns keys that are not here
    }

    /** Removes the entries with the chosen keys as if they had never been here, and returns these keys. */
    public static List<byte[]> discard(Slot slot, Predicate<byte[]> chosen) {
        assert slot.isLockedByMe();
        slot.markInconsistent();
        List<byte[]> discarded = new ArrayList<>();
        for (Entry entry : slot.snapshot()) {
            byte[] key = entry.key();
            if (chosen.test(key)) {
                remove(slot, key);
                discarded.add(key);
            }
        }
        return discarded;
    }

    private static void remove(Slot slot, byte[] key) {
        slot.takeOut(key);
        slot.listeners().touched(key);
    }
}
