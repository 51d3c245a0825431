package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * One read of a group's entries from an open WAL, between two writes. It checks each frame, so that a damaged disk
 * can't spread wrong entries to other nodes.
 */
final class EntryReader {
    private final WalFolder folder;
    private final WalIndex index;
    private final GroupIndex group;
    private final List<Entry> entries = new ArrayList<>();
    private long nextIndex;
    private long remainingBytes;

    EntryReader(WalFolder folder, WalIndex index, GroupIndex group, long firstIndex, long maxBytes) {
        this.folder = folder;
        this.index = index;
        this.group = group;
        this.nextIndex = firstIndex;
        this.remainingBytes = maxBytes;
    }

    List<Entry> read() throws IOException {
        while (nextPosition() != GroupIndex.MISSING) {
            readFrom(index.segmentAt(nextPosition()));
        }
        return entries;
    }

    private long nextPosition() {
        return remainingBytes > 0 ? group.position(nextIndex) : GroupIndex.MISSING;
    }

    /** Reads while the next entry comes later in this segment. Copied entries can be in any order. */
    private void readFrom(Segment segment) throws IOException {
        long end = index.endOf(segment);
        try (SegmentReader reader = SegmentReader.open(folder, segment.start, end)) {
            if (reader == null) {
                throw damaged(segment, 0);
            }
            reader.seek(segment.frameBefore(nextPosition()));
            while (nextPosition() >= segment.start + reader.offset() && nextPosition() < end) {
                if (!reader.nextFrame()) {
                    throw damaged(segment, reader.offset());
                }
                readFrame(reader);
            }
        }
    }

    private void readFrame(SegmentReader reader) throws IOException {
        while (reader.nextRecord()) {
            if (reader.recordPosition() == nextPosition()) {
                Entry entry = WalRecords.readEntry(reader.record());
                entries.add(entry);
                remainingBytes -= entry.sizeBytes();
                nextIndex++;
            }
        }
    }

    private IOException damaged(Segment segment, long offset) {
        return new CorruptWalException(
                folder, Segment.fileName(segment.start) + " in " + folder + " is damaged at offset " + offset);
    }
}
