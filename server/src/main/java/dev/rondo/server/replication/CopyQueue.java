package dev.rondo.server.replication;

import dev.rondo.server.keyspace.Slot;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The copies that one peer has requested. Slots with writes that wait for a copy come first. Confined to the sync
 * thread.
 */
final class CopyQueue {
    /** A queue of up to this length is searched at every call. */
    private static final int SHORT = 256;
    /** A search that finds nothing in a longer queue causes a pause of this time for each queued copy. */
    private static final long PAUSE_PER_COPY_NS = 2_000;

    private final Map<Slot, Copy> awaited = new LinkedHashMap<>();
    private final Map<Slot, Copy> others = new LinkedHashMap<>();
    private boolean isPaused;
    private long pausedUntilNs;

    /** Adds a copy behind the awaited ones, or behind the others. */
    void put(Copy copy, boolean isAwaited) {
        isPaused = false;
        (isAwaited ? awaited : others).put(copy.slot, copy);
    }

    @Nullable Copy remove(Slot slot) {
        Copy copy = awaited.remove(slot);
        return copy == null ? others.remove(slot) : copy;
    }

    int size() {
        return awaited.size() + others.size();
    }

    /**
     * The first copy that {@linkplain Copy#isDue is due}; null if there is none. Thousands of requests can wait for a
     * slot table. So a long search that finds nothing starts a pause of some milliseconds. The result is null until the
     * pause ends or a copy is added.
     */
    @Nullable Copy firstDue(long nowNs) {
        if (isPaused && nowNs - pausedUntilNs < 0) {
            return null;
        }
        Copy copy = firstDue(awaited, nowNs);
        copy = copy == null ? firstDue(others, nowNs) : copy;
        isPaused = copy == null && size() > SHORT;
        pausedUntilNs = nowNs + size() * PAUSE_PER_COPY_NS;
        return copy;
    }

    /** Moves those that are not due to the end. Otherwise each call would pass over all of them again. */
    private static @Nullable Copy firstDue(Map<Slot, Copy> copies, long nowNs) {
        for (int left = copies.size(); left > 0; left--) {
            Copy copy = copies.values().iterator().next();
            if (copy.isDue(nowNs)) {
                return copy;
            }
            copies.remove(copy.slot);
            copies.put(copy.slot, copy);
        }
        return null;
    }

    /** Gives up all copies. */
    void dropAll() {
        awaited.values().forEach(Copy::drop);
        others.values().forEach(Copy::drop);
    }
}
