package dev.rondo.raft.wal;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What the WAL of a stopped node has, by group.
 *
 * @param damage the place after which nothing was read, and the reason; null if the WAL is whole
 */
public record WalContents(
        String cluster,
        MemberId member,
        Map<Integer, StoredState> groups,
        @Nullable String damage) {
    /** Reads a WAL as a starting node does, but changes nothing. The folder may be read-only. */
    public static WalContents read(Path folder) throws IOException {
        try {
            WalRecovery found = WalRecovery.inspect(DiskFolder.readOnly(folder));
            SegmentHeader newest = found.newest();
            if (newest == null) {
                throw new IOException("there is no Raft log in " + folder);
            }
            Map<Integer, StoredState> groups = new HashMap<>(found.groups(true));
            groups.replaceAll((group, state) -> upToFirstGap(state));
            return new WalContents(
                    newest.identity().cluster(), newest.identity().member(), groups, found.damage());
        } catch (CorruptWalException e) {
            throw new IOException(e.reason(), e); // without the advice to delete it: this may be the last copy
        }
    }

    /** The only copy of an old entry can lie behind the damage. */
    private static StoredState upToFirstGap(StoredState state) {
        List<Entry> entries = state.entries();
        int count = 0;
        while (count < entries.size()
                && entries.get(count).index() == state.snapshot().index() + 1 + count) {
            count++;
        }
        return new StoredState(state.hardState(), state.snapshot(), entries.subList(0, count));
    }
}
