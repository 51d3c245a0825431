package dev.rondo.raft.wal;

import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.StoredState;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** What the WAL of a stopped node has, by group. */
public record WalContents(String cluster, MemberId member, Map<Integer, StoredState> groups) {
    /** Reads a WAL as a starting node does, but changes nothing. The folder may be read-only. */
    public static WalContents read(Path folder) throws IOException {
        try {
            WalRecovery found = WalRecovery.inspect(DiskFolder.readOnly(folder));
            SegmentHeader newest = found.newest();
            if (newest == null) {
                throw new IOException("there is no Raft log in " + folder);
            }
            return new WalContents(
                    newest.identity().cluster(), newest.identity().member(), found.groups(true));
        } catch (CorruptWalException e) {
            throw new IOException(e.reason(), e); // without the advice to delete it: this may be the last copy
        }
    }
}
