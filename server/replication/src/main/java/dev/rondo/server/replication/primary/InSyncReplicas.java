package dev.rondo.server.replication.primary;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The peers that receive the effects of each slot. The slot's lock guards its subscriptions. If a subscription ends
 * while its stream stays open, the peer is notified, and its replica is invalid from that point on.
 *
 * <p>The planner works from reports that may be old. It may drop one replica because a report names another one that
 * has lost its subscription since. So a peer is a <em>required replica</em> from the moment when it is in sync, and
 * the end of its subscription does not change this. It stays required until the slot table drops it or it leaves the
 * view.
 */
public final class InSyncReplicas {
    /** One peer's subscription to one slot. */
    public static final class SlotSubscription {
        final PeerStream stream;
        /** Whether the peer is still receiving its full sync, chunk by chunk. */
        public final boolean isSyncing;
        /** The values of the full sync that go in pieces; null unless the peer is still receiving its full sync. */
        public final @Nullable LargeValues large;
        /**
         * The stream offset after the record with which this subscription began. All records before that one belong to
         * an older subscription.
         */
        final long startedAt;
        /**
         * Set before the stream acknowledges anything that was appended after this subscription ended, or that the peer
         * did not apply.
         */
        private volatile boolean ended;
        /** Set before the stream acknowledges a record that the peer read but did not apply. */
        private volatile boolean refused;

        SlotSubscription(PeerStream stream, @Nullable LargeValues large, long startedAt) {
            this.stream = stream;
            this.isSyncing = large != null;
            this.large = large;
            this.startedAt = startedAt;
        }

        /** Sends a change of the (locked) slot. */
        void send(RecordWriter change) {
            if (large == null) {
                stream.append(change);
            } else {
                large.send(change);
            }
        }

        /** Whether the peer may lack keys of the (locked) slot when it reads the next change. */
        boolean lacksKeys() {
            return large != null && !large.isNothingMissing();
        }

        /** Whether the peer's acknowledgements no longer cover the slot. Any thread. */
        boolean isOver() {
            return ended || stream.isClosed();
        }

        /** Whether the peer has confirmed a complete replica, and has not withdrawn that since. Any thread. */
        boolean isComplete() {
            return !isSyncing && !ended && hasReached(startedAt);
        }

        /** Whether the replica is complete and recent. Any thread. */
        boolean isInSync() {
            return isComplete() && !stream.isLagging();
        }

        /** Whether the peer has applied the slot's effects up to a stream offset. Any thread. */
        boolean hasReached(long offset) {
            return stream.acknowledged() >= offset && !refused && !stream.isClosed();
        }
    }

    private static final SlotSubscription[] NONE = {};
    private static final Identity[] NOBODY = {};

    private final SlotStates states;
    private final AtomicReferenceArray<SlotSubscription[]> bySlot =
            new AtomicReferenceArray<>(Collections.nCopies(KeySlot.SLOTS, NONE).toArray(SlotSubscription[][]::new));

    /** See {@link #onlyStream}. Unlike the subscriptions of all slots, this fits into the processor's cache. */
    private final @Nullable PeerStream[] onlyStreams = new PeerStream[KeySlot.SLOTS];

    private final AtomicInteger subscribedSlots = new AtomicInteger();

    private final Identity[][] required =
            Collections.nCopies(KeySlot.SLOTS, NOBODY).toArray(Identity[][]::new);

    /** Whether a required replica of the slot does not follow it. Every write in mode {@code replica} reads this. */
    private final boolean[] lacksRequired = new boolean[KeySlot.SLOTS];

    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    private final Supplier<SlotTable> table;
    private final Function<NodeId, @Nullable Identity> identities;
    private final Runnable completed;

    /**
     * Starts without subscriptions.
     *
     * @param table supplies the newest slot table
     * @param identities returns the current incarnation of a peer; null if the peer is not in the view
     * @param completed called, under the slot's lock, when a subscription starts for a peer that has a complete replica
     *     already. For replicas that become complete later, see {@link PeerStream#hasReachedAwaited}.
     */
    public InSyncReplicas(
            SlotStates states,
            Supplier<SlotTable> table,
            Function<NodeId, @Nullable Identity> identities,
            Runnable completed) {
        this.table = table;
        this.identities = identities;
        this.completed = completed;
        this.states = states;
    }

    /** A number that changes whenever this node's writes as the primary of the (locked) slot may be lost. */
    int writeGeneration(int slot) {
        return states.of(slot).writeGeneration;
    }

    /** Changes the {@link #writeGeneration}, because another primary has won the (locked) slot. */
    public void endWriteGeneration(int slot) {
        states.of(slot).writeGeneration++;
        requireNobody(slot);
    }

    /** The number of peers that have a complete replica of the (locked) slot and keep up with its effects. */
    int followers(int slot) {
        int count = 0;
        for (SlotSubscription subscription : of(slot)) {
            count += subscription.isSyncing || subscription.isOver() || subscription.stream.isLagging() ? 0 : 1;
        }
        return count;
    }

    /** The number of peers that have confirmed a complete replica of the slot, and keep up. Any thread. */
    public int countInSync(int slot) {
        int count = 0;
        for (SlotSubscription subscription : of(slot)) {
            count += subscription.isInSync() ? 1 : 0;
        }
        return count;
    }

    /** Whether the table has other members, but none of them gets a replica of the slot. Any thread. */
    boolean isPlannedWithoutReplica(int slot) {
        SlotTable now = table.get();
        return now.owners(slot).size() == 1 && now.members().size() > 1;
    }

    /** The peers that {@link #countInSync} counts. Any thread. */
    public List<NodeId> peersInSync(int slot) {
        List<NodeId> peers = new ArrayList<>();
        for (SlotSubscription subscription : of(slot)) {
            if (subscription.isInSync()) {
                peers.add(subscription.stream.peer());
            }
        }
        return peers;
    }

    /** Begins to collect the followers that the newest table names. */
    public ConfirmedReplicas followers() {
        return new ConfirmedReplicas(this, table.get());
    }

    /** The slot's subscriptions. Any thread. Callers must not change the array. */
    SlotSubscription[] of(int slot) {
        return bySlot.get(slot);
    }

    /**
     * Whether no slot has a subscription, as in a cluster of one. Unlike a question about one slot, it costs no cache
     * miss.
     */
    boolean isEmpty() {
        return subscribedSlots.get() == 0;
    }

    /** The stream of a (locked) slot that has exactly one subscription, which is in sync; otherwise null. */
    @Nullable PeerStream onlyStream(int slot) {
        return onlyStreams[slot];
    }

    private void set(int slot, SlotSubscription[] subscriptions) {
        onlyStreams[slot] = subscriptions.length == 1 && !subscriptions[0].isSyncing ? subscriptions[0].stream : null;
        SlotSubscription[] before = bySlot.getAndSet(slot, subscriptions);
        subscribedSlots.addAndGet(Integer.signum(subscriptions.length) - Integer.signum(before.length));
        lacksRequired[slot] = !includesRequired(slot, subscriptions);
    }

    /**
     * The subscriptions that can confirm a new write to the (locked) slot; none while a required replica does not
     * follow.
     */
    SlotSubscription[] confirming(int slot) {
        return lacksRequired[slot] ? NONE : of(slot);
    }

    /** Whether each required replica of the (locked) slot is in sync over one of these subscriptions. */
    boolean includesRequired(int slot, SlotSubscription[] subscriptions) {
        for (Identity replica : required[slot]) {
            if (!follows(replica, subscriptions)) {
                return false;
            }
        }
        return true;
    }

    private static boolean follows(Identity replica, SlotSubscription[] subscriptions) {
        for (SlotSubscription subscription : subscriptions) {
            if (!subscription.isSyncing && subscription.stream.peer().equals(replica.id())) {
                return true;
            }
        }
        return false;
    }

    private void require(int slot, NodeId peer) {
        Identity identity = identities.apply(peer);
        if (identity != null) {
            Identity[] before = required[slot];
            int at = 0;
            while (at < before.length && !before[at].id().equals(peer)) {
                at++;
            }
            Identity[] replicas = new Identity[Math.max(before.length, at + 1)];
            System.arraycopy(before, 0, replicas, 0, before.length);
            replicas[at] = identity;
            setRequired(slot, replicas);
        }
    }

    /**
     * Forgets the required replicas of the (locked) slot that have no subscription, and are gone or no longer owners.
     */
    void forgetFormerReplicas(int slot) {
        if (lacksRequired[slot]) {
            List<Identity> replicas = new ArrayList<>(Arrays.asList(required[slot]));
            replicas.removeIf(replica -> !follows(replica, of(slot)) && !isLiveOwner(replica, slot));
            setRequired(slot, replicas.toArray(NOBODY));
        }
    }

    private boolean isLiveOwner(Identity replica, int slot) {
        return replica.equals(identities.apply(replica.id())) && table.get().isOwner(replica.id(), slot);
    }

    /** Forgets all required replicas, because another node serves the (locked) slot. */
    public void requireNobody(int slot) {
        setRequired(slot, NOBODY);
    }

    private void setRequired(int slot, Identity[] replicas) {
        required[slot] = replicas;
        lacksRequired[slot] = !includesRequired(slot, of(slot));
    }

    public @Nullable SlotSubscription find(int slot, PeerStream stream) {
        for (SlotSubscription subscription : of(slot)) {
            if (subscription.stream == stream) {
                return subscription;
            }
        }
        return null;
    }

    /**
     * Starts a subscription for a peer that has a complete replica. It replaces an existing one over the same stream. A
     * subscription over a closed stream ends at once. If its confirmation is urgent, call {@link
     * PeerStream#wantAnswerForAwaited}.
     *
     * @param startedAt the stream offset after the record that tells the peer of the subscription
     */
    public void start(int slot, PeerStream stream, long startedAt) {
        start(slot, new SlotSubscription(stream, null, startedAt));
    }

    /** As {@link #start(int, PeerStream, long)}, for a peer that is about to get a full sync. */
    public SlotSubscription startFullSync(int slot, PeerStream stream, long startedAt, LargeValues large) {
        SlotSubscription subscription = new SlotSubscription(stream, large, startedAt);
        start(slot, subscription);
        return subscription;
    }

    private void start(int slot, SlotSubscription subscription) {
        PeerStream stream = subscription.stream;
        stop(slot, stream);
        SlotSubscription[] old = of(slot);
        SlotSubscription[] grown = new SlotSubscription[old.length + 1];
        System.arraycopy(old, 0, grown, 0, old.length);
        grown[old.length] = subscription;
        set(slot, grown);
        if (!subscription.isSyncing) {
            require(slot, stream.peer());
            stream.await(subscription.startedAt);
            if (subscription.isComplete()) {
                completed.run();
            }
        }
        if (stream
                .isClosed()) { // a stream's subscriptions are stopped after it closes, maybe before this one was added
            stop(slot, stream);
        }
    }

    /** Stops a subscription without notifying the peer, because the stream is closed or the peer already knows. */
    public void stop(int slot, PeerStream stream) {
        SlotSubscription stopped = find(slot, stream);
        if (stopped != null) {
            stopped.ended = true;
            SlotSubscription[] subscriptions = of(slot);
            SlotSubscription[] rest = subscriptions.length == 1 ? NONE : new SlotSubscription[subscriptions.length - 1];
            int count = 0;
            for (SlotSubscription subscription : subscriptions) {
                if (subscription != stopped) {
                    rest[count++] = subscription;
                }
            }
            set(slot, rest);
            if (stopped.large != null) {
                stopped.large.close();
            }
        }
    }

    /**
     * Ends a peer's subscription, because it did not apply a record of the (locked) slot that ends at {@code offset}.
     */
    public void refused(int slot, PeerStream stream, long offset) {
        SlotSubscription subscription = find(slot, stream);
        if (subscription != null
                && subscription.startedAt <= offset) { // otherwise the record belongs to an older subscription
            subscription.refused = true;
            end(slot, peer -> peer.equals(stream.peer()));
        }
    }

    /** Ends the subscriptions for all peers that match the predicate. */
    public void end(int slot, Predicate<NodeId> peers) {
        for (SlotSubscription subscription : of(slot)) {
            if (peers.test(subscription.stream.peer())) {
                end(slot, subscription);
            }
        }
    }

    /**
     * Ends all subscriptions, because the (locked) slot has changes that the peers did not receive. The peers will
     * compare their data. A peer that is being compared with the slot at this moment gets the whole slot. This method
     * does not fail: if there is not enough memory to notify a peer, the peer's whole stream ends.
     */
    public void endAll(Slot slot) {
        slot.position().nextSequence(); // no replica has this number
        slot.listeners().anyKeyMayHaveChanged();
        for (SlotSubscription subscription : of(slot.index())) {
            try {
                end(slot.index(), subscription);
            } catch (RuntimeException | Error e) {
                subscription.refused = true;
                subscription.stream.refuse();
            }
        }
    }

    /** Ends the subscriptions for all peers except these owners. */
    public void retain(int slot, List<Member> owners) {
        for (SlotSubscription subscription : of(slot)) {
            if (!isAmong(owners, subscription.stream.peer())) {
                end(slot, subscription);
            }
        }
        forgetFormerReplicas(slot);
    }

    private static boolean isAmong(List<Member> owners, NodeId peer) {
        for (int i = 0; i < owners.size(); i++) { // runs for every slot of each new table, so it uses no iterator
            if (owners.get(i).id().equals(peer)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Asks each peer that has got its full sync to confirm that it has all of the (locked) slot. If it does not, its
     * acknowledgement ends the subscription.
     */
    void confirm(Slot slot, SlotSubscription[] subscriptions) {
        RecordWriter record = writers.get()
                .begin(RecordKind.CONFIRM)
                .number(slot.index())
                .number(slot.position().sequence());
        record.end();
        for (SlotSubscription subscription : subscriptions) {
            if (!subscription.isSyncing) {
                subscription.stream.append(record);
            }
        }
    }

    private void end(int slot, SlotSubscription subscription) {
        RecordWriter record = writers.get().begin(RecordKind.UNFOLLOW).number(slot);
        record.end();
        subscription.stream.append(record);
        stop(slot, subscription.stream);
    }
}
