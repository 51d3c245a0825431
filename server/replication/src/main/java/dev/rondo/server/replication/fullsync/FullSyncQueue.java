package dev.rondo.server.replication.fullsync;

import dev.rondo.server.keyspace.Slot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The full syncs that one peer has requested. Slots with writes that wait for a full sync come first. Of the others, a
 * few take turns, so that a large slot does not hold up the rest. If all took turns, none would be complete before the
 * end, and the peer would give up full syncs that seem to have stopped. Confined to the sync thread.
 */
final class FullSyncQueue {
    /** Maximum number of full syncs that take turns. */
    static final int MAX_ACTIVE = 16;

    /** A line of up to this length is searched at every call. */
    private static final int SHORT = 256;
    /** A search that finds nothing in a longer line causes a pause of this time for each of its full syncs. */
    private static final long PAUSE_PER_SYNC_NS = 2_000;

    private final Line awaited = new Line();
    private final Line active = new Line();
    private final Line waiting = new Line();

    /** Adds a new full sync behind the awaited ones, or behind all. */
    void add(FullSync sync, boolean isAwaited) {
        (isAwaited ? awaited : waiting).add(sync);
    }

    /** Adds a full sync that has had its turn. */
    void addAgain(FullSync sync, boolean isAwaited) {
        (isAwaited ? awaited : active).add(sync);
    }

    @Nullable FullSync remove(Slot slot) {
        FullSync sync = active.remove(slot);
        sync = sync == null ? awaited.remove(slot) : sync;
        return sync == null ? waiting.remove(slot) : sync;
    }

    /** Moves the slot's full sync behind the awaited ones, if there is such a full sync. */
    void prioritize(Slot slot) {
        FullSync sync = remove(slot);
        if (sync != null) {
            awaited.add(sync);
        }
    }

    int size() {
        return awaited.syncs.size() + active.syncs.size() + waiting.syncs.size();
    }

    /**
     * Removes and returns the next full sync that {@linkplain FullSync#isDue is due}; null if there is none. Thousands
     * of requests can wait for a slot table. So a long search that finds nothing starts a pause of some milliseconds.
     * Until the pause ends or a full sync is added, those requests count as not due.
     */
    @Nullable FullSync pollDue(long nowNs) {
        FullSync first = awaited.pollDue(nowNs);
        if (first != null) {
            return first;
        }
        boolean isFull = active.syncs.size() >= MAX_ACTIVE;
        FullSync admitted = isFull ? null : waiting.pollDue(nowNs);
        if (admitted != null && active.syncs.isEmpty()) {
            return admitted;
        } else if (admitted != null) {
            active.add(admitted);
        }
        FullSync next = active.pollDue(nowNs);
        return next == null && isFull ? waiting.pollDue(nowNs) : next; // scripts may occupy all active slots
    }

    /** Gives up all full syncs. */
    void dropAll() {
        List.of(awaited, active, waiting).forEach(line -> line.syncs.values().forEach(FullSync::drop));
    }

    /** Full syncs in the order of their arrival. */
    private static final class Line {
        private final SequencedMap<Slot, FullSync> syncs = new LinkedHashMap<>();
        private boolean isPaused;
        private long pausedUntilNs;

        void add(FullSync sync) {
            isPaused = false;
            syncs.put(sync.slot, sync);
        }

        @Nullable FullSync remove(Slot slot) {
            return syncs.remove(slot);
        }

        /** Changes nothing in the line if no full sync is due, which is the usual case after handovers. */
        @Nullable FullSync pollDue(long nowNs) {
            if (isPaused && nowNs - pausedUntilNs < 0) {
                return null;
            }
            int passed = 0;
            for (FullSync sync : syncs.values()) {
                if (sync.isDue(nowNs)) {
                    moveToEnd(passed); // otherwise each call would pass over them again
                    return remove(sync.slot);
                }
                passed++;
            }
            isPaused = syncs.size() > SHORT;
            pausedUntilNs = nowNs + syncs.size() * PAUSE_PER_SYNC_NS;
            return null;
        }

        private void moveToEnd(int count) {
            for (int i = 0; i < count; i++) {
                FullSync first = syncs.firstEntry().getValue();
                remove(first.slot);
                add(first);
            }
        }
    }
}
