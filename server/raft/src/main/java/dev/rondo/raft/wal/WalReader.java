package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the intact WAL of a stopped node piece by piece, so it may be larger than the heap. Changes nothing, and keeps
 * no file open. For one thread.
 */
public final class WalReader {
    private final WalFolder folder;
    private final WalRecovery found;
    private final SegmentHeader.Identity identity;

    private WalReader(WalFolder folder, WalRecovery found, SegmentHeader.Identity identity) {
        this.folder = folder;
        this.found = found;
        this.identity = identity;
    }

    /**
     * Returns null if the folder has no WAL.
     *
     * @throws IOException also if the WAL has a damage that would stop a starting node
     */
    public static @Nullable WalReader open(Path path) throws IOException {
        WalFolder folder = DiskFolder.readOnly(path);
        WalRecovery found;
        try {
            found = WalRecovery.inspect(folder);
        } catch (CorruptWalException e) {
            throw new IOException(e.reason(), e); // without the advice to delete it
        }
        if (found.damage() != null) {
            throw new IOException(found.damage());
        }
        SegmentHeader newest = found.newest();
        return newest == null ? null : new WalReader(folder, found, newest.identity());
    }

    public String cluster() {
        return identity.cluster();
    }

    public MemberId member() {
        return identity.member();
    }

    /** As {@link GroupStore#groups}, in the order of their numbers. */
    public Map<Integer, StoredState> groups() throws IOException {
        return new TreeMap<>(found.groups(false));
    }

    /** As {@link GroupStore#read}. */
    public List<Entry> read(int group, long firstIndex, long maxBytes) throws IOException {
        GroupIndex places = found.index().groups().get(group);
        return places == null ? List.of() : new EntryReader(folder, found.index(), places, firstIndex, maxBytes).read();
    }
}
