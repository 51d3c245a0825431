package dev.rondo.server.replication;

import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The copies that one peer has requested. Slots with writes that wait for a copy come first. Of the others, a few take
 * turns, so that a large slot does not hold up the rest. If all took turns, none would be complete before the end, and
 * the peer would give up copies that seem to have stopped. Confined to the sync thread.
 */
final class CopyQueue {
    /** Maximum number of copies that take turns. */
    static final int MAX_ACTIVE = 16;

    /** A line of up to this length is searched at every call. */
    private static final int SHORT = 256;
    /** A search that finds nothing in a longer line causes a pause of this time for each of its copies. */
    private static final long PAUSE_PER_COPY_NS = 2_000;

    private final Line awaited = new Line();
    private final Line active = new Line();
    private final Line waiting = new Line();

    /** Adds a new copy behind the awaited ones, or behind all. */
    void add(Copy copy, boolean isAwaited) {
        (isAwaited ? awaited : waiting).add(copy);
    }

    /** Adds a copy that has had its turn. */
    void addAgain(Copy copy, boolean isAwaited) {
        (isAwaited ? awaited : active).add(copy);
    }

    @Nullable Copy remove(Slot slot) {
        Copy copy = active.remove(slot);
        copy = copy == null ? awaited.remove(slot) : copy;
        return copy == null ? waiting.remove(slot) : copy;
    }

    /** Moves the slot's copy behind the awaited ones, if there is such a copy. */
    void hurry(Slot slot) {
        Copy copy = remove(slot);
        if (copy != null) {
            awaited.add(copy);
        }
    }

    int size() {
        return awaited.copies.size() + active.copies.size() + waiting.copies.size();
    }

    /**
     * Removes and returns the next copy that {@linkplain Copy#isDue is due}; null if there is none. Thousands of
     * requests can wait for a slot table. So a long search that finds nothing starts a pause of some milliseconds.
     * Until the pause ends or a copy is added, those requests count as not due.
     */
    @Nullable Copy pollDue(long nowNs) {
        Copy first = awaited.pollDue(nowNs);
        if (first != null) {
            return first;
        }
        boolean isFull = active.copies.size() >= MAX_ACTIVE;
        Copy admitted = isFull ? null : waiting.pollDue(nowNs);
        if (admitted != null && active.copies.isEmpty()) {
            return admitted;
        } else if (admitted != null) {
            active.add(admitted);
        }
        Copy next = active.pollDue(nowNs);
        return next == null && isFull ? waiting.pollDue(nowNs) : next; // scripts may occupy all active slots
    }

    /** Gives up all copies. */
    void dropAll() {
        forEach(Copy::drop);
    }

    /** Gives up and removes the copies that meet a condition. */
    void dropIf(Predicate<Copy> condition) {
        List<Copy> all = new ArrayList<>();
        forEach(all::add);
        for (Copy copy : all) {
            if (condition.test(copy)) {
                remove(copy.slot);
                copy.drop();
            }
        }
    }

    private void forEach(Consumer<Copy> action) {
        awaited.copies.values().forEach(action);
        active.copies.values().forEach(action);
        waiting.copies.values().forEach(action);
    }

    /** Copies in the order of their arrival. */
    private static final class Line {
        private final Map<Slot, Copy> copies = new LinkedHashMap<>();
        private boolean isPaused;
        private long pausedUntilNs;

        void add(Copy copy) {
            isPaused = false;
            copies.put(copy.slot, copy);
        }

        @Nullable Copy remove(Slot slot) {
            return copies.remove(slot);
        }

        /** Changes nothing in the line if no copy is due, which is the usual case after handovers. */
        @Nullable Copy pollDue(long nowNs) {
            if (isPaused && nowNs - pausedUntilNs < 0) {
                return null;
            }
            int passed = 0;
            for (Copy copy : copies.values()) {
                if (copy.isDue(nowNs)) {
                    moveToEnd(passed); // otherwise each call would pass over them again
                    return remove(copy.slot);
                }
                passed++;
            }
            isPaused = copies.size() > SHORT;
            pausedUntilNs = nowNs + copies.size() * PAUSE_PER_COPY_NS;
            return null;
        }

        private void moveToEnd(int count) {
            for (int i = 0; i < count; i++) {
                Copy first = copies.values().iterator().next();
                remove(first.slot);
                add(first);
            }
        }
    }
}
