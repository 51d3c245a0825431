package dev.rondo.server.cluster.raft;

import static dev.rondo.server.commit.CommitLedger.ALL_SLOTS;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.cluster.raft.group.ServedGroups;
import dev.rondo.server.cluster.raft.group.SlotGroups;
import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Condition;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.SlotTransactions;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.protocol.SlotChangeCodec;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The commit mode {@code raft}. The reply to a write waits until a majority has the write on disk. The reply to a read
 * waits until that is true for everything that the read has seen, and until a majority has confirmed that this node is
 * still the leader. Thread-safe.
 */
public final class RaftCommits implements CommitMode {
    private static final Logger log = LoggerFactory.getLogger(RaftCommits.class);
    public static final String UNKNOWN_OUTCOME =
            "NOQUORUM The write was applied here, but no majority has confirmed it in time" + MAY_OR_MAY_NOT + "last.";
    private static final String UNDONE = "ERR A fault has aborted the request, and all its changes were undone.";
    /** The number of an aborted change whose slot does not fit into a record. */
    private static final long TOO_LARGE = -1;
    /** The size of a record with a whole slot, in relation to the largest request. */
    private static final int MAX_GROWTH = 2;
    /** How long a reply waits for news after this node has stopped serving. The next leader may have the write. */
    private static final long GRACE_NS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** Tells where the slots are that this node does not serve any more. */
    public interface Whereabouts {
        /** Whether another node is known to serve the slot. */
        boolean isElsewhere(int slot);

        /** The error that sends the client there. */
        String redirection(int slot, boolean withTls);
    }

    private final ServedGroups served;
    private final SlotChangeCodec changes;
    private final CommitRules rules;
    private final ToIntFunction<Slot> replicas;
    private final Whereabouts whereabouts;
    private final LongSupplier nanoTime;
    private final long maxRequestBytes;
    private final CommitStats stats = new CommitStats();
    private final List<Runnable> loops = new CopyOnWriteArrayList<>();
    private volatile @Nullable SlotTransactions transactions; // null until they are there

    /**
     * @param replicas the number of other nodes that have a replica of a slot
     */
    public RaftCommits(
            ServedGroups served,
            SlotChangeCodec changes,
            CommitRules rules,
            ToIntFunction<Slot> replicas,
            Whereabouts whereabouts,
            LongSupplier nanoTime,
            long maxRequestBytes) {
        this.maxRequestBytes = maxRequestBytes;
        this.whereabouts = whereabouts;
        this.nanoTime = nanoTime;
        this.served = served;
        this.changes = changes;
        this.rules = rules;
        this.replicas = replicas;
    }

    @Override
    public CommitPath path() {
        return (effects, nowMs) -> propose(effects, nowMs, served.of(effects.slot()));
    }

    /**
     * Passes a change on to the group's log, and returns the number of its record. Returns 0 if the slot was taken from
     * the script that has changed it. The contents of such a slot are loaded again, even if this node serves it again.
     * They are also loaded again if the change is {@link #TOO_LARGE}.
     */
    private long propose(Effects effects, long nowMs, @Nullable LeaderTerm term) {
        Slot slot = effects.slot();
        if (term == null || !slot.isServed() || effects.isLost()) {
            return 0;
        }
        long before = slot.position().sequence();
        slot.position().nextSequence();
        long most = MAX_GROWTH * maxRequestBytes;
        try {
            if (!effects.isIncomplete()) {
                return term.propose(changes.of(effects, nowMs));
            }
            byte[] wholeSlot = changes.ofAll(slot);
            if (wholeSlot.length <= most) {
                return term.propose(wholeSlot);
            }
            log.warn("Slot {} has more than {} bytes, so an aborted command will be undone", slot.index(), most);
            slot.position().sequence(before, slot.position().lastVersion());
            term.diverged();
            return TOO_LARGE;
        } catch (RuntimeException | Error e) { // there is no memory for the record
            log.error("Slot {}: a change can't be written to the log; the slot will be loaded again", slot.index(), e);
            slot.position().sequence(before, slot.position().lastVersion());
            term.diverged();
            return 0;
        }
    }

    @Override
    public CommitRules rules() {
        return rules;
    }

    @Override
    public int replicas(Slot slot) {
        return replicas.applyAsInt(slot);
    }

    @Override
    public @Nullable String writeRefusal(Slot slot) {
        return served.refusal(SlotGroups.of(slot.index()));
    }

    @Override
    public boolean isBlocked(Slot slot) {
        LeaderTerm term = served.of(slot);
        return term != null && term.isBlocked();
    }

    @Override
    public boolean redirectsLate() {
        return true;
    }

    @Override
    public boolean allowsStrayWrites() {
        return false;
    }

    @Override
    public long diskCapacityBytes() {
        return served.capacityBytes();
    }

    @Override
    public long maxRequestBytes() {
        return maxRequestBytes;
    }

    @Override
    public CommitStats stats() {
        return stats;
    }

    @Override
    public CommitLedger newLedger(Runnable progress) {
        loops.add(progress);
        return new Ledger();
    }

    /** Sets what runs requests with keys of several slots. */
    void transactions(SlotTransactions all) {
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

    /** Called when writes are committed, reads are confirmed, or terms are over. */
    public void progressed() {
        for (Runnable loop : loops) {
            loop.run();
        }
    }

    /**
     * What the replies to some requests depend on. The arrays have an element for each request.
     *
     * @param terms null if the change did not reach any log
     * @param records the last record of the term that the request has made or seen
     * @param reads the read of the term that must be confirmed; 0 for writes
     * @param slots the slot of each request
     */
    private record Seen(@Nullable LeaderTerm[] terms, long[] records, long[] reads, int[] slots)
            implements CommitLedger.PendingCommits {}

    private static boolean hasWrites(long[] reads, int first, int next) {
        for (int i = first; i < next; i++) {
            if (reads[i] == 0) {
                return true;
            }
        }
        return false;
    }

    private static int slotOf(int[] slots, int first, int next) {
        for (int i = first + 1; i < next; i++) {
            if (slots[i] != slots[first]) {
                return ALL_SLOTS;
            }
        }
        return slots[first];
    }

    private final class Ledger implements CommitLedger {
        private static final long UNASKED = -1;

        private @Nullable LeaderTerm[] terms = new LeaderTerm[64];
        private long[] records = new long[64];
        private long[] reads = new long[64]; // 0 for writes; UNASKED until take()
        private int[] slots = new int[64];
        private int size;

        @Override
        public void commit(Effects effects, long nowMs) {
            LeaderTerm term = served.of(effects.slot());
            long record = propose(effects, nowMs, term);
            add(record <= 0 ? null : term, record, 0, effects.slot().index());
        }

        @Override
        public void read(Slot slot) {
            LeaderTerm term = slot.isServed() ? served.of(slot) : null;
            if (term != null) { // otherwise the client has asked for the state of a replica
                add(term, term.proposed(), UNASKED, slot.index());
            }
        }

        @Override
        public void readRange(int firstSlot, int lastSlot) {
            for (int group = SlotGroups.of(firstSlot); group <= SlotGroups.of(lastSlot); group++) {
                LeaderTerm term = served.of(group);
                if (term != null) {
                    add(term, term.proposed(), UNASKED, ALL_SLOTS);
                } else if (!whereabouts.isElsewhere(SlotGroups.first(group))) {
                    add(null, 0, UNASKED, ALL_SLOTS); // a client that asks all nodes would miss these keys
                }
            }
        }

        @Override
        public void lost(Slot slot) {
            add(null, 0, UNASKED, slot.index());
        }

        private void add(@Nullable LeaderTerm term, long record, long read, int slot) {
            if (size == slots.length) { // grows last, in case the memory runs out
                terms = Arrays.copyOf(terms, 2 * size);
                records = Arrays.copyOf(records, 2 * size);
                reads = Arrays.copyOf(reads, 2 * size);
                slots = Arrays.copyOf(slots, 2 * size);
            }
            slots[size] = slot;
            terms[size] = term;
            records[size] = record;
            reads[size++] = read;
        }

        @Override
        public int size() {
            return size;
        }

        @Override
        public boolean hasWrites(int first) {
            return RaftCommits.hasWrites(reads, first, size);
        }

        @Override
        public int slotOf(int first) {
            return RaftCommits.slotOf(slots, first, size);
        }

        @Override
        public void truncate(int newSize) {
            Arrays.fill(terms, Math.min(newSize, size), size, null);
            size = newSize;
        }

        @Override
        public PendingCommits handOver(int kept) {
            Seen seen = new Seen(
                    Arrays.copyOfRange(terms, kept, size),
                    Arrays.copyOfRange(records, kept, size),
                    Arrays.copyOfRange(reads, kept, size),
                    Arrays.copyOfRange(slots, kept, size));
            truncate(kept);
            return seen;
        }

        @Override
        public void adopt(PendingCommits commits) {
            Seen seen = (Seen) commits;
            for (int i = 0; i < seen.records.length; i++) {
                add(seen.terms[i], seen.records[i], seen.reads[i], seen.slots[i]);
            }
        }

        @Override
        public Condition take() {
            askForConfirmations();
            return new Majority((Seen) handOver(0));
        }

        /** Asks once for all reads of a term that follow each other. */
        private void askForConfirmations() {
            LeaderTerm asked = null;
            long number = 0;
            for (int i = 0; i < size; i++) {
                LeaderTerm term = terms[i];
                if (reads[i] == UNASKED && term != null) {
                    number = term == asked ? number : term.read();
                    asked = term;
                    reads[i] = number;
                }
            }
        }
    }

    /** The condition that a majority has everything that some requests have written and seen. */
    private final class Majority implements Condition {
        private final Seen seen;
        private int met; // all requests before this index are met
        private long overAtNs; // when a term was first seen to be over; 0 before

        Majority(Seen seen) {
            this.seen = seen;
        }

        @Override
        public boolean decide() {
            int size = seen.records.length;
            while (met < size && isMet(met)) {
                met++;
            }
            for (int i = met; i < size; i++) {
                if (!isMet(i) && mayBeMet(i)) {
                    return false;
                }
            }
            return true;
        }

        /**
         * The commit of a later record confirms a read too. The record was made after the read, and it precedes all
         * entries of later leaders. So none of these was committed at the time of the read. This is not enough for a
         * request on all slots, which may have skipped slots after that record.
         */
        private boolean isMet(int index) {
            LeaderTerm term = seen.terms[index];
            if (term == null || term.committed() < seen.records[index]) {
                return false;
            }
            return term.confirmed() >= seen.reads[index]
                    || seen.slots[index] != ALL_SLOTS && term.committed() > seen.records[index];
        }

        /** Whether the request may still be met, or whether it is not known yet where the client should go. */
        private boolean mayBeMet(int index) {
            LeaderTerm term = seen.terms[index];
            if (term == null) {
                return false;
            }
            if (!term.isOver()) {
                return true;
            }
            long nowNs = nanoTime.getAsLong();
            overAtNs = overAtNs == 0 ? nowNs : overAtNs;
            boolean isRead = seen.reads[index] != 0;
            int slot = seen.slots[index];
            return nowNs - overAtNs < GRACE_NS && !(isRead && slot != ALL_SLOTS && whereabouts.isElsewhere(slot));
        }

        @Override
        public boolean reconsider() {
            return decide();
        }

        @Override
        public boolean decideEach() {
            return decide();
        }

        /**
         * If the request has only read, the client can ask the next leader. But nobody must repeat a write without its
         * wish, so a request that has written is never redirected.
         */
        @Override
        public @Nullable String error(int first, int next, boolean withTls) {
            if (areMet(first, next)) {
                return null;
            }
            stats.refused.increment();
            if (hasWrites(seen.reads, first, next)) {
                boolean isUndone =
                        IntStream.range(first, next).allMatch(i -> seen.reads[i] != 0 || seen.records[i] == TOO_LARGE);
                return isUndone ? UNDONE : UNKNOWN_OUTCOME;
            }
            int slot = slotOf(seen.slots, first, next);
            return slot == ALL_SLOTS ? UNCONFIRMED_KEYSPACE : whereabouts.redirection(slot, withTls);
        }

        @Override
        public boolean redirects(int first, int next) {
            return !areMet(first, next) && !hasWrites(seen.reads, first, next);
        }

        private boolean areMet(int first, int next) {
            for (int i = Math.max(first, met); i < next; i++) {
                if (!isMet(i)) {
                    return false;
                }
            }
            return true;
        }
    }
}
