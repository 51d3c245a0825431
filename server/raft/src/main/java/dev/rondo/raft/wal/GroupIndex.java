package dev.rondo.raft.wal;

import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The state of a group, and where the WAL has its entries. It needs 16 bytes for each entry. Used by one thread at a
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

    /**
     * A record in the WAL.
     *
     * @param sizeBytes with the length before it
     * @param checksum of the record without that length. So one entry can be read without the rest of its frame
     */
    record Place(long position, int sizeBytes, int checksum) {}

    private final Usage usage;
    private GroupState state = GroupState.NEW;
    /** The places of the entries after the checkpoint. */
    private long[] positions = new long[INITIAL_ENTRIES];

    private int[] sizes = new int[INITIAL_ENTRIES];
    private int[] checksums = new int[INITIAL_ENTRIES];
    private int count;
    private long bytes;

    GroupIndex(Usage usage) {
        this.usage = usage;
    }

    GroupState state() {
        return new GroupState(state.hardState(), state.snapshot(), lastIndex());
    }

    int entries() {
        return count;
    }

    /** The size of the entries after the checkpoint. */
    long bytes() {
        return bytes;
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

    /** Null if there is no such entry. */
    @Nullable Place placeOf(long index) {
        int slot = (int) slot(index);
        return position(index) == MISSING ? null : new Place(positions[slot], sizes[slot], checksums[slot]);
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
        int[] oldChecksums = checksums;
        int oldCount = count;
        count = newCount;
        positions = new long[Math.max(newCount, INITIAL_ENTRIES)];
        sizes = new int[positions.length];
        checksums = new int[positions.length];
        Arrays.fill(positions, MISSING);
        for (int i = 0; i < oldCount; i++) {
            long slot = i - removed;
            if (slot >= 0 && slot < newCount) {
                positions[(int) slot] = oldPositions[i];
                sizes[(int) slot] = oldSizes[i];
                checksums[(int) slot] = oldChecksums[i];
            } else {
                release(oldPositions[i], oldSizes[i]);
            }
        }
    }

    private void release(long position, int sizeBytes) {
        if (position != MISSING) {
            bytes -= sizeBytes;
            usage.changed(position, -sizeBytes);
        }
    }

    /** The WAL has a new entry, which replaces all entries from its index on. */
    void append(long index, Place place) throws IOException {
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
            checksums = Arrays.copyOf(checksums, 2 * count);
        }
        set(count++, place);
    }

    /** The WAL has another copy of an entry. */
    void move(long index, Place place) throws IOException {
        if (!contains(index)) {
            throw new IOException("there is a copy of entry " + index + ", which is not in the log");
        }
        int slot = (int) slot(index);
        release(positions[slot], sizes[slot]);
        set(slot, place);
    }

    private void set(int slot, Place place) {
        positions[slot] = place.position;
        sizes[slot] = place.sizeBytes;
        checksums[slot] = place.checksum;
        bytes += place.sizeBytes;
        usage.changed(place.position, place.sizeBytes);
    }

    /** The group was forgotten. */
    void clear() {
        replacePlaces(0, 0);
    }
}
