package dev.rondo.server.commit;

import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.List;

/**
 * What the replies to one thread's requests wait for, in all commit modes. It collects the commits until {@link #take}
 * makes a condition of them. Confined to that thread.
 */
public final class CommitLedger implements CommitPath {
    /** Commits that move from one ledger to another. */
    public record PendingCommits(List<PendingCommit> all) {}

    private final List<PendingCommit> pending = new ArrayList<>();
    private final CommitPath path;
    private final CommitStats stats;

    public CommitLedger(CommitMode mode) {
        this.path = mode.path(pending::add);
        this.stats = mode.stats();
    }

    @Override
    public void commit(Effects effects, long nowMs) {
        path.commit(effects, nowMs);
    }

    @Override
    public void read(Slot slot) {
        path.read(slot);
    }

    @Override
    public void emptyWrite(Slot slot) {
        path.emptyWrite(slot);
    }

    @Override
    public void readRange(int firstSlot, int lastSlot) {
        path.readRange(firstSlot, lastSlot);
    }

    @Override
    public void lost(Slot slot) {
        path.lost(slot);
    }

    /** The number of commits recorded since the last {@link #take}. */
    public int size() {
        return pending.size();
    }

    private List<PendingCommit> from(int first) {
        return pending.subList(first, pending.size());
    }

    /** Whether the reply for the commits from {@code first} on can still become a redirection. */
    public boolean mayRedirect(int first) {
        return Condition.mayRedirect(from(first));
    }

    /**
     * The slot of the commits from {@code first} on, or {@link PendingCommit#ALL_SLOTS}. There must be such commits.
     */
    public int slotOf(int first) {
        return Condition.slotOf(from(first));
    }

    /** Forgets all commits except the first {@code newSize}, because no reply waits for them. */
    public void truncate(int newSize) {
        if (newSize < pending.size()) {
            from(newSize).clear();
        }
    }

    /** Lets the reads from {@code first} on be stale, because their client has asked for this node's own data. */
    public void readLocally(int first) {
        if (first < pending.size()) {
            for (PendingCommit each : handOver(first).all) {
                PendingCommit left = each.forLocalRead();
                if (left != null) {
                    pending.add(left);
                }
            }
        }
    }

    /**
     * Removes and returns the commits after the first {@code kept}. They were made for a client of another event loop,
     * and the reply to that client must wait for them.
     */
    public PendingCommits handOver(int kept) {
        PendingCommits rest = new PendingCommits(List.copyOf(from(kept)));
        truncate(kept);
        return rest;
    }

    /** Adds commits that another thread has made for a client of this one. */
    public void adopt(PendingCommits commits) {
        pending.addAll(commits.all);
    }

    /** Removes all commits, and returns what their replies wait for. The caller must not hold a slot's lock. */
    public Condition take() {
        Condition condition = new Condition(pending, stats);
        pending.clear();
        return condition;
    }
}
