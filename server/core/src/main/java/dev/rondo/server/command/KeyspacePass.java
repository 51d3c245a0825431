package dev.rondo.server.command;

import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.keyspace.Slot;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * The progress of a command on all keys. Such a command starts again whenever it has waited for a slot. This object
 * lasts from its first start to its reply. Confined to the client's event loop.
 */
public final class KeyspacePass {
    private final long beganAtNs;
    private final BitSet changed = new BitSet(0);
    private CommitLedger.@Nullable PendingCommits commits;

    public KeyspacePass(long nowNs) {
        this.beganAtNs = nowNs;
    }

    /** The {@link System#nanoTime} of the first start. The command need not see writes that were acknowledged later. */
    public long beganAtNs() {
        return beganAtNs;
    }

    void noteChanged(Slot slot) {
        changed.set(slot.index());
    }

    /** Whether the command has changed the slot already. It must not do that twice. */
    boolean hasChanged(Slot slot) {
        return changed.get(slot.index());
    }

    /** Takes the slots that the command has changed out of a set. */
    public void leaveOutChanged(BitSet slots) {
        slots.andNot(changed);
    }

    /** Whether the command has changed any slot. From then on, it can't be refused. */
    public boolean hasChanges() {
        return !changed.isEmpty();
    }

    /** Takes the commits from {@code first} on while the command waits, since its reply depends on them. */
    public void keepCommits(CommitLedger ledger, int first) {
        if (hasChanges()) {
            commits = ledger.handOver(first);
        }
    }

    /** Gives the commits away, if other nodes finish the command. Null if there are none. */
    public CommitLedger.@Nullable PendingCommits takeCommits() {
        CommitLedger.PendingCommits kept = commits;
        commits = null;
        return kept;
    }

    /** Gives the commits back when the command starts again. */
    public void returnCommits(CommitLedger ledger) {
        if (commits != null) {
            ledger.adopt(commits);
            commits = null;
        }
    }
}
