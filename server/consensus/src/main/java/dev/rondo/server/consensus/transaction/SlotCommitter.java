package dev.rondo.server.consensus.transaction;

import dev.rondo.runtime.Guard;
import dev.rondo.server.commit.Changes;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.DatabaseEffects;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.EffectApplier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes slots that this node serves, passes the changes to the Raft log, and tells when a majority has them. Confined
 * to the thread of the transactions, except for {@link #progressed}.
 */
final class SlotCommitter {
    private static final Logger log = LoggerFactory.getLogger(SlotCommitter.class);

    /** Some changes and reads, with what happens next. */
    private record Wait(Condition condition, int commits, Runnable committed, Runnable lost) {}

    private final EffectApplier effects;
    private final Groups groups;
    private final LongSupplier wallClockMs;
    private final Executor thread;
    private final Changes changes = new Changes(true);
    private final AtomicBoolean isLookDue = new AtomicBoolean();
    private volatile boolean isWaiting;
    private List<Wait> waits = new ArrayList<>();
    private final CommitLedger ledger;

    SlotCommitter(EffectApplier effects, Groups groups, CommitMode commits, LongSupplier wallClockMs, Executor thread) {
        this.effects = effects;
        this.groups = groups;
        this.wallClockMs = wallClockMs;
        this.thread = thread;
        this.ledger = new CommitLedger(commits);
        commits.whenProgressed(this::progressed);
    }

    /** As the other method, for a single command. */
    void change(Slot slot, byte[][] command) {
        change(slot, Collections.singletonList(command));
    }

    /** Makes one change of a locked slot, which this node serves. */
    void change(Slot slot, List<byte[][]> commands) {
        long nowMs = wallClockMs.getAsLong();
        long version = slot.position().nextVersion(nowMs);
        try {
            for (byte[][] command : commands) {
                if (effects.apply(slot, version, nowMs, command) != null) {
                    throw new IllegalStateException("slot " + slot.index() + ": " + DatabaseEffects.nameOf(command)
                            + " of a transaction fails");
                }
                changes.of(slot).add(command);
            }
            changes.commit(ledger, nowMs);
        } catch (RuntimeException | Error e) { // perhaps the change is only in the slot, or only in the Raft log
            changes.clear();
            groups.diverged(groups.of(slot.index()));
            throw e;
        }
    }

    /** Notes that the next wait depends on the present state of a locked slot, which this node serves. */
    void read(Slot slot) {
        ledger.read(slot);
    }

    /** Nobody waits for the changes and reads since the last wait. */
    void forget() {
        ledger.truncate(0);
    }

    /**
     * Waits for the changes and reads since the last wait. Must be called without the lock of a slot.
     *
     * @param committed runs when a majority has them
     * @param lost runs if it is not known whether a majority will have them, because this node has stopped serving
     * @return the same condition, for the reply to a client
     */
    CommitLedger.PendingCommits await(Runnable committed, Runnable lost) {
        int commits = ledger.size();
        CommitLedger.PendingCommits pendingCommits = ledger.handOver(0);
        ledger.adopt(pendingCommits);
        waits.add(new Wait(ledger.take(), commits, committed, lost));
        isWaiting = true; // before the next look, so that it misses nothing
        progressed();
        return pendingCommits;
    }

    /** Called on any thread when a majority may have more. */
    private void progressed() {
        if (isWaiting && isLookDue.compareAndSet(false, true)) {
            thread.execute(this::look);
        }
    }

    /** Continues everything that has waited long enough. Must also be called several times a second. */
    void look() {
        isLookDue.set(false); // before the checks, so that later progress causes another look
        List<Wait> before = waits;
        List<Wait> ended = new ArrayList<>();
        waits = new ArrayList<>();
        for (Wait wait : before) {
            (wait.condition.decide() ? ended : waits).add(wait);
        }
        isWaiting = !waits.isEmpty();
        for (Wait wait : ended) {
            boolean isCommitted = wait.condition.error(0, wait.commits) == null;
            Guard.run(log, "A transaction can't go on", isCommitted ? wait.committed : wait.lost);
        }
    }
}
