package dev.rondo.server.consensus.transaction;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.backup.UnavailableException;
import dev.rondo.server.backup.node.CommonCut;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.SlotTransactions;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The {@link CommonCut} of the mode {@code raft}. Thread-safe. */
final class TransactionBarrier implements CommonCut {
    /** Transactions go on after this time, even if the backup has not ended. */
    private static final long MAX_HOLD_NS = TimeUnit.SECONDS.toNanos(2);

    private static final int MAX_HELD = 10_000;

    private final NodeRuntime runtime;
    private final Groups groups;
    private final TransactionCoordinator coordinator;
    private final TransactionParticipant participant;
    private final Executor thread;
    private final LongSupplier nanoTime;
    private final CommitLedger ledger; // guarded by this

    // Confined to the thread of the transactions.
    private @Nullable List<SlotTransactions.Work> held; // null while transactions may begin
    private long heldAtNs;
    private int holders;

    TransactionBarrier(
            NodeRuntime runtime,
            Groups groups,
            CommitMode commits,
            TransactionCoordinator coordinator,
            TransactionParticipant participant,
            LongSupplier nanoTime,
            Executor thread) {
        this.runtime = runtime;
        this.groups = groups;
        this.ledger = new CommitLedger(commits);
        this.coordinator = coordinator;
        this.participant = participant;
        this.nanoTime = nanoTime;
        this.thread = thread;
    }

    /** Begins a transaction now, or after the hold. Called on the thread of the transactions. */
    void begin(SlotTransactions.Work work) {
        if (held == null || held.size() >= MAX_HELD) {
            coordinator.begin(work);
        } else {
            held.add(work);
        }
    }

    /** Called on the thread of the transactions. */
    void tick() {
        if (held != null && nanoTime.getAsLong() - heldAtNs > MAX_HOLD_NS) {
            open();
        }
    }

    private void open() {
        if (held != null) {
            held.forEach(work -> thread.execute(() -> coordinator.begin(work)));
            held = null;
        }
    }

    @Override
    public void hold() throws UnavailableException, InterruptedException {
        thread.execute(() -> {
            holders++;
            if (held == null) {
                held = new ArrayList<>();
                heldAtNs = nanoTime.getAsLong();
            }
        });
        AtomicBoolean isIdle = new AtomicBoolean();
        await(
                () -> {
                    thread.execute(() -> isIdle.set(coordinator.isIdle()));
                    return isIdle.get();
                },
                "transactions over several slots do not end");
    }

    @Override
    public void release() {
        thread.execute(() -> {
            if (--holders == 0) {
                open();
            }
        });
    }

    @Override
    public synchronized Mark mark(BitSet slots) {
        Set<Integer> seen = new HashSet<>();
        slots.stream().filter(slot -> seen.add(groups.of(slot))).forEach(slot -> ledger.readRange(slot, slot));
        boolean leadsAll = ledger.size() == seen.size();
        CommitLedger.PendingCommits reads = ledger.handOver(0);
        long reservations = participant.reservations();
        return () -> {
            if (participant.reservations() != reservations) {
                throw new UnavailableException("a transaction over several slots has crossed the snapshot");
            }
            Condition quorum = ask(reads);
            await(quorum::decide, "no quorum confirms the snapshot");
            if (!leadsAll || quorum.redirects(0, seen.size())) {
                throw new UnavailableException("a group has changed its leader");
            }
        };
    }

    private synchronized Condition ask(CommitLedger.PendingCommits reads) {
        ledger.adopt(reads);
        return ledger.take();
    }

    private void await(BooleanSupplier condition, String failure) throws UnavailableException, InterruptedException {
        long startNs = runtime.nanoTime();
        while (!condition.getAsBoolean()) {
            if (runtime.nanoTime() - startNs > MAX_HOLD_NS) {
                throw new UnavailableException(failure);
            }
            runtime.sleep(TimeUnit.MILLISECONDS.toNanos(1));
        }
    }
}
