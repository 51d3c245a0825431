package dev.rondo.server.backup.node;

import dev.rondo.server.backup.SnapshotLink;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.commit.WriteProgress;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What backups need of a node's cluster. Thread-safe. */
public interface BackupCluster {
    /** A node without other nodes. */
    BackupCluster ALONE = new BackupCluster() {
        @Override
        public String id() {
            return "";
        }

        @Override
        public boolean isCoordinator() {
            return true;
        }
    };

    /** Differs between clusters that were founded apart, and lasts as long as the data. Empty for a single server. */
    String id();

    /** The addresses for clients of the other nodes that this one reaches, and that have keys of their own. */
    default List<String> peers(boolean withTls) {
        return List.of();
    }

    /** Opens a link over the transport, to one of {@link #peers}. */
    default SnapshotLink open(String peer) throws IOException {
        throw new UnavailableException(peer + " has no keys of its own");
    }

    /** Whether this node takes the scheduled backups. */
    boolean isCoordinator();

    /** Whether all keys of this node are copies of another node's keys. */
    default boolean isReplica() {
        return false;
    }

    /** The log that must commit the writes in a snapshot; null if a snapshot needs no such wait. */
    default WriteProgress.@Nullable Source writes() {
        return null;
    }

    /** Null if the commit mode has no transactions over several slots. */
    default @Nullable CommonCut commonCut() {
        return null;
    }
}
