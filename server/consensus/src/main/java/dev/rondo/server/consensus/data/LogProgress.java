package dev.rondo.server.consensus.data;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.WriteProgress;
import org.jspecify.annotations.Nullable;

/** Tells WAIT, WAITAOF and backups how far the writes of one group have got. Thread-safe. */
public record LogProgress(GroupLog log, CommitMode commits) implements WriteProgress.Source {

    @Override
    public void whenProgressed(Runnable action) {
        commits.whenProgressed(action);
    }

    @Override
    public @Nullable WriteProgress writesSoFar() {
        LeaderTerm term = log.term();
        return term == null ? null : new UpToRecord(term, log.lastWriteOf(term));
    }

    private record UpToRecord(LeaderTerm term, long record) implements WriteProgress {
        @Override
        public int replicasThatReceived() {
            return term.followersThatReceived(record);
        }

        @Override
        public int replicasThatSynced() {
            return term.followersThatSynced(record);
        }

        @Override
        public boolean isSyncedLocally() {
            return term.isSyncedLocally(record);
        }

        @Override
        public boolean isCommitted() {
            return term.committed() >= record;
        }
    }
}
