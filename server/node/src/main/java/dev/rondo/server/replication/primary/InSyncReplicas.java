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
 * The peers that receive the effects of each slot. The slot's lock guards its feeds. If a feed ends while its stream
 * stays open, the peer is notified, and its replica is invalid from that point on.
 *
 * <p>The planner works from reports that may be old. It may drop one replica because a report names another one whose
 * feed has ended since. So a peer is a <em>required replica</em> from the moment when it is in sync, and
 * the end of its feed does not change this. It stays required until the slot table drops it or it leaves the view.
 */
public final class InSyncReplicas {
    /** One peer's subscription to one slot. */
    public static final class Feed {
        final PeerStream stream;
        /** Whether the peer is still receiving its full sync, chunk by chunk. */
        public final boolean isSyncing;
        /** The values of the full sync that go in pieces; null unless the peer is still receiving its full sync. */
        public final @Nullable LargeValues large;
        /**
         * The stream offset after the record with which this feed began. All records before that one belong to an older
         * feed.
         */
        final long startedAt;
        /**
         * Set before the stream acknowledges anything that was appended after this feed ended, or that the peer did not
         * apply.
         */
        private volatile boolean ended;
        /** Set before the stream acknowledges a record that the peer read but did not apply. */
        private volatile boolean refused;

        Feed(PeerStream stream, @Nullable LargeValues large, long startedAt) {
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

        /** Whether the peer has applied the slot's effects up to a stream offset. Any thread. */
        boolean hasReached(long offset) {
            return stream.acknowledged() >= offset && !refused && !stream.isClosed();
        }
    }

    private static final Feed[] NONE = {};
    private static final Identity[] NOBODY = {};

    private final SlotStates states;
    private final AtomicReferenceArray<Feed[]> bySlot =
            new AtomicReferenceArray<>(Collections.nCopies(KeySlot.SLOTS, NONE).toArray(Feed[][]::new));

    /** See {@link #onlyStream}. Unlike the feeds of all slots, this fits into the processor's cache. */
    private final @Nullable PeerStream[] onlyStreams = new PeerStream[KeySlot.SLOTS];

    private final AtomicInteger slotsWithFeeds = new AtomicInteger();

    private final Identity[][] required =
            Collections.nCopies(KeySlot.SLOTS, NOBODY).toArray(Identity[][]::new);

    /** Whether a required replica of the slot does not follow it. Every write in mode {@code replica} reads this. */
    private final boolean[] lacksRequired = new boolean[KeySlot.SLOTS];

    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    private final Supplier<SlotTable> table;
    private final Function<NodeId, @Nullable Identity> lives;
    private final Runnable completed;

    /**
     * Starts without feeds.
     *
     * @param table supplies the newest slot table
     * @param lives returns the current incarnation of a peer; null if the peer is not in the view
     * @param completed called, under the slot's lock, when a feed starts to a peer that has a complete replica already.
     *     For replicas that become complete later, see {@link PeerStream#hasReachedAwaited}.
     */
    public InSyncReplicas(
            SlotStates states,
            Supplier<SlotTable> table,
            Function<NodeId, @Nullable Identity> lives,
            Runnable completed) {
        this.table = table;
        this.lives = lives;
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

    /** The number of peers that have a complete replica of the (locked) slot and receive its effects. */
    int followers(int slot) {
        int count = 0;
        for (Feed feed : of(slot)) {
            count += feed.isSyncing || feed.isOver() ? 0 : 1;
        }
        return count;
    }

    /** The number of peers that have confirmed a complete replica of the slot. Any thread. */
    public int complete(int slot) {
        int count = 0;
        for (Feed feed : of(slot)) {
            count += feed.isComplete() ? 1 : 0;
        }
        return count;
    }

    /** Begins to collect the followers that the newest table names. */
    public ConfirmedReplicas followers() {
        return new ConfirmedReplicas(this, table.get());
    }

    /** The slot's feeds. Any thread. Callers must not change the array. */
    Feed[] of(int slot) {
        return bySlot.get(slot);
    }

    /** Whether no slot has a feed, as in a cluster of one. Unlike a question about one slot, it costs no cache miss. */
    boolean isEmpty() {
        return slotsWithFeeds.get() == 0;
    }

    /** The stream of a (locked) slot that has exactly one feed, which is in sync; otherwise null. */
    @Nullable PeerStream onlyStream(int slot) {
        return onlyStreams[slot];
    }

    private void set(int slot, Feed[] feeds) {
        onlyStreams[slot] = feeds.length == 1 && !feeds[0].isSyncing ? feeds[0].stream : null;
        Feed[] before = bySlot.getAndSet(slot, feeds);
        slotsWithFeeds.addAndGet(Integer.signum(feeds.length) - Integer.signum(before.length));
        lacksRequired[slot] = !includesRequired(slot, feeds);
    }

    /** The feeds that can confirm a new write to the (locked) slot; none while a required replica does not follow. */
    Feed[] confirming(int slot) {
        return lacksRequired[slot] ? NONE : of(slot);
    }

    /** Whether each required replica of the (locked) slot is in sync over one of these feeds. */
    boolean includesRequired(int slot, Feed[] feeds) {
        for (Identity replica : required[slot]) {
            if (!follows(replica, feeds)) {
                return false;
            }
        }
        return true;
    }

    private static boolean follows(Identity replica, Feed[] feeds) {
        for (Feed feed : feeds) {
            if (!feed.isSyncing && feed.stream.peer().equals(replica.id())) {
                return true;
            }
        }
        return false;
    }

    private void require(int slot, NodeId peer) {
        Identity life = lives.apply(peer);
        if (life != null) {
            Identity[] before = required[slot];
            int at = 0;
            while (at < before.length && !before[at].id().equals(peer)) {
                at++;
            }
            Identity[] replicas = new Identity[Math.max(before.length, at + 1)];
            System.arraycopy(before, 0, replicas, 0, before.length);
            replicas[at] = life;
            setRequired(slot, replicas);
        }
    }

    /** Forgets the required replicas of the (locked) slot that have no feed, and are gone or no longer owners. */
    void forgetFormerReplicas(int slot) {
        if (lacksRequired[slot]) {
            List<Identity> replicas = new ArrayList<>(Arrays.asList(required[slot]));
            replicas.removeIf(replica -> !follows(replica, of(slot)) && !isLiveOwner(replica, slot));
            setRequired(slot, replicas.toArray(NOBODY));
        }
    }

    private boolean isLiveOwner(Identity replica, int slot) {
        return replica.equals(lives.apply(replica.id())) && table.get().isOwner(replica.id(), slot);
    }

    /** Forgets all required replicas, because another node serves the (locked) slot. */
    public void requireNobody(int slot) {
        setRequired(slot, NOBODY);
    }

    private void setRequired(int slot, Identity[] replicas) {
        required[slot] = replicas;
        lacksRequired[slot] = !includesRequired(slot, of(slot));
    }

    public @Nullable Feed find(int slot, PeerStream stream) {
        for (Feed feed : of(slot)) {
            if (feed.stream == stream) {
                return feed;
            }
        }
        return null;
    }

    /**
     * Starts a feed to a peer that has a complete replica. It replaces an existing one over the same stream. A feed
     * over a closed stream ends at once. If its confirmation is urgent, call {@link PeerStream#wantAnswerForAwaited}.
     *
     * @param startedAt the stream offset after the record that tells the peer of the feed
     */
    public void start(int slot, PeerStream stream, long startedAt) {
        start(slot, new Feed(stream, null, startedAt));
    }

    /** As {@link #start(int, PeerStream, long)}, for a peer that is about to get a full sync. */
    public Feed startFullSync(int slot, PeerStream stream, long startedAt, LargeValues large) {
        Feed feed = new Feed(stream, large, startedAt);
        start(slot, feed);
        return feed;
    }

    private void start(int slot, Feed feed) {
        PeerStream stream = feed.stream;
        stop(slot, stream);
        Feed[] old = of(slot);
        Feed[] grown = new Feed[old.length + 1];
        System.arraycopy(old, 0, grown, 0, old.length);
        grown[old.length] = feed;
        set(slot, grown);
        if (!feed.isSyncing) {
            require(slot, stream.peer());
            stream.await(feed.startedAt);
            if (feed.isComplete()) {
                completed.run();
            }
        }
        if (stream.isClosed()) { // a stream's feeds are stopped after it closes, maybe before this one was added
            stop(slot, stream);
        }
    }

    /** Stops a feed without notifying the peer, because the stream is closed or the peer already knows. */
    public void stop(int slot, PeerStream stream) {
        Feed stopped = find(slot, stream);
        if (stopped != null) {
            stopped.ended = true;
            Feed[] feeds = of(slot);
            Feed[] rest = feeds.length == 1 ? NONE : new Feed[feeds.length - 1];
            int count = 0;
            for (Feed feed : feeds) {
                if (feed != stopped) {
                    rest[count++] = feed;
                }
            }
            set(slot, rest);
            if (stopped.large != null) {
                stopped.large.close();
            }
        }
    }

    /** Ends a peer's feed, because it did not apply a record of the (locked) slot that ends at {@code offset}. */
    public void refused(int slot, PeerStream stream, long offset) {
        Feed feed = find(slot, stream);
        if (feed != null && feed.startedAt <= offset) { // otherwise the record belongs to an older feed
            feed.refused = true;
            end(slot, peer -> peer.equals(stream.peer()));
        }
    }

    /** Ends the feeds to all peers that match the predicate. */
    public void end(int slot, Predicate<NodeId> peers) {
        for (Feed feed : of(slot)) {
            if (peers.test(feed.stream.peer())) {
                end(slot, feed);
            }
        }
    }

    /**
     * Ends all feeds, because the (locked) slot has changes that the peers did not receive. The peers will compare
     * their data. A peer that is being compared with the slot at this moment gets the whole slot. This method does
     * not fail: if there is not enough memory to notify a peer, the peer's whole stream ends.
     */
    public void endAll(Slot slot) {
        slot.position().nextSequence(); // no replica has this number
        slot.listeners().doubt();
        for (Feed feed : of(slot.index())) {
            try {
                end(slot.index(), feed);
            } catch (RuntimeException | Error e) {
                feed.refused = true;
                feed.stream.refuse();
            }
        }
    }

    /** Ends the feeds to all peers except these owners. */
    public void retain(int slot, List<Member> owners) {
        for (Feed feed : of(slot)) {
            if (!isAmong(owners, feed.stream.peer())) {
                end(slot, feed);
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
     * Asks the feed's peer to confirm that it has all of the (locked) slot. If it does not, its acknowledgement ends
     * the feed.
     */
    void confirm(Slot slot, Feed feed) {
        RecordWriter record = writers.get()
                .begin(RecordKind.CONFIRM)
                .number(slot.index())
                .number(slot.position().sequence());
        record.end();
        feed.stream.append(record);
    }

    private void end(int slot, Feed feed) {
        RecordWriter record = writers.get().begin(RecordKind.UNFOLLOW).number(slot);
        record.end();
        feed.stream.append(record);
        stop(slot, feed.stream);
    }
}
