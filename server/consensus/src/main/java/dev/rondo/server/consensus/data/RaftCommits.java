package dev.rondo.server.consensus.data;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the replies of a node with Raft groups may leave. Thread-safe.
 *
 * <ul>
 *   <li>A write waits until its record is {@linkplain LeaderTerm#acknowledged acknowledged}. The commit mode says when
 *       that is.
 *   <li>A read waits only in mode {@code raft}: until everything before it is committed, and a quorum has confirmed
 *       that this node is still the leader.
 *   <li>A read of a replica may be stale and needs no confirmation. In mode {@code raft}, it still waits for the commit
 *       of the writes that this node has made as the leader.
 *   <li>A write that changes nothing waits like a read in mode {@code raft}, and also in mode {@code replica}.
 * </ul>
 */
public final class RaftCommits implements CommitMode {
    public static final String UNKNOWN_OUTCOME =
            "NOQUORUM The write was applied here, but no majority has confirmed it in time" + MAY_OR_MAY_NOT + "last.";
    static final String ROLLED_BACK =
            "ERR The write was rolled back, because the primary has changed or the log could not take it";
    static final String UNCONFIRMED_READ =
            "NOQUORUM No majority has confirmed in time that this node is the primary" + NOTHING_CHANGED;

    /** How long a client that stays waits for news after the term. The next leader may have its write. */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    private final List<GroupLog> logs;
    private final int slotsPerGroup;
    private final NodeRuntime runtime;
    private final ServedGroups served;
    private final Backlog backlog;
    private final CommitRules rules;
    private final boolean confirmsReads;
    private final boolean confirmsWrites;
    private final Redirections redirections;
    private final CommitStats stats = new CommitStats();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable SlotTransactions transactions; // null unless a request can span groups

    RaftCommits(
            List<GroupLog> logs,
            GroupParts parts,
            CommitRules rules,
            Acknowledgement acknowledgement,
            Redirections redirections) {
        this.logs = logs;
        this.slotsPerGroup = KeySlot.SLOTS / logs.size();
        this.runtime = parts.runtime();
        this.served = parts.served();
        this.backlog = new Backlog(logs, served, parts.pauseGate());
        this.rules = rules;
        this.confirmsReads = acknowledgement == Acknowledgement.SYNCED;
        this.confirmsWrites = acknowledgement != Acknowledgement.AT_ONCE;
        this.redirections = redirections;
    }

    private GroupLog logOf(Slot slot) {
        return logs.get(slot.index() / slotsPerGroup);
    }

    @Override
    public CommitPath path() {
        return (effects, nowMs) -> append(effects, nowMs); // nobody waits for the proposal
    }

    @Override
    public CommitPath path(Consumer<PendingCommit> pending) {
        return new ClientPath(pending);
    }

    private GroupLog.@Nullable Proposal append(Effects effects, long nowMs) {
        GroupLog log = logOf(effects.slot());
        GroupLog.Proposal proposal = log.append(effects, nowMs);
        if (proposal != null) {
            backlog.appended(log, proposal.term());
        }
        return proposal;
    }

    @Override
    public void whenProgressed(Runnable action) {
        listeners.add(action);
    }

    /** Called when records are acknowledged, reads are confirmed, or terms are over. */
    void progressed() {
        backlog.review();
        listeners.forEach(Runnable::run);
    }

    /** Must be called several times a second, since nothing may progress while the backlog grows. */
    void tick() {
        backlog.review();
    }

    @Override
    public CommitRules rules() {
        return rules;
    }

    @Override
    public int replicas(Slot slot) {
        LeaderTerm term = logOf(slot).term();
        return term == null
                ? 0
                : (int) term.followers().stream()
                        .filter(each -> each.isVoter() && each.isInSync())
                        .count();
    }

    @Override
    public @Nullable String writeRefusal(Slot slot) {
        return served.refusal(slot.index() / slotsPerGroup);
    }

    @Override
    public boolean isBlocked(Slot slot) {
        LeaderTerm term = logOf(slot).term();
        return term != null && term.isBlocked();
    }

    @Override
    public boolean redirectsLate() {
        return redirections.keepsClients();
    }

    /** Each group commits by itself. */
    @Override
    public boolean allowsWritesToOtherSlots() {
        return logs.size() == 1;
    }

    @Override
    public long diskCapacityBytes() {
        return served.capacityBytes();
    }

    @Override
    public long maxRequestBytes() {
        return GroupLog.MAX_REQUEST_BYTES;
    }

    @Override
    public CommitStats stats() {
        return stats;
    }

    /** Sets what runs requests with keys of several slots. */
    public void transactions(SlotTransactions all) {
        transactions = all;
    }

    @Override
    public @Nullable SlotTransactions transactions() {
        return rules.allowsSeveralSlots() ? transactions : null;
    }

    @Override
    public @Nullable SlotTransactions transactionsForWatches() {
        return transactions;
    }

    /** Notes what the requests of one thread have written and seen. */
    private final class ClientPath implements CommitPath {
        private final Consumer<PendingCommit> pending;

        ClientPath(Consumer<PendingCommit> pending) {
            this.pending = pending;
        }

        @Override
        public void commit(Effects effects, long nowMs) {
            Slot slot = effects.slot();
            GroupLog.Proposal proposal = append(effects, nowMs);
            if (proposal == null) {
                pending.accept(new Write(logOf(slot), null, 0, slot.index()));
            } else if (confirmsReads || proposal.term().acknowledged() < proposal.number()) {
                pending.accept(new Write(logOf(slot), proposal.term(), proposal.number(), slot.index()));
            }
        }

        @Override
        public void read(Slot slot) {
            if (confirmsReads) {
                emptyWrite(slot);
            }
        }

        @Override
        public void emptyWrite(Slot slot) {
            if (confirmsWrites) {
                Read read = readOf(logOf(slot), slot.index());
                PendingCommit awaited = slot.isServed() ? read : read.forLocalRead();
                if (awaited != null) {
                    pending.accept(awaited);
                }
            }
        }

        /** A group without a leader fails the read, because a client that asks all nodes would miss its keys. */
        @Override
        public void readRange(int firstSlot, int lastSlot) {
            for (int group = firstSlot / slotsPerGroup; confirmsReads && group <= lastSlot / slotsPerGroup; group++) {
                if (served.of(group) != null || !isElsewhere(group * slotsPerGroup)) {
                    pending.accept(readOf(logs.get(group), PendingCommit.ALL_SLOTS));
                }
            }
        }

        @Override
        public void lost(Slot slot) {
            pending.accept(new FailedRead(logOf(slot), slot.index()));
        }

        private Read readOf(GroupLog log, int slot) {
            LeaderTerm term = log.tailTerm();
            return new Read(log, term, term == null ? 0 : term.proposed(), slot, Read.UNASKED);
        }
    }

    private boolean isElsewhere(int slot) {
        return slot != PendingCommit.ALL_SLOTS && redirections.isElsewhere(slot);
    }

    /** What a request has made or seen of a group's log. Immutable, so several threads can wait for it. */
    private abstract class Awaited implements PendingCommit {
        final GroupLog log;
        final @Nullable LeaderTerm term; // null if this node was not the leader
        final long record; // the last one of the term that the request has made or seen
        private final int slot;

        Awaited(GroupLog log, @Nullable LeaderTerm term, long record, int slot) {
            this.log = log;
            this.term = term;
            this.record = record;
            this.slot = slot;
        }

        @Override
        public int slot() {
            return slot;
        }

        @Override
        public boolean isConfirmed() {
            return term != null && term.acknowledged() >= record;
        }

        @Override
        public boolean isDecided(boolean reevaluates) {
            return term == null || !mayBeConfirmed(term) || isConfirmed();
        }

        /** Also true while it is not known where the client should go. */
        boolean mayBeConfirmed(LeaderTerm of) {
            return !of.isOver()
                    || redirections.keepsClients()
                            && runtime.nanoTime() - log.endedAtNs() < GRACE_NS
                            && !(mayRedirect() && isElsewhere(slot));
        }

        @Override
        public boolean mayRedirect() {
            return redirections.keepsClients() && !(this instanceof Write);
        }

        @Override
        public String error(List<PendingCommit> request, boolean withTls) {
            List<Write> writes = request.stream()
                    .filter(Write.class::isInstance)
                    .map(Write.class::cast)
                    .toList();
            if (!writes.isEmpty()) {
                return writes.stream().allMatch(each -> each.term == null) ? ROLLED_BACK : UNKNOWN_OUTCOME;
            }

            int only = Condition.slotOf(request);
            return only == ALL_SLOTS ? redirections.errorForAllSlots() : redirections.error(only, withTls);
        }
    }

    private final class Write extends Awaited {
        Write(GroupLog log, @Nullable LeaderTerm term, long record, int slot) {
            super(log, term, record, slot);
        }
    }

    /** A read that has seen changes which will be undone. */
    private final class FailedRead extends Awaited {
        FailedRead(GroupLog log, int slot) {
            super(log, null, 0, slot);
        }
    }

    /** A read of a replica. It outlasts the term, so that it does not fail in an orderly switch. */
    private final class LocalRead extends Awaited {
        LocalRead(Read read) {
            super(read.log, read.term, read.record, read.slot());
        }

        @Override
        boolean mayBeConfirmed(LeaderTerm of) {
            return of == log.tailTerm();
        }
    }

    private final class Read extends Awaited {
        static final long UNASKED = Long.MAX_VALUE;

        /** The number that {@link LeaderTerm#confirmed} must reach. */
        private final long confirmation;

        Read(GroupLog log, @Nullable LeaderTerm term, long record, int slot, long confirmation) {
            super(log, term, record, slot);
            this.confirmation = confirmation;
        }

        /** Asks once for all reads of a term that follow each other. An earlier term gets no confirmation. */
        @Override
        public PendingCommit request(@Nullable PendingCommit previous) {
            if (term == null || term != log.term()) {
                return this;
            }
            long number = previous instanceof Read before && before.term == term ? before.confirmation : term.read();
            return new Read(log, term, record, slot(), number);
        }

        /**
         * A quorum for a later record confirms a read too. The record was made after the read, and it precedes all
         * entries of later leaders. So none of these was committed at the time of the read. This is not enough for a
         * request on all slots, which may have skipped slots after that record.
         */
        @Override
        public boolean isConfirmed() {
            return term != null
                    && super.isConfirmed()
                    && (term.confirmed() >= confirmation || slot() != ALL_SLOTS && term.acknowledged() > record);
        }

        /** A rollback can have begun after the request passed its gates. */
        @Override
        public @Nullable PendingCommit forLocalRead() {
            if (!confirmsReads) {
                return null;
            }
            if (!log.isClean()) {
                return new FailedRead(log, slot());
            }
            boolean hasSeenOnlyCommitted = term == null || term.committed() >= Math.min(record, log.lastWriteOf(term));
            return hasSeenOnlyCommitted ? null : new LocalRead(this);
        }
    }
}
