package dev.rondo.server.persistence.aof;

import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.keyspace.Slot;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Adds the disk to another commit mode. With {@code appendfsync always}, replies also wait until the effects are on
 * disk in the AOF. Many replies can wait for the same write to the disk. Thread-safe.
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
        return log.confirm() ? null : NOT_ON_DISK;
    }

    @Override
    public CommitLedger newLedger(Runnable progress) {
        log.whenChanged(progress);
        return new Ledger(inner.newLedger(progress));
    }

    /**
     * Commits that move from one ledger to another.
     *
     * @param ends for each commit, the number of commits of the inner ledger up to it
     */
    private record Commits(long[] positions, int[] ends, CommitLedger.@Nullable PendingCommits innerCommits)
            implements CommitLedger.PendingCommits {}

    private final class Ledger implements CommitLedger {
        private final @Nullable CommitLedger innerLedger; // null if the inner mode never waits
        private long[] positions = new long[64]; // in the AOF; 0 if the commit need not be on disk
        private int[] ends = new int[64]; // the size of the inner ledger after each commit
        private int size;

        Ledger(@Nullable CommitLedger innerLedger) {
            this.innerLedger = innerLedger;
        }

        @Override
        public void commit(Effects effects, long nowMs) {
            int before = innerSize();
            if (innerLedger == null) {
                inner.path().commit(effects, nowMs);
            } else {
                innerLedger.commit(effects, nowMs);
            }
            long position = log.awaitedPosition();
            if (position != 0 || innerSize() > before) {
                add(position, innerSize());
            }
        }

        private int innerSize() {
            return innerLedger == null ? 0 : innerLedger.size();
        }

        private void add(long position, int end) {
            if (size == ends.length) { // grows last, in case the memory runs out
                positions = Arrays.copyOf(positions, 2 * size);
                ends = Arrays.copyOf(ends, 2 * size);
            }
            positions[size] = position;
            ends[size++] = end;
        }

        private int innerEnd(int commits) {
            return commits == 0 ? 0 : ends[commits - 1];
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public void truncate(int newSize) {
            if (innerLedger != null) {
                innerLedger.truncate(innerEnd(newSize));
            }
            size = newSize;
        }

        @Override
        public PendingCommits handOver(int kept) {
            int innerKept = innerEnd(kept);
            int[] handedOver = Arrays.copyOfRange(ends, kept, size);
            Arrays.setAll(handedOver, i -> handedOver[i] - innerKept);
            Commits pendingCommits = new Commits(
                    Arrays.copyOfRange(positions, kept, size),
                    handedOver,
                    innerLedger == null ? null : innerLedger.handOver(innerKept));
            size = kept;
            return pendingCommits;
        }

        @Override
        public void adopt(PendingCommits commits) {
            Commits adopted = (Commits) commits;
            int before = innerSize();
            if (innerLedger != null && adopted.innerCommits != null) {
                innerLedger.adopt(adopted.innerCommits);
            }
            for (int i = 0; i < adopted.positions.length; i++) {
                add(adopted.positions[i], before + adopted.ends[i]);
            }
        }

        @Override
        public Condition take() {
            Condition taken = new OnDisk(
                    Arrays.copyOf(positions, size),
                    Arrays.copyOf(ends, size),
                    innerLedger == null ? null : innerLedger.take());
            size = 0;
            return taken;
        }
    }

    /** The condition that some commits are on disk, and meet the condition of the inner mode. */
    private final class OnDisk implements Condition {
        private final long[] positions;
        private final int[] ends;
        private final @Nullable Condition innerCondition;
        private final long last;

        OnDisk(long[] positions, int[] ends, @Nullable Condition innerCondition) {
            this.positions = positions;
            this.ends = ends;
            this.innerCondition = innerCondition;
            this.last = Arrays.stream(positions).max().orElse(0);
        }

        private boolean isOnDisk() {
            return log.synced() >= last;
        }

        @Override
        public boolean decide() {
            return isOnDisk() && (innerCondition == null || innerCondition.decide());
        }

        @Override
        public boolean reconsider() {
            return (innerCondition == null || innerCondition.reconsider()) && isOnDisk();
        }

        @Override
        public boolean decideEach() {
            return (innerCondition == null || innerCondition.decideEach()) && isOnDisk();
        }

        @Override
        public @Nullable String error(int first, int next, boolean withTls) {
            long synced = log.synced();
            for (int i = first; i < next; i++) {
                if (positions[i] > synced) {
                    stats().refused.increment();
                    return NOT_ON_DISK;
                }
            }
            return innerCondition == null ? null : innerCondition.error(innerEnd(first), innerEnd(next), withTls);
        }

        private int innerEnd(int commits) {
            return commits == 0 ? 0 : ends[commits - 1];
        }
    }
}
