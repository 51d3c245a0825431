package dev.rondo.server.persistence.aof;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.persistence.aof.file.AofWriter;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Adds the disk to another commit mode. As in Redis, replies wait until the effects are written to the AOF, so that the
 * end of the process loses none. With {@code appendfsync always}, they also wait for the sync. A write that changes
 * nothing waits for the earlier effects. Many replies can wait for the same write to the disk. Thread-safe.
 */
public final class AofCommits implements CommitMode {
    private static final String NOT_ON_DISK =
            "MISCONF The write was applied, but it could not be written to the append-only file" + MAY_OR_MAY_NOT
                    + "last.";

    private final Aof log;
    private final CommitMode inner;

    /** The effects must be in the AOF when a commit path of {@code inner} returns. */
    public AofCommits(Aof log, CommitMode inner) {
        this.log = log;
        this.inner = inner;
    }

    @Override
    public CommitPath path() {
        return inner.path();
    }

    @Override
    public CommitRules rules() {
        return inner.rules();
    }

    @Override
    public int replicas(Slot slot) {
        return inner.replicas(slot);
    }

    @Override
    public boolean mayWrite(Slot slot) {
        return inner.mayWrite(slot);
    }

    @Override
    public CommitStats stats() {
        return inner.stats();
    }

    @Override
    public @Nullable String confirmLibraries() {
        return log.flush() ? null : NOT_ON_DISK;
    }

    @Override
    public void whenProgressed(Runnable action) {
        log.whenChanged(action);
        inner.whenProgressed(action);
    }

    /** One write to the file serves all replies of the round. */
    @Override
    public void endRound() {
        AofWriter writer = log.writer();
        if (writer != null) {
            writer.hurry();
        }
        inner.endRound();
    }

    @Override
    public CommitPath path(Consumer<PendingCommit> pending) {
        CommitPath innerPath = inner.path(pending);
        return new CommitPath() {
            @Override
            public void commit(Effects effects, long nowMs) {
                innerPath.commit(effects, nowMs);
                awaitDisk();
            }

            @Override
            public void emptyWrite(Slot slot) {
                innerPath.emptyWrite(slot);
                awaitDisk();
            }

            private void awaitDisk() {
                AofWriter writer = log.writer();
                if (writer != null) {
                    pending.accept(new Append(writer, writer.appended()));
                }
            }
        };
    }

    /** Waits until the AOF has committed a position, or has failed. A slow disk is no failure. */
    private record Append(AofWriter writer, long position) implements PendingCommit {
        @Override
        public boolean isDecided(boolean reevaluates) {
            return isConfirmed() || writer.isHalted();
        }

        @Override
        public boolean isConfirmed() {
            return writer.committed() >= position;
        }

        @Override
        public boolean hasOwnTimeout() {
            return true;
        }

        @Override
        public String error(List<PendingCommit> request, boolean withTls) {
            return NOT_ON_DISK;
        }
    }
}
