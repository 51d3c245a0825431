package dev.rondo.server.keyspace;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a slot remembers of its deleted keys, so that a merge with another node does not bring them back. Methods
 * require the slot's lock, except those that say otherwise.
 */
public final class SlotDeletions {
    private final Slot slot;
    private final SlotSet slotsWithTombstones;
    private @Nullable Tombstones tombstones; // null if no other node can have a copy of a deleted key
    private long flushedAt;
    private Map<Integer, Long> flushedDatabases = Map.of();
    private @Nullable BooleanSupplier keepsRemoved; // null if nobody calls takeRemoved
    private @Nullable List<byte[]> removed; // since the last takeRemoved; null if the slot was not emptied since then

    SlotDeletions(Slot slot, SlotSet slotsWithTombstones) {
        this.slot = slot;
        this.slotsWithTombstones = slotsWithTombstones;
    }

    /** Makes the slot remember deletions from now on. */
    public void keepTombstones(TombstoneBudget tombstoneBudget) {
        tombstones = new Tombstones(tombstoneBudget);
    }

    /** The deletions of single keys; null if the slot does not remember them. */
    public @Nullable Tombstones tombstones() {
        return tombstones;
    }

    /** The version of the last write that removed all entries; 0 if there was none. */
    public long flushedAt() {
        return flushedAt;
    }

    /** Remembers that the entries written before {@code version} were removed. */
    void noteFlush(long version) {
        assert slot.isLockedByMe();
        flushedAt = Math.max(flushedAt, version);
    }

    /** The version of the last FLUSHDB of each database that had one. The caller must not change the map. */
    public Map<Integer, Long> flushedDatabases() {
        return flushedDatabases;
    }

    /** Remembers that the entries of a database that were written before {@code version} were removed. */
    void noteFlush(int database, long version) {
        assert slot.isLockedByMe();
        if (flushedDatabases.isEmpty()) {
            flushedDatabases = new TreeMap<>();
        }
        flushedDatabases.merge(database, version, Math::max);
    }

    /** The version of the last known write that deleted {@code key}; 0 if there was none. */
    public long deletedAt(byte[] key) {
        long flushed = Math.max(flushedAt, flushedDatabases.getOrDefault(StoredKey.databaseOf(key), 0L));
        return tombstones == null ? flushed : Math.max(flushed, tombstones.deletedAt(key));
    }

    /** Whether this slot remembers any deletion. */
    public boolean hasAny() {
        return flushedAt != 0 || !flushedDatabases.isEmpty() || hasTombstones();
    }

    /** Whether there may be deletions to forget. Without the lock, the result may be outdated. */
    boolean hasTombstones() {
        Tombstones present = tombstones;
        return present != null && present.first() < present.end();
    }

    /** Whether another node may hold keys that are unknown to this slot, and bring them back. Requires no lock. */
    public boolean mayOthersHaveMore() {
        return tombstones != null && tombstones.mayOthersHaveMore();
    }

    /** Remembers a deletion. The key may have been written again since then. */
    public void addTombstone(byte[] key, long version) {
        assert slot.isLockedByMe();
        if (tombstones != null) {
            tombstones.addTombstone(key, version);
            slotsWithTombstones.add(slot.index());
        }
    }

    /** Forgets all deletions, for example to replace them by those of another node. */
    public void forgetAll() {
        assert slot.isLockedByMe();
        flushedAt = 0;
        flushedDatabases = Map.of();
        if (tombstones != null) {
            tombstones.dropAll();
        }
    }

    /**
     * Makes the slot keep the keys that are removed together, until {@link #takeRemoved}.
     *
     * @param isWanted asked before each such removal, because keeping takes time for each key
     */
    public void keepRemoved(BooleanSupplier isWanted) {
        assert slot.isLockedByMe();
        keepsRemoved = isWanted;
    }

    /**
     * Returns the keys that were removed together since the last call, because the slot was emptied or flushed; null if
     * it was not. They may have been written again since then. The list omits keys that were removed while
     * {@code isWanted} returned false.
     */
    public @Nullable List<byte[]> takeRemoved() {
        assert slot.isLockedByMe();
        List<byte[]> taken = removed;
        removed = null;
        return taken;
    }

    /** Keeps the keys of entries that are removed together, if they are wanted; see {@link #keepRemoved}. */
    void noteRemoved(Supplier<Entry[]> leaving) {
        if (keepsRemoved != null) {
            Entry[] all = keepsRemoved.getAsBoolean() ? leaving.get() : new Entry[0];
            removed = removed == null ? new ArrayList<>(all.length) : removed;
            for (Entry entry : all) {
                removed.add(entry.key());
            }
        }
    }
}
