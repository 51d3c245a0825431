package dev.rondo.server.cluster.raft.data;

import dev.rondo.raft.core.Acknowledgement;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.cluster.raft.RaftCommits;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.keyspace.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * Decides when the replies of a replicated server may leave. Thread-safe.
 *
 * <ul>
 *   <li>A write waits until its record is {@linkplain LeaderTerm#acknowledged acknowledged}. The commit mode says when
 *       that is.
 *   <li>A read waits only in mode {@code raft}: until everything before it is committed, and a quorum has confirmed
 *       that this node is still the primary.
 *   <li>A local read, as at {@code replica-port}, may be stale and needs no confirmation. In mode {@code raft}, it
 *       still waits for the commit of the writes that this node has made as the primary.
 *   <li>A write that changes nothing waits like such a read, and also in mode {@code replica}.
 * </ul>
 */
final class ReplicatedCommits implements CommitMode, WriteProgress.Source {

    static final String ROLLED_BACK =
            "ERR The write was rolled back, because the primary has changed or the log could not take it";
    static final String UNCONFIRMED_READ =
            "NOQUORUM No majority has confirmed in time that this node is the primary" + NOTHING_CHANGED;

    private enum Access {
        WRITE,
        READ,
        LOCAL_READ
    }

    /**
     * What a reply depends on.
     *
     * @param term null if this node was not the primary
     * @param record the last record of the term that the request has made or seen
     */
    private record Awaited(@Nullable LeaderTerm term, long record, Access access) {
        boolean isRead() {
            return access != Access.WRITE;
        }
    }

    private record Pending(List<Awaited> all) implements CommitLedger.PendingCommits {}

    private final GroupLog log;
    private final CommitRules rules;
    private final boolean confirmsReads;
    private final boolean confirmsWrites;
    private final ServedGroups served;
    private final PauseGate pauseGate;
    private final CommitStats stats = new CommitStats();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile boolean holdsBack; // changed under the monitor

    ReplicatedCommits(
            GroupLog log,
            CommitRules rules,
            Acknowledgement acknowledgement,
            ServedGroups served,
            PauseGate pauseGate) {
        this.log = log;
        this.rules = rules;
        this.confirmsReads = acknowledgement == Acknowledgement.SYNCED;
        this.confirmsWrites = acknowledgement != Acknowledgement.AT_ONCE;
        this.served = served;
        this.pauseGate = pauseGate;
    }

    @Override
    public CommitPath path() {
        return (effects, nowMs) -> append(effects, nowMs);
    }

    private GroupLog.@Nullable Proposal append(Effects effects, long nowMs) {
        GroupLog.Proposal proposal = log.append(effects, nowMs);
        limitBacklog();
        return proposal;
    }

    /** Called when records are acknowledged, reads are confirmed, or a term is over. */
    void progressed() {
        limitBacklog();
        listeners.forEach(Runnable::run);
    }

    /** Holds writes back before they run, while too many are not committed or wait for a repair. */
    private void limitBacklog() {
        if (holdsBack == isBacklogFull()) {
            return;
        }
        synchronized (this) {
            while (holdsBack != isBacklogFull()) { // again, since another thread may have returned above meanwhile
                holdsBack = !holdsBack;
                if (holdsBack) {
                    pauseGate.pause(PauseGate.Cause.BACKLOG, PauseGate.Mode.WRITE, Long.MAX_VALUE);
                } else {
                    pauseGate.unpause(PauseGate.Cause.BACKLOG);
                }
            }
        }
    }

    private boolean isBacklogFull() {
        LeaderTerm term = log.term();
        return term != null
                && (term.isBacklogFull() || log.isOverLimit() && !served.refuses(GroupStateMachine.GROUP))
                && !served.lacksDisk(); // held writes could not get their error
    }

    @Override
    public CommitRules rules() {
        return rules;
    }

    @Override
    public int replicas(Slot slot) {
        LeaderTerm term = log.term();
        return term == null
                ? 0
                : (int) term.followers().stream()
                        .filter(each -> each.isVoter() && each.isInSync())
                        .count();
    }

    @Override
    public @Nullable String writeRefusal(Slot slot) {
        return served.refusal(GroupStateMachine.GROUP);
    }

    @Override
    public boolean isBlocked(Slot slot) {
        LeaderTerm term = log.term();
        return term != null && term.isBlocked();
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

    @Override
    public CommitLedger newLedger(Runnable progress) {
        whenProgressed(progress);
        return new Ledger();
    }

    @Override
    public void whenProgressed(Runnable action) {
        listeners.add(action);
    }

    @Override
    public @Nullable WriteProgress writesSoFar() {
        LeaderTerm term = log.term();
        return term == null ? null : new RecordProgress(term, term.proposed());
    }

    private record RecordProgress(LeaderTerm term, long record) implements WriteProgress {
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

    private final class Ledger implements CommitLedger {
        private final List<Awaited> all = new ArrayList<>();

        @Override
        public void commit(Effects effects, long nowMs) {
            GroupLog.Proposal proposal = append(effects, nowMs);
            if (proposal == null) {
                all.add(new Awaited(null, 0, Access.WRITE));
            } else if (proposal.term().acknowledged() < proposal.number() || confirmsReads) {
                all.add(new Awaited(proposal.term(), proposal.number(), Access.WRITE));
            }
        }

        @Override
        public void read(Slot slot) {
            readRange(slot.index(), slot.index());
        }

        @Override
        public void readRange(int firstSlot, int lastSlot) {
            if (confirmsReads) {
                awaitConfirmation();
            }
        }

        @Override
        public void emptyWrite(Slot slot) {
            if (confirmsWrites) {
                awaitConfirmation();
            }
        }

        private void awaitConfirmation() {
            LeaderTerm term = log.tailTerm();
            all.add(new Awaited(term, term == null ? 0 : term.proposed(), Access.READ));
        }

        @Override
        public void readLocally(int first) {
            if (first < all.size()) {
                List<Awaited> request = all.subList(first, all.size());
                request.removeIf(each -> each.isRead() && (!confirmsReads || hasSeenOnlyCommitted(each)));
                request.replaceAll(
                        each -> each.isRead() ? new Awaited(each.term, each.record, Access.LOCAL_READ) : each);
            }
        }

        /** A rollback can have begun after the request passed its gates. */
        private boolean hasSeenOnlyCommitted(Awaited read) {
            return read.term == null
                    ? log.isClean()
                    : read.term.committed() >= Math.min(read.record, log.lastWriteOf(read.term));
        }

        @Override
        public int size() {
            return all.size();
        }

        @Override
        public void truncate(int newSize) {
            if (newSize < all.size()) {
                all.subList(newSize, all.size()).clear();
            }
        }

        @Override
        public Pending handOver(int kept) {
            Pending pending = new Pending(List.copyOf(all.subList(kept, all.size())));
            truncate(kept);
            return pending;
        }

        @Override
        public void adopt(PendingCommits commits) {
            all.addAll(((Pending) commits).all);
        }

        @Override
        public Condition take() {
            return new Quorum(handOver(0).all);
        }
    }

    private final class Quorum implements Condition {
        private final List<Awaited> all;
        /** The term that was asked to confirm the reads. Reads of earlier terms get no confirmation. */
        private final @Nullable LeaderTerm asked;

        private final long confirmation;
        private int decided; // all before this index

        Quorum(List<Awaited> all) {
            this.all = all;
            this.asked = all.stream().anyMatch(each -> each.access == Access.READ) ? log.term() : null;
            this.confirmation = asked == null ? 0 : asked.read();
        }

        /** A quorum for a later record confirms a read too, because that record was made after the read. */
        private boolean isMet(Awaited each) {
            LeaderTerm term = each.term;
            if (term == null) {
                return false;
            }
            if (each.access != Access.READ) {
                return term.acknowledged() >= each.record;
            }
            long acknowledged = term.acknowledged();
            return acknowledged > each.record
                    || acknowledged == each.record && term == asked && term.confirmed() >= confirmation;
        }

        /** A local read outlasts the term, so that it does not fail in an orderly switch. */
        private boolean mayBeMet(Awaited each) {
            return each.term != null
                    && (each.access == Access.LOCAL_READ ? each.term == log.tailTerm() : !each.term.isOver());
        }

        @Override
        public boolean decide() {
            for (; decided < all.size(); decided++) {
                Awaited next = all.get(decided);
                if (mayBeMet(next) && !isMet(next)) {
                    return false;
                }
            }
            return true;
        }

        @Override
        public boolean reconsider() {
            return decide();
        }

        @Override
        public boolean decideEach() {
            return decide();
        }

        @Override
        public @Nullable String error(int first, int next, boolean withTls) {
            for (int i = first; i < next; i++) {
                if (!isMet(all.get(i))) {
                    stats.refused.increment();
                    return errorOf(all.subList(first, next));
                }
            }
            return null;
        }

        private static String errorOf(List<Awaited> request) {
            if (request.stream().allMatch(Awaited::isRead)) {
                return UNCONFIRMED_READ;
            }
            return request.stream().allMatch(each -> each.isRead() || each.term == null)
                    ? ROLLED_BACK
                    : RaftCommits.UNKNOWN_OUTCOME;
        }
    }
}
