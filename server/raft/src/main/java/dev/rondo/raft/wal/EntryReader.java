package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import java.io.EOFException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One read of a group's entries from an open WAL, between two writes. It reads only these entries, although those of
 * other groups lie between them. It checks each one, so that a damaged disk can't spread wrong entries to other nodes.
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
        for (GroupIndex.Place place = next(); place != null; place = next()) {
            readFrom(index.segmentAt(place.position()));
        }
        return entries;
    }

    private GroupIndex.@Nullable Place next() {
        return remainingBytes > 0 ? group.placeOf(nextIndex) : null;
    }

    /** Reads while the next entry is in this segment. Copied entries can be in any order. */
    private void readFrom(Segment segment) throws IOException {
        try (WalFolder.WalFile file = folder.open(Segment.fileName(segment.start))) {
            for (GroupIndex.Place place = next();
                    place != null && index.segmentAt(place.position()) == segment;
                    place = next()) {
                Entry entry = read(file, segment, place);
                entries.add(entry);
                remainingBytes -= entry.sizeBytes();
                nextIndex++;
            }
        }
    }

    private Entry read(WalFolder.WalFile file, Segment segment, GroupIndex.Place place) throws IOException {
        long offset = place.position() - segment.start;
        byte[] bytes = new byte[place.sizeBytes() - SegmentWriter.LENGTH_BYTES];
        try {
            file.read(offset + SegmentWriter.LENGTH_BYTES, bytes, 0, bytes.length);
        } catch (EOFException e) {
            throw damaged(segment, offset);
        }
        ByteReader record = ByteReader.owning(bytes, 0, bytes.length);
        if (record.checksum() != place.checksum()) {
            throw damaged(segment, offset);
        }
        return WalRecords.readEntry(record);
    }

    private IOException damaged(Segment segment, long offset) {
        return new CorruptWalException(
                folder, Segment.fileName(segment.start) + " in " + folder + " is damaged at offset " + offset);
    }
}
