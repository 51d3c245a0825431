package dev.rondo.raft.wal;

import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Knows which records of a WAL are still needed, and so which segments. It learns of each record through {@link
 * #apply}, both when the record is written and when it is read after a restart. Used by one thread at a time.
 */
final class WalIndex {
    /** The end of the newest segment. */
    static final long NONE = Long.MAX_VALUE;

    private final SortedMap<Integer, GroupIndex> groups = new TreeMap<>();
    /** From the oldest to the newest. */
    private final TreeMap<Long, Segment> segments = new TreeMap<>();

    private boolean hasAllStates;

    // ---- segments ----

    void beginSegment(long start) {
        segments.put(start, new Segment(start));
    }

    Collection<Segment> segments() {
        return Collections.unmodifiableCollection(segments.values());
    }

    Segment oldest() {
        return segments.firstEntry().getValue();
    }

    Segment segmentAt(long position) {
        return segments.floorEntry(position).getValue();
    }

    /** Where the next segment begins, or {@link #NONE}. */
    long endOf(Segment segment) {
        Long next = segments.higherKey(segment.start);
        return next == null ? NONE : next;
    }

    void removeOldest() {
        segments.pollFirstEntry();
    }

    /** The size of all records that are still needed, without the states of the groups. */
    long liveBytes() {
        long sum = 0;
        for (Segment each : segments.values()) {
            sum += each.liveBytes;
        }
        return sum;
    }

    private void use(long position, long sizeBytes) {
        segmentAt(position).liveBytes += sizeBytes;
    }

    // ---- groups ----

    /** The groups that the WAL knows. */
    SortedMap<Integer, GroupIndex> groups() {
        return Collections.unmodifiableSortedMap(groups);
    }

    GroupState state(int group) {
        GroupIndex index = groups.get(group);
        return index == null ? GroupState.NEW : index.state();
    }

    /** Whether the state of each group is known, although the oldest segments are gone. */
    boolean hasAllStates() {
        return hasAllStates;
    }

    /** Takes note of a record at the end of the WAL. */
    void apply(long position, ByteReader record) throws IOException {
        int sizeBytes = SegmentWriter.LENGTH_BYTES + record.remaining();
        GroupIndex.Place place = new GroupIndex.Place(position, sizeBytes, record.checksum());
        switch (WalRecords.Kind.of(record.readByte())) {
            case ENTRY -> known(record.readIntVarint()).append(record.readVarint(), place);
            case COPY -> known(record.readIntVarint()).move(record.readVarint(), place);
            case STATE ->
                groups.computeIfAbsent(record.readIntVarint(), group -> new GroupIndex(this::use))
                        .change(WalRecords.readState(record));
            case FORGET -> {
                int group = record.readIntVarint();
                known(group).clear();
                groups.remove(group);
            }
            case ALL_STATES -> hasAllStates = true;
            case SEAL -> throw new IOException("the next file is missing");
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private GroupIndex known(int group) throws IOException {
        GroupIndex index = groups.get(group);
        if (index == null) {
            throw new IOException("group " + group + " has no state yet");
        }
        return index;
    }

    /** Whether a record is an entry that is still needed, and the newest copy of it. */
    boolean isLiveEntry(long position, ByteReader record) throws IOException {
        return switch (WalRecords.Kind.of(record.readByte())) {
            case ENTRY, COPY -> {
                GroupIndex index = groups.get(record.readIntVarint());
                yield index != null && index.position(record.readVarint()) == position;
            }
            case STATE, FORGET, ALL_STATES, SEAL -> false;
        };
    }
}
