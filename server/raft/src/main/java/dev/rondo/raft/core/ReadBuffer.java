package dev.rondo.raft.core;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Entries that the caller has read back from the disk, and the entries that it should read next. Followers and the
 * state machine go through the log in order. So one read brings a batch for many messages, and a batch is dropped when
 * its last entry is taken.
 */
final class ReadBuffer {
    private static final int MAX_BATCHES = 4;
    /** A follower can die before it has taken its batch. */
    private static final int MAX_IDLE_TICKS = 100;

    private final ArrayDeque<List<Entry>> batches = new ArrayDeque<>(MAX_BATCHES);
    private final SortedSet<Long> missing = new TreeSet<>();
    private int idleTicks;

    /** Like {@link RaftLog#upTo}. Returns nothing if the entry at the index must be read first. */
    List<Entry> take(long last, long index, int maxBytes) {
        for (Iterator<List<Entry>> all = batches.iterator(); all.hasNext(); ) {
            List<Entry> batch = all.next();
            long first = batch.get(0).index();
            if (index >= first && index < first + batch.size()) {
                int from = (int) (index - first);
                int end = (int) Math.min(batch.size(), last + 1 - first);
                List<Entry> taken = RaftLog.firstOf(batch.subList(from, end), maxBytes);
                if (from + taken.size() == batch.size()) {
                    all.remove();
                }
                return taken;
            }
        }
        missing.add(index);
        return List.of();
    }

    /** Returns the indexes that {@link #take} has not found since the last call. */
    List<Long> takeMissing() {
        if (missing.isEmpty()) {
            return List.of();
        }
        List<Long> taken = List.copyOf(missing);
        missing.clear();
        return taken;
    }

    void add(List<Entry> batch) {
        if (batches.size() == MAX_BATCHES) {
            batches.remove();
        }
        batches.add(batch);
        idleTicks = 0;
    }

    void tick() {
        if (!batches.isEmpty() && ++idleTicks > MAX_IDLE_TICKS) {
            clear();
        }
    }

    void clear() {
        batches.clear();
    }
}
