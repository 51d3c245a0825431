package dev.rondo.raft.wal;

import static java.util.Objects.requireNonNull;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.wal.WalFolder.WalFile;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads a WAL when its node starts. Used by one thread.
 *
 * <p>A crash can tear only the last write, which nobody relies on. Any other damage is an error:
 *
 * <ul>
 *   <li>in a segment that is not the newest. The next one was created when this one was on disk up to that place;
 *   <li>in the newest segment, if a write began after the damage. Each write waits until the one before is on disk;
 *   <li>if an entry or the state of a group is missing.
 * </ul>
 */
final class WalRecovery {
    private static final Logger log = LoggerFactory.getLogger(WalRecovery.class);

    private final WalFolder folder;
    private final boolean mayWrite;
    private final WalIndex index = new WalIndex();
    private @Nullable SegmentHeader newest;
    private long end;
    private @Nullable String damage;

    private WalRecovery(WalFolder folder, boolean mayWrite) {
        this.mayWrite = mayWrite;
        this.folder = folder;
    }

    /**
     * Reads all segments. What was read is on disk afterwards, even if the last write was not.
     *
     * @throws CorruptWalException if the WAL lacks data that was on disk once
     */
    static WalRecovery read(WalFolder folder) throws IOException {
        WalRecovery recovery = new WalRecovery(folder, true);
        String unfinished = recovery.unfinishedSegment();
        if (unfinished != null) {
            folder.delete(unfinished);
            log.info("Deleted {} in {}, which a crash has left without content", unfinished, folder);
        }
        recovery.readSegments(recovery.starts());
        return recovery;
    }

    /** As {@link #read}, but deletes nothing. It stops at a damage, unless not even the groups are known by then. */
    static WalRecovery inspect(WalFolder folder) throws IOException {
        WalRecovery recovery = new WalRecovery(folder, false);
        long[] starts = recovery.starts();
        try {
            recovery.readSegments(
                    recovery.unfinishedSegment() == null ? starts : Arrays.copyOf(starts, starts.length - 1));
        } catch (CorruptWalException e) {
            if (recovery.index.groups().isEmpty()) {
                throw e;
            }
            recovery.damage = e.reason();
        }
        return recovery;
    }

    /** Where {@link #inspect} has stopped, and why; null if it has read everything. */
    @Nullable String damage() {
        return damage;
    }

    private void readSegments(long[] starts) throws IOException {
        for (int i = 0; i < starts.length; i++) {
            readSegment(starts[i], i == starts.length - 1 ? WalIndex.NONE : starts[i + 1]);
        }
        if (starts.length > 0) {
            checkThatAllIsThere(starts[0]);
            folder.force(); // a killed process leaves names that are not on disk yet
        }
    }

    /** Which records are needed. */
    WalIndex index() {
        return index;
    }

    /** The header of the newest segment; null if the folder has no WAL. */
    @Nullable SegmentHeader newest() {
        return newest;
    }

    /** The WAL position after the last readable record. */
    long end() {
        return end;
    }

    private long[] starts() throws IOException {
        return folder.names().stream()
                .filter(Segment::isSegment)
                .mapToLong(Segment::start)
                .sorted()
                .toArray();
    }

    /** A crash can leave a new segment without its header. Nothing else was written to it. */
    private @Nullable String unfinishedSegment() throws IOException {
        long[] starts = starts();
        if (starts.length == 0) {
            return null;
        }
        String newest = Segment.fileName(starts[starts.length - 1]);
        try (WalFile file = folder.open(newest)) {
            return file.size() > SegmentHeader.BYTES || SegmentHeader.read(folder, file) != null ? null : newest;
        }
    }

    // ---- first reading: which records count ----

    private void readSegment(long start, long next) throws IOException {
        index.beginSegment(start);
        try (SegmentReader reader = SegmentReader.open(folder, start, next)) {
            if (reader == null) {
                throw damaged(start, 0, "its header is not valid");
            }
            check(reader.header());
            while (reader.nextFrame()) {
                end = start + reader.offset();
                while (reader.nextRecord()) {
                    apply(reader, start);
                }
            }
            end = start + reader.offset();
            if (next == WalIndex.NONE) {
                acceptTornEnd(reader, start);
                if (mayWrite) {
                    reader.repeatLastWrite(end - start);
                }
                reader.force(); // a killed process leaves records that are not on disk yet
            } else if (end != next) {
                throw damaged(start, reader.offset(), "data is missing before " + Segment.fileName(next));
            }
        }
    }

    private void check(SegmentHeader header) throws CorruptWalException {
        if (newest != null && !newest.identity().equals(header.identity())) {
            throw damaged(header.start(), 0, "it belongs to another log than the file before");
        }
        newest = header;
    }

    private void apply(SegmentReader reader, long start) throws IOException {
        try {
            index.apply(reader.recordPosition(), reader.record());
        } catch (IOException e) {
            throw damaged(start, reader.recordPosition() - start, e.getMessage());
        }
    }

    private void acceptTornEnd(SegmentReader reader, long start) throws IOException {
        long offset = reader.offset();
        if (reader.hasLaterWrite()) {
            throw damaged(start, offset, "there are valid records after this place");
        }
        if (reader.isTorn()) {
            log.warn(
                    "The end of {} in {} is ignored from offset {}: a crash has interrupted its write",
                    Segment.fileName(start),
                    folder,
                    offset);
        }
    }

    private CorruptWalException damaged(long start, long offset, @Nullable String reason) {
        return new CorruptWalException(
                folder, Segment.fileName(start) + " in " + folder + " is damaged at offset " + offset + ": " + reason);
    }

    private void checkThatAllIsThere(long firstStart) throws CorruptWalException {
        if (firstStart != 0 && !index.hasAllStates()) {
            throw new CorruptWalException(folder, "The log in " + folder + " does not have the states of its groups");
        }
        for (Map.Entry<Integer, GroupIndex> each : index.groups().entrySet()) {
            long missing = each.getValue().firstMissing();
            if (missing != GroupIndex.MISSING) {
                throw new CorruptWalException(
                        folder, "The log in " + folder + " lacks entry " + missing + " of group " + each.getKey());
            }
        }
    }

    // ---- second reading: the entries ----

    /** Reads the groups. See {@link StoredState} for a state without commands. */
    Map<Integer, StoredState> groups(boolean withCommands) throws IOException {
        Map<Integer, List<Entry>> entries = new HashMap<>();
        index.groups().keySet().forEach(group -> entries.put(group, new ArrayList<>()));
        for (Segment each : index.segments()) {
            if (each.liveBytes > 0) {
                readEntries(each.start, Math.min(end, index.endOf(each)), (group, entry) -> {
                    if (withCommands || !(entry.content() instanceof Entry.Command)) {
                        requireNonNull(entries.get(group)).add(entry);
                    }
                });
            }
        }
        return index.groups().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey,
                        each -> stored(each.getValue().state(), requireNonNull(entries.get(each.getKey())))));
    }

    private void readEntries(long start, long next, BiConsumer<Integer, Entry> entries) throws IOException {
        try (SegmentReader reader = SegmentReader.open(folder, start, next)) {
            while (reader != null && reader.nextFrame()) {
                while (reader.nextRecord()) {
                    if (index.isLiveEntry(reader.recordPosition(), reader.record())) {
                        readEntry(reader.record(), entries);
                    }
                }
            }
            if (reader == null || reader.remaining() > 0) {
                throw new IOException(Segment.fileName(start) + " in " + folder + " has changed while it was read");
            }
        }
    }

    private static void readEntry(ByteReader record, BiConsumer<Integer, Entry> entries) throws IOException {
        record.readByte();
        int group = record.readIntVarint();
        entries.accept(group, RaftCodec.readEntry(record));
    }

    private static StoredState stored(GroupState state, List<Entry> entries) {
        entries.sort(Comparator.comparingLong(Entry::index)); // copies come after newer entries
        return new StoredState(state.hardState(), state.snapshot(), List.copyOf(entries), state.lastIndex());
    }
}
