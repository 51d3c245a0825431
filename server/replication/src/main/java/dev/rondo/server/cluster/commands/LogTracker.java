package dev.rondo.server.cluster.commands;

import dev.rondo.server.client.Client;
import dev.rondo.server.commit.WriteProgress;
import org.jspecify.annotations.Nullable;

/** Tracks writes in the one Raft log of a replicated server. */
public record LogTracker(WriteProgress.Source log) implements WriteTracker {

    @Override
    public @Nullable Writes writesOf(Client client) {
        WriteProgress progress = log.writesSoFar();
        return progress == null ? null : new InLog(progress);
    }

    @Override
    public boolean hasLog() {
        return true;
    }

    @Override
    public void whenProgressed(Runnable action) {
        log.whenProgressed(action);
    }

    private record InLog(WriteProgress progress) implements Writes {
        @Override
        public int replicasThatReceived() {
            return progress.replicasThatReceived();
        }

        @Override
        public int replicasThatSynced() {
            return progress.replicasThatSynced();
        }

        @Override
        public boolean isSyncedLocally() {
            return progress.isSyncedLocally();
        }
    }
}
