package dev.rondo.server.backup.node;

import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.commit.WriteProgress;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What backups need of a node's cluster. Thread-safe. */
public interface BackupCluster {
    /** Differs between clusters that were founded apart. */
    String id();

    /** The addresses for clients of the other nodes that this one reaches. */
    List<String> peers(boolean withTls);

    /** Opens a link over the transport, to one of {@link #peers}. */
    SnapshotLink open(String peer) throws IOException;

    /** Whether this node takes the scheduled backups. */
    boolean isCoordinator();

    /** Whether this node belongs to a replicated server, and is not its primary. */
    default boolean isReplica() {
        return false;
    }

    /** The log of a replicated server; null in a sharded cluster. */
    default WriteProgress.@Nullable Source writes() {
        return null;
    }

    /** Null if the commit mode has no transactions over several slots. */
    @Nullable CommonCut commonCut();
}
