package dev.rondo.server.replication.primary;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.stream.PeerStream;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Counts the replicas that have everything that a client wrote up to a certain moment, for WAIT. The written slot with
 * the fewest replicas decides:
 *
 * <ul>
 *   <li>If this node serves the slot, the replicas count that follow it and have acknowledged the writes.
 *   <li>If another primary has won the slot in a merge, no replica counts until that primary has taken over the writes.
 *   <li>Any other slot that this node no longer serves is ignored, because its new primary took it over with all
 *       writes.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class ReplicationProgress {
    private static final InSyncReplicas.SlotSubscription[] NOBODY = {};

    private final InSyncReplicas inSyncReplicas;
    private final Predicate<Slot> isUnmerged;
    private final IntSupplier replicasOfAll;
    private final List<Slot> slots;
    /** The end of each stream at that moment. A subscription that began later began with all these writes. */
    private final Map<PeerStream, Long> ends = new HashMap<>();

    /** The subscriptions of each slot at the last update; null if the slot is ignored. */
    private volatile InSyncReplicas.@Nullable SlotSubscription[][] followers;

    /**
     * Covers all writes up to now.
     *
     * @param slots the slots that the client has written to
     * @param isUnmerged whether another primary has won the (locked) slot and may lack writes that were made here
     * @param replicasOfAll the result if the client has written to no slot. If all its slots are ignored, the result is
     *     at least 1, because their new primaries have the writes.
     */
    public ReplicationProgress(
            InSyncReplicas inSyncReplicas, Predicate<Slot> isUnmerged, IntSupplier replicasOfAll, List<Slot> slots) {
        this.inSyncReplicas = inSyncReplicas;
        this.isUnmerged = isUnmerged;
        this.replicasOfAll = replicasOfAll;
        this.slots = slots;
        this.followers = new InSyncReplicas.SlotSubscription[slots.size()][];
        Arrays.fill(followers, NOBODY);
        lookAnew();
        for (InSyncReplicas.SlotSubscription[] each : followers) {
            for (InSyncReplicas.SlotSubscription subscription : each == null ? NOBODY : each) {
                ends.computeIfAbsent(subscription.stream, PeerStream::end);
            }
        }
        ends.keySet().forEach(PeerStream::flush);
    }

    /**
     * Updates which replicas follow the slots. Must be called regularly, because there is no notification. It never
     * waits for a slot's lock, because a transaction that calls it holds other locks. The result for a slot that is in
     * use stays as it was.
     */
    public void lookAnew() {
        InSyncReplicas.@Nullable SlotSubscription[][] now = followers.clone();
        for (int i = 0; i < now.length; i++) {
            Slot slot = slots.get(i);
            if (slot.isPrimary()) {
                now[i] = inSyncReplicas.of(slot.index());
            } else if (slot.tryLock()) {
                try {
                    now[i] = followersOfOther(slot, now[i]);
                } finally {
                    slot.unlock();
                }
            }
        }
        followers = now;
    }

    /** The subscriptions of a (locked) slot that this node did not serve a moment ago; null if the slot is ignored. */
    private InSyncReplicas.SlotSubscription @Nullable [] followersOfOther(
            Slot slot, InSyncReplicas.SlotSubscription @Nullable [] before) {
        return switch (slot.role()) {
            case PRIMARY -> inSyncReplicas.of(slot.index());
            case PARKED -> before; // the handover is not decided yet
            case REPLICA, ABSENT -> isUnmerged.test(slot) ? NOBODY : null;
        };
    }

    /** The number of replicas that have all writes now. */
    public int replicas() {
        int least = Integer.MAX_VALUE;
        for (InSyncReplicas.SlotSubscription[] each : followers) {
            if (each != null) {
                least = Math.min(least, reached(each));
            }
        }
        if (least < Integer.MAX_VALUE) {
            return least;
        }
        return slots.isEmpty() ? replicasOfAll.getAsInt() : Math.max(1, replicasOfAll.getAsInt());
    }

    private int reached(InSyncReplicas.SlotSubscription[] each) {
        int reached = 0;
        for (InSyncReplicas.SlotSubscription subscription : each) {
            boolean has = !subscription.isSyncing
                    && subscription.hasReached(
                            Math.max(subscription.startedAt, ends.getOrDefault(subscription.stream, 0L)));
            reached += has ? 1 : 0;
        }
        return reached;
    }
}
