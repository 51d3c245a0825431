package dev.rondo.server.replication.primary;

import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.CommitStats;
import dev.rondo.server.commit.Effects;
import dev.rondo.server.commit.PendingCommit;
import dev.rondo.server.keyspace.Slot;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commit modes of a cluster. The rules choose the mode, and may change it from one write to the next:
 *
 * <ul>
 *   <li>In mode {@code replica}, a write is committed when all replicas that follow its slot, and at least one, have
 *       applied it. If a required replica (see {@link InSyncReplicas}) is out of sync, the write waits for its full
 *       sync. A write that changes nothing waits too, because its reply rests on the earlier writes.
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
    public void whenProgressed(Runnable action) {
        loops.add(action);
    }

    @Override
    public CommitPath path(Consumer<PendingCommit> pending) {
        return new CommitPath() {
            @Override
            public void commit(Effects effects, long nowMs) {
                Slot slot = effects.slot();
                if (rules.waitsForReplicas()) {
                    InSyncReplicas.SlotSubscription[] followedBy = inSyncReplicas.confirming(slot.index());
                    async.commit(effects, nowMs);
                    pending.accept(new Write(slot, followedBy));
                } else {
                    async.commit(effects, nowMs);
                }
                if (!rules.requiresConfirmation()) {
                    slot.position().acknowledgeAll();
                }
            }

            // Old acknowledgements are not enough, because the replicas may have another primary by now.
            @Override
            public void emptyWrite(Slot slot) {
                if (rules.waitsForReplicas()) {
                    InSyncReplicas.SlotSubscription[] followedBy = inSyncReplicas.confirming(slot.index());
                    inSyncReplicas.confirm(slot, followedBy);
                    pending.accept(new Write(slot, followedBy));
                }
            }
        };
    }

    /** Called when a peer has acknowledged records. */
    public void progress() {
        for (Runnable loop : loops) {
            loop.run();
        }
    }

    private enum State {
        WAITING,
        /** Every replica has the write. */
        CONFIRMED,
        /** The slot has no replica, and the rules allow writes without one. */
        UNREPLICATED,
        /** Another node serves the slot, and may not have the write. */
        LOST
    }

    /**
     * A write that waits until the stream of each subscription has acknowledged it. If a subscription has ended
     * meanwhile, the present replicas of the slot decide.
     */
    private final class Write implements PendingCommit {
        private final Slot slot;
        private final long sequence;
        private final long version;
        private final int writeGeneration;
        private InSyncReplicas.SlotSubscription[] followers;
        private long[] ends = {}; // of the stream of each follower
        private State state = State.WAITING;

        /** Called under the slot's lock, after the write. */
        Write(Slot slot, InSyncReplicas.SlotSubscription[] followers) {
            this.slot = slot;
            this.sequence = slot.position().sequence();
            this.version = slot.position().lastVersion();
            this.writeGeneration = inSyncReplicas.writeGeneration(slot.index());
            this.followers = followers;
        }

        @Override
        public PendingCommit request(@Nullable PendingCommit previous) {
            if (previous instanceof Write before && hasSameStreams(before)) {
                ends = before.ends;
            } else {
                flushStreams();
            }
            return this;
        }

        private boolean hasSameStreams(Write other) {
            boolean isSame = followers.length == other.followers.length;
            for (int i = 0; isSame && i < followers.length; i++) {
                isSame = followers[i].stream == other.followers[i].stream;
            }
            return isSame;
        }

        /** Notes the ends of the streams, and sends what they have without delay. */
        private void flushStreams() {
            ends = new long[followers.length];
            for (int i = 0; i < followers.length; i++) {
                ends[i] = followers[i].stream.end();
                followers[i].stream.flush();
            }
        }

        @Override
        public boolean isDecided(boolean reevaluates) {
            if (state == State.WAITING) {
                state = decide(reevaluates);
            }
            return state != State.WAITING;
        }

        @Override
        public boolean isConfirmed() {
            return state == State.CONFIRMED;
        }

        @Override
        public @Nullable String error(List<PendingCommit> request, boolean withTls) {
            if (rules.withoutReplicas() == CommitRules.WithoutReplicas.CONTINUE) {
                return null;
            }
            boolean isLost =
                    request.stream().anyMatch(each -> each instanceof Write write && write.state == State.LOST);
            return isLost ? LOST_TO_ANOTHER : NOT_REPLICATED;
        }

        /**
         * Reads the acknowledgement of a subscription's stream first, and then whether the subscription is over. If the
         * subscription is not over, the acknowledgement means that the peer has applied the write.
         */
        private State decide(boolean reevaluates) {
            boolean hasFollower = false;
            boolean isOver = false;
            for (int i = 0; i < followers.length; i++) {
                InSyncReplicas.SlotSubscription subscription = followers[i];
                if (!subscription.isSyncing) {
                    boolean waits = subscription.stream.acknowledged() < ends[i];
                    if (subscription.isOver()) {
                        isOver = true;
                    } else if (waits) {
                        return State.WAITING;
                    }
                    hasFollower = true;
                }
            }
            if (hasFollower && !isOver) {
                return confirm();
            }
            return reevaluates ? decideAnew() : State.WAITING;
        }

        /**
         * Tells the slot before the client, because a merge discards writes that are not acknowledged. The
         * subscriptions end before a merge reads the slot. So if they still run afterwards, the merge knows of this
         * write.
         */
        private State confirm() {
            slot.position().acknowledge(sequence, version);
            for (InSyncReplicas.SlotSubscription subscription : followers) {
                if (!subscription.isSyncing && subscription.isOver()) {
                    return State.WAITING;
                }
            }
            return State.CONFIRMED;
        }

        private State decideAnew() {
            slot.lock();
            try {
                followers = NOBODY;
                if (inSyncReplicas.writeGeneration(slot.index()) != writeGeneration) {
                    return State.LOST;
                }
                if (slot.role() == Slot.Role.PARKED) {
                    return State.WAITING;
                }
                // After a handover, the new primary has received all writes to the slot.
                return slot.isPrimary() ? askPresentReplicas() : State.CONFIRMED;
            } finally {
                slot.unlock();
            }
        }

        /**
         * The present replicas have the write when they have applied everything that was sent to them until now. An
         * acknowledgement alone does not prove this, because a replica may have received a newer slot table and
         * discarded its data. So each replica must confirm that it is in sync.
         */
        private State askPresentReplicas() {
            inSyncReplicas.forgetFormerReplicas(slot.index());
            InSyncReplicas.SlotSubscription[] present = Arrays.stream(inSyncReplicas.of(slot.index()))
                    .filter(subscription -> !subscription.isSyncing && !subscription.isOver())
                    .toArray(InSyncReplicas.SlotSubscription[]::new);
            boolean awaitsReplicas = rules.withoutReplicas() != CommitRules.WithoutReplicas.CONTINUE;
            if (present.length > 0 && (!awaitsReplicas || inSyncReplicas.includesRequired(slot.index(), present))) {
                followers = present;
                inSyncReplicas.confirm(slot, present);
                flushStreams();
                return State.WAITING;
            }
            if (!awaitsReplicas) {
                slot.position().acknowledgeAll();
                return State.UNREPLICATED;
            }
            syncAwaited.accept(slot);
            return State.WAITING;
        }
    }
}
