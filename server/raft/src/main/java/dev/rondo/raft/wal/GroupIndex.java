package dev.rondo.raft.wal;

import java.io.IOException;
import java.util.Arrays;

/**
 * The state of a group, and where the WAL has its entries. It needs 12 bytes for each entry. Used by one thread at a
 * time.
 */
final class GroupIndex {
    /** An entry that was not found yet while a WAL is read. A later copy can follow. */
    static final long MISSING = -1;

    private static final int INITIAL_ENTRIES = 16;

    /** Learns which records are needed. */
    interface Usage {
        /** A record at this position is needed from now on, or no longer if the size is negative. */
        void changed(long position, long sizeBytes);
    }

    private final Usage usage;
    private GroupState state = GroupState.NEW;
    /** The places of the entries after the checkpoint. */
    private long[] positions = new long[INITIAL_ENTRIES];

    private int[] sizes = new int[INITIAL_ENTRIES];
    private int count;

    GroupIndex(Usage usage) {
        this.usage = usage;
    }

    GroupState state() {
        return new GroupState(state.hardState(), state.snapshot(), lastIndex());
    }

    int entries() {
        return count;
    }

    private long lastIndex() {
        return state.snapshot().index() + count;
    }

    /** The place of an entry from 0 on, or a number outside {@link #entries} if there is no such entry. */
    private long slot(long index) {
        return index - state.snapshot().index() - 1;
    }

    private boolean contains(long index) {
        return slot(index) >= 0 && slot(index) < count;
    }

    /** Where the WAL has an entry, or {@link #MISSING}. */
    long position(long index) {
        return contains(index) ? positions[(int) slot(index)] : MISSING;
    }

    boolean hasEntryBefore(long position) {
        return Arrays.stream(positions, 0, count).anyMatch(each -> each < position);
    }

    /** Returns the index of the first entry that was not found, or {@link #MISSING} if all are there. */
    long firstMissing() {
        for (int i = 0; i < count; i++) {
            if (positions[i] == MISSING) {
                return state.snapshot().index() + 1 + i;
            }
        }
        return MISSING;
    }

    /** Changes the state, and keeps the places of the entries that are still in the Raft log. */
    void change(GroupState newState) throws IOException {
        long newCount = newState.lastIndex() - newState.snapshot().index();
        if (newCount < 0 || newCount > Integer.MAX_VALUE / 2) {
            throw new IOException("a group has an impossible number of entries: " + newCount);
        }
        long removed = slot(newState.snapshot().index() + 1);
        if (removed != 0 || newCount != count) {
            replacePlaces(removed, (int) newCount);
        }
        state = newState;
    }

    private void replacePlaces(long removed, int newCount) {
        long[] oldPositions = positions;
        int[] oldSizes = sizes;
        int oldCount = count;
        count = newCount;
        positions = new long[Math.max(newCount, INITIAL_ENTRIES)];
        sizes = new int[positions.length];
        Arrays.fill(positions, MISSING);
        for (int i = 0; i < oldCount; i++) {
            long slot = i - removed;
            if (slot >= 0 && slot < newCount) {
                positions[(int) slot] = oldPositions[i];
                sizes[(int) slot] = oldSizes[i];
            } else {
                release(oldPositions[i], oldSizes[i]);
            }
        }
    }

    private void release(long position, int sizeBytes) {
        if (position != MISSING) {
            usage.changed(position, -sizeBytes);
        }
    }

    /** The WAL has a new entry, which replaces all entries from its index on. */
    void append(long index, long position, int sizeBytes) throws IOException {
        if (index <= state.snapshot().index() || index > lastIndex() + 1) {
            throw new IOException("entry " + index + " does not continue a log with the entries from "
                    + (state.snapshot().index() + 1) + " to " + lastIndex());
        }
        while (index <= lastIndex()) {
            count--;
            release(positions[count], sizes[count]);
        }
        if (count == positions.length) {
            positions = Arrays.copyOf(positions, 2 * count);
            sizes = Arrays.copyOf(sizes, 2 * count);
        }
        place(count++, position, sizeBytes);
    }

    /** The WAL has another copy of an entry. */
    void move(long index, long position, int sizeBytes) throws IOException {
        if (!contains(index)) {
            throw new IOException("there is a copy of entry " + index + ", which is not in the log");
        }
        int slot = (int) slot(index);
        release(positions[slot], sizes[slot]);
        place(slot, position, sizeBytes);
    }

    private void place(int slot, long position, int sizeBytes) {
        positions[slot] = position;
        sizes[slot] = sizeBytes;
        usage.changed(position, sizeBytes);
    }

    /** The group was forgotten. */
    void clear() {
        replacePlaces(0, 0);
    }
}
