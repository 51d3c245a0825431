package dev.rondo.server.replication.primary;

import dev.rondo.server.commit.CommitLedger;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.ReplicaCondition;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.PeerStream;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/**
 * The commit modes of a cluster. The rules choose the mode, and may change it from one write to the next:
 *
 * <ul>
 *   <li>In mode {@code replica}, a write is committed when all replicas that follow its slot, and at least one, have
 *       applied it. If a required replica (see {@link InSyncReplicas}) is out of sync, the write waits for its full
 *       sync.
 *   <li>In mode {@code async}, a write is committed as soon as its effects are queued for the replicas.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class ReplicaCommitMode implements CommitMode {
    private static final InSyncReplicas.SlotSubscription[] NOBODY = {};

    private final CommitPath async;
    private final InSyncReplicas inSyncReplicas;
    private final CommitRules rules;
    private final Consumer<Slot> syncAwaited;
    private final CommitStats stats = new CommitStats();
    private final List<Runnable> loops = new CopyOnWriteArrayList<>();

    /**
     * Passes all effects to {@code async}.
     *
     * @param syncAwaited called, under the slot's lock, when writes to the slot wait until another node has a replica
     */
    public ReplicaCommitMode(
            CommitPath async, InSyncReplicas inSyncReplicas, CommitRules rules, Consumer<Slot> syncAwaited) {
        this.async = async;
        this.inSyncReplicas = inSyncReplicas;
        this.rules = rules;
        this.syncAwaited = syncAwaited;
    }

    @Override
    public CommitPath path() {
        return async;
    }

    @Override
    public CommitRules rules() {
        return rules;
    }

    @Override
    public int replicas(Slot slot) {
        return inSyncReplicas.followers(slot.index());
    }

    /** Also refuses a write at once if no other node has room for a replica. */
    @Override
    public boolean mayWrite(Slot slot) {
        return CommitMode.super.mayWrite(slot)
                && !(rules.requiresConfirmation() && inSyncReplicas.isPlannedWithoutReplica(slot.index()));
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

    /** Called when a peer has acknowledged records. */
    public void progress() {
        for (Runnable loop : loops) {
            loop.run();
        }
    }

    /** Commits in their order. Arrays instead of objects, so that a write makes no garbage. */
    private static final class Noted implements CommitLedger.PendingCommits {
        Slot[] slots = {};
        InSyncReplicas.SlotSubscription[][] followers = {};
        long[] sequences = {};
        long[] versions = {};
        int[] writeGenerations = {};
        int size;

        Noted(int capacity) {
            resize(capacity);
        }

        private void resize(int capacity) {
            slots = Arrays.copyOf(slots, capacity);
            followers = Arrays.copyOf(followers, capacity);
            sequences = Arrays.copyOf(sequences, capacity);
            versions = Arrays.copyOf(versions, capacity);
            writeGenerations = Arrays.copyOf(writeGenerations, capacity); // last, in case the memory runs out
        }

        void add(
                Slot slot,
                InSyncReplicas.SlotSubscription[] followedBy,
                long sequence,
                long version,
                int writeGeneration) {
            if (size == writeGenerations.length) {
                resize(2 * size);
            }
            slots[size] = slot;
            followers[size] = followedBy;
            sequences[size] = sequence;
            versions[size] = version;
            writeGenerations[size++] = writeGeneration;
        }

        void addAll(Noted other, int from) {
            for (int i = from; i < other.size; i++) {
                add(
                        other.slots[i],
                        other.followers[i],
                        other.sequences[i],
                        other.versions[i],
                        other.writeGenerations[i]);
            }
        }
    }

    private final class Ledger implements CommitLedger {
        private final Noted noted = new Noted(64);

        @Override
        public void commit(Effects effects, long nowMs) {
            Slot slot = effects.slot();
            if (rules.waitsForReplicas()) {
                InSyncReplicas.SlotSubscription[] followedBy = inSyncReplicas.confirming(slot.index());
                async.commit(effects, nowMs);
                noted.add(
                        slot,
                        followedBy,
                        slot.position().sequence(),
                        slot.position().lastVersion(),
                        inSyncReplicas.writeGeneration(slot.index()));
            } else {
                async.commit(effects, nowMs);
            }
            if (!rules.requiresConfirmation()) {
                slot.position().acknowledgeAll();
            }
        }

        @Override
        public int size() {
            return noted.size;
        }

        @Override
        public void truncate(int newSize) {
            Arrays.fill(noted.slots, newSize, noted.size, null);
            Arrays.fill(noted.followers, newSize, noted.size, null);
            noted.size = newSize;
        }

        @Override
        public Noted handOver(int kept) {
            Noted rest = new Noted(noted.size - kept);
            rest.addAll(noted, kept);
            truncate(kept);
            return rest;
        }

        @Override
        public void adopt(PendingCommits commits) {
            noted.addAll((Noted) commits, 0);
        }

        @Override
        public ReplicaCondition take() {
            return new Batch(handOver(0));
        }
    }

    /**
     * Commits that were made together. They wait until each of their streams has acknowledged everything up to a
     * recorded end. If a subscription of a commit has ended meanwhile, the present replicas of the slot decide about
     * the commit.
     */
    private final class Batch implements ReplicaCondition {
        private final Slot[] slots;
        private final InSyncReplicas.SlotSubscription[][] followers;
        private final Noted commits;
        private final State[] states;
        private PeerStream[] streams = new PeerStream[2];
        private long[] ends = new long[2];
        private int streamCount;

        Batch(Noted commits) {
            this.commits = commits;
            this.slots = commits.slots;
            this.followers = commits.followers;
            states = new State[slots.length];
            Arrays.fill(states, State.WAITING);
            for (InSyncReplicas.SlotSubscription[] each : followers) {
                awaitAll(each);
            }
            for (int i = 0; i < streamCount; i++) {
                ends[i] = streams[i].end();
                streams[i].hurry();
            }
        }

        /** Adds the streams of the subscriptions to those that must be acknowledged. */
        private void awaitAll(InSyncReplicas.SlotSubscription[] each) {
            for (InSyncReplicas.SlotSubscription subscription : each) {
                if (!subscription.isSyncing) {
                    indexOf(subscription.stream);
                }
            }
        }

        private int indexOf(PeerStream stream) {
            for (int i = 0; i < streamCount; i++) {
                if (streams[i] == stream) {
                    return i;
                }
            }
            if (streamCount == streams.length) {
                streams = Arrays.copyOf(streams, 2 * streamCount);
                ends = Arrays.copyOf(ends, 2 * streamCount);
            }
            streams[streamCount] = stream;
            return streamCount++;
        }

        @Override
        public CommitMode mode() {
            return ReplicaCommitMode.this;
        }

        @Override
        public State state(int commit) {
            return states[commit];
        }

        @Override
        public boolean decide() {
            return isAcknowledged() && decideAll(false);
        }

        @Override
        public boolean reconsider() {
            return isAcknowledged() && (decideAll(true) || isAcknowledged() && decideAll(true));
        }

        @Override
        public boolean decideEach() {
            return decideAll(true);
        }

        /** Whether all open streams have acknowledged everything up to their recorded ends. */
        private boolean isAcknowledged() {
            for (int i = 0; i < streamCount; i++) {
                if (streams[i].acknowledged() < ends[i] && !streams[i].isClosed()) {
                    return false;
                }
            }
            return true;
        }

        private boolean decideAll(boolean anew) {
            boolean all = true;
            for (int i = 0; i < slots.length; i++) {
                if (states[i] == State.WAITING) {
                    states[i] = decide(i, anew);
                    all &= states[i] != State.WAITING;
                }
            }
            return all;
        }

        /**
         * Reads the acknowledgement of a subscription's stream first, and then whether the subscription is over. If the
         * subscription is not over, the acknowledgement means that the peer has applied the commit.
         */
        private State decide(int commit, boolean anew) {
            boolean some = false;
            boolean waits = false;
            boolean over = false;
            for (InSyncReplicas.SlotSubscription subscription : followers[commit]) {
                if (!subscription.isSyncing) {
                    some = true;
                    waits |= subscription.stream.acknowledged() < ends[indexOf(subscription.stream)];
                    over |= subscription.isOver();
                }
            }
            if (some && !over) {
                return waits ? State.WAITING : confirm(commit);
            }
            return anew ? decideAnew(commit) : State.WAITING;
        }

        /**
         * Tells the slot before the client, because a merge discards writes that are not acknowledged. The
         * subscriptions end before a merge reads the slot. So if they still run afterwards, the merge knows of this
         * write.
         */
        private State confirm(int commit) {
            slots[commit].position().acknowledge(commits.sequences[commit], commits.versions[commit]);
            for (InSyncReplicas.SlotSubscription subscription : followers[commit]) {
                if (!subscription.isSyncing && subscription.isOver()) {
                    return State.WAITING;
                }
            }
            return State.CONFIRMED;
        }

        /**
         * Decides about a commit by the present replicas of its slot. They have the commit when they have applied
         * everything that was sent to them until now. An acknowledgement alone does not prove this, because a replica
         * may have received a newer slot table and discarded its data. So each replica must confirm that it is in sync.
         */
        private State decideAnew(int i) {
            Slot slot = slots[i];
            slot.lock();
            try {
                followers[i] = NOBODY;
                if (inSyncReplicas.writeGeneration(slot.index()) != commits.writeGenerations[i]) {
                    return State.LOST;
                }
                if (slot.role() == Slot.Role.PARKED) {
                    return State.WAITING;
                }
                if (!slot.isPrimary()) {
                    return State.CONFIRMED; // handed over: the new primary has received all writes to the slot
                }
                inSyncReplicas.forgetFormerReplicas(slot.index());
                InSyncReplicas.SlotSubscription[] present = Arrays.stream(inSyncReplicas.of(slot.index()))
                        .filter(subscription -> !subscription.isSyncing && !subscription.isOver())
                        .toArray(InSyncReplicas.SlotSubscription[]::new);
                boolean awaitsReplicas = rules.withoutReplicas() != CommitRules.WithoutReplicas.CONTINUE;
                if (present.length > 0 && (!awaitsReplicas || inSyncReplicas.includesRequired(slot.index(), present))) {
                    followers[i] = present;
                    for (InSyncReplicas.SlotSubscription subscription : present) {
                        int index = indexOf(subscription.stream); // called first, because it may replace the arrays
                        inSyncReplicas.confirm(slot, subscription);
                        ends[index] = subscription.stream.end();
                        subscription.stream.hurry();
                    }
                    return State.WAITING;
                }
                if (!awaitsReplicas) {
                    slot.position().acknowledgeAll();
                    return State.UNREPLICATED;
                }
                syncAwaited.accept(slot);
                return State.WAITING;
            } finally {
                slot.unlock();
            }
        }
    }
}
