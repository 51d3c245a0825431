package dev.rondo.server.replication;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.commit.CommitMode;
import dev.rondo.server.commit.CommitPath;
import dev.rondo.server.commit.CommitRules;
import dev.rondo.server.commit.Journal;
import dev.rondo.server.commit.SlotHistory;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.fullsync.SyncStats;
import dev.rondo.server.replication.handover.HandoverReceiver;
import dev.rondo.server.replication.merge.MergeReceiver;
import dev.rondo.server.replication.primary.ConfirmedReplicas;
import dev.rondo.server.replication.primary.EffectPublisher;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.primary.MinReplicas;
import dev.rondo.server.replication.primary.ReplicaCommitMode;
import dev.rondo.server.replication.primary.ReplicationProgress;
import dev.rondo.server.replication.proto.ReplicationProtos.Acknowledgement;
import dev.rondo.server.replication.proto.ReplicationProtos.ReplicationControl;
import dev.rondo.server.replication.protocol.EffectApplier;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.protocol.Term;
import dev.rondo.server.replication.replica.RefusedSyncs;
import dev.rondo.server.replication.replica.ReplicaApplier;
import dev.rondo.server.replication.replica.SyncRequester;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotHistoryCodec;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.PublishedMessages;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.ReplicationTransport;
import dev.rondo.server.replication.stream.StreamEndpoint;
import dev.rondo.server.replication.stream.StreamReader;
import dev.rondo.server.replication.stream.Streams;
import dev.rondo.server.replication.verify.DigestScan;
import dev.rondo.server.replication.verify.ReplicaDigest;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges effects, full syncs of slots, handovers and published messages with the other nodes, over streams.
 * Thread-safe.
 *
 * <p>The class is long because it connects the parts of this package, and is the only one that other packages call.
 */
public final class Replication implements SlotHistory, StreamEndpoint {

    private final ReplicationSettings settings;
    private final Identity self;
    private final Keyspace keyspace;
    private final SlotStates states;
    private final InSyncReplicas inSyncReplicas;
    private final ReplicationListener listener;
    private final Streams streams;
    private final PublishedMessages messages;
    private final SyncRequester requests;
    private final RefusedSyncs refusedSyncs;
    private final ReplicaApplier replicaApplier;
    private final ReplicationReceiver inbound;
    private final SyncLoop sync;
    private final Journal journal;
    private final CommitPath commitPath;
    private final MinReplicas replicasOfAll;
    private final List<Runnable> acknowledged = new CopyOnWriteArrayList<>();
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);
    private final Supplier<SlotTable> table;
    private volatile @Nullable CommitRules commitRules; // null until there is a commit mode

    /**
     * Starts without peers.
     *
     * @param firstStreamId this node's incarnation, which is larger than all stream ids of its earlier incarnations
     * @param limitBytes maximum number of bytes that may wait for one peer; above it, the peer's slots are synced again
     * @param table supplies the newest slot table
     * @param keysOf returns the stored keys of an effect; none for a command on the whole slot
     */
    public Replication(
            ReplicationSettings settings,
            Keyspace keyspace,
            NodeId self,
            ReplicationTransport bus,
            long firstStreamId,
            LongSupplier limitBytes,
            Supplier<SlotTable> table,
            UnaryOperator<byte[][]> keysOf,
            EffectApplier applier,
            ReplicationListener listener,
            PublishedMessages.Sink sink) {

        this.settings = settings;
        this.self = new Identity(self, firstStreamId);
        this.keyspace = keyspace;
        this.listener = listener;
        this.table = table;
        this.states = new SlotStates(keyspace);
        this.inSyncReplicas = new InSyncReplicas(states, table, this::identityOf, listener::inventoryChanged);
        this.journal = Journal.both(new EffectPublisher(inSyncReplicas, keysOf), settings.journal());
        this.commitPath = (effects, nowMs) -> {
            effects.slot().position().nextSequence();
            journal.applied(effects, nowMs);
        };
        this.streams =
                new Streams(settings.streams(), bus, firstStreamId, limitBytes, this::announceAway, this::broken);
        this.messages = new PublishedMessages(streams, sink);
        this.requests = new SyncRequester(settings, states, streams, firstStreamId);
        HandoverReceiver takeovers = new HandoverReceiver(
                settings.runtime()::nanoTime, this.self, states, bus, streams, inSyncReplicas, listener, table);
        this.sync = new SyncLoop(
                settings,
                keyspace,
                self,
                inSyncReplicas,
                streams,
                states,
                takeovers,
                requests,
                listener,
                table,
                this::requiresConfirmation);
        this.refusedSyncs = new RefusedSyncs(keyspace.memory(), this::isRefill, settings.runtime()::nanoTime);
        this.replicaApplier = new ReplicaApplier(
                states.keyspace().types(),
                settings.runtime()::nanoTime,
                keysOf,
                applier,
                streams,
                journal,
                requests,
                refusedSyncs,
                listener,
                takeovers,
                this::requestSync);
        this.inbound = new ReplicationReceiver(
                settings,
                states,
                bus,
                streams,
                replicaApplier,
                new MergeReceiver(states, bus, journal),
                takeovers,
                sync,
                listener,
                messages);
        this.replicasOfAll = new MinReplicas(keyspace, inSyncReplicas, settings.runtime()::nanoTime);
        sync.start();
    }

    private boolean isRefill(int slot) {
        SlotTable now = table.get();
        return now.hasPlace(self.id(), slot) && now.placement().hasReturned(self);
    }

    /** The commit path of mode {@code async}. */
    public CommitPath commitPath() {
        return commitPath;
    }

    /**
     * The commit mode of a cluster. It commits like {@link #commitPath}, and reports when the replicas have applied the
     * writes.
     */
    public CommitMode replicaMode(CommitRules rules) {
        commitRules = rules;
        ReplicaCommitMode mode = new ReplicaCommitMode(commitPath, inSyncReplicas, rules, sync::syncAwaited);
        whenAcknowledged(mode::progress);
        return mode;
    }

    /** See {@link CommitRules#requiresConfirmation}. */
    public boolean requiresConfirmation() {
        CommitRules rules = commitRules;
        return rules != null && rules.requiresConfirmation();
    }

    /** Whether the newest table has no other member, so that nobody can confirm a write. */
    public boolean isAlone() {
        SlotTable now = table.get();
        return now.members().size() == 1 && now.member(self.id()) != null;
    }

    // ---- bus ----

    @Override
    public void receiveStream(Identity from, byte[] message, int length) {
        inbound.streams.received(from, message, length);
    }

    @Override
    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    public void receiveControl(Identity from, ReplicationControl message) {
        if (!streams.isIncarnation(from.id(), from.incarnation())) {
            return;
        }
        switch (message.getKindCase()) {
            case ACKNOWLEDGEMENT -> streams.acknowledged(from.id(), message.getAcknowledgement(), this::acknowledge);
            case REFUSED_STREAM -> streams.refused(from.id(), message.getRefusedStream());
            case HANDOVER_ANSWERS ->
                sync.answered(from.id(), message.getHandoverAnswers().getTakenMap());
            case MERGE_ANSWER -> sync.mergeAnswered(message.getMergeAnswer());
            case SERVED -> message.getServed().getSlotsList().forEach(slot -> listener.served(from, slot));
            case KIND_NOT_SET -> throw new IllegalArgumentException("a control message of an unknown kind");
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    /** See {@link Journal#lacksValue}. */
    public boolean diskLacksValue(Slot slot) {
        return journal.lacksValue(slot);
    }

    private void acknowledge(PeerStream stream, Acknowledgement message) {
        message.getDroppedMap().forEach((slot, behind) -> {
            if (behind != StreamReader.UNSAVED) {
                endSubscription(stream, slot, behind);
            }
        });
        stream.noteDropped(message.getOffset(), message.getDroppedMap());
        stream.acknowledge(message.getOffset()); // after endFeed, so that ended subscriptions don't count
        acknowledged.forEach(Runnable::run);
        if (stream.hasReachedAwaited()) {
            listener.inventoryChanged();
        }
    }

    /**
     * Ends a subscription, because the peer did not apply a record of the slot that ends at the stream offset {@code
     * behind}.
     */
    private void endSubscription(PeerStream stream, int index, long behind) {
        Slot slot = keyspace.slot(index);
        slot.lock();
        try {
            inSyncReplicas.refused(index, stream, behind);
        } finally {
            slot.unlock();
        }
    }

    /** This node's reports about its replicas stay true, because no record of a node that is gone is applied later. */
    @Override
    public void reachable(Map<NodeId, Long> peers) {
        inbound.reachable(peers);
        streams.reachable(peers);
    }

    /** Stops the subscriptions over a broken stream, and forgets the requests that were sent over it. */
    private void broken(PeerStream stream) {
        states.forEachLocked(state -> {
            inSyncReplicas.stop(state.slot().index(), stream);
            replicaApplier.streamBroken(state, stream.peer());
        });
        listener.replicasLost();
    }

    // ---- slots ----

    /**
     * Asks {@code primary} for the effects of slots from now on, and for the differences between its contents and this
     * node's. Skips slots with a request that the primary may still answer.
     */
    public void requestSync(NodeId primary, BitSet slots) {
        PeerStream stream = streams.to(primary);
        if (stream == null) {
            return;
        }
        List<SyncRequest> empty = new ArrayList<>();
        List<Slot> filled = new ArrayList<>();
        for (int index = slots.nextSetBit(0); index >= 0; index = slots.nextSetBit(index + 1)) {
            SlotState state = states.of(index);
            Slot slot = state.slot();
            slot.lock();
            try {
                if (state.phase().isReplica() && !requests.isPending(state, primary)) {
                    SyncRequest request = replicaApplier.ask(state, primary);
                    if (request == null) {
                        filled.add(slot);
                    } else {
                        empty.add(request);
                    }
                }
            } finally {
                slot.unlock();
            }
        }
        if (!empty.isEmpty()) {
            SyncRequester.send(empty, writers.get(), stream);
        }
        if (!filled.isEmpty()) {
            sync.compare(primary, filled);
        }
    }

    /** Whether {@code primary} may still answer an earlier request for the (locked) slot. */
    public boolean isRequested(SlotState state, NodeId primary) {
        return requests.isPending(state, primary);
    }

    /** The slots that this node had no memory for. */
    public RefusedSyncs refusedSyncs() {
        return refusedSyncs;
    }

    /** Hands over the slots that the new table gives to other nodes. */
    public void tableChanged() {
        sync.tableChanged();
    }

    /** Runs a task soon on the thread that moves slots. */
    public void execute(Runnable task) {
        sync.execute(task);
    }

    /**
     * Computes the digests of all slots that this node holds, in ascending order, for a comparison with other replicas.
     */
    public CompletableFuture<List<ReplicaDigest>> takeInventory() {
        return sync.takeInventory();
    }

    /** Computes the digest of each entry that this node has in a slot. The caller must not hold any slot's lock. */
    public List<ReplicaDigest.OfEntry> digestEntries(int slot) {
        return DigestScan.entries(keyspace.slot(slot), settings.chunkBytes());
    }

    /** Sends the entries of lost slots to the winner. See {@link SyncLoop#merge}. */
    public void merge(List<Slot> slots, NodeId winner, Consumer<Boolean> after) {
        sync.merge(slots, winner, after);
    }

    /** The state of each slot on this node. */
    public SlotStates states() {
        return states;
    }

    /** Begins to collect which owners have confirmed complete replicas of the slots that this node serves. */
    public ConfirmedReplicas followers() {
        return inSyncReplicas.followers();
    }

    /** The current incarnation of a node; null if the node is unreachable. */
    public @Nullable Identity identityOf(NodeId peer) {
        return streams.identityOf(peer);
    }

    /** Disconnects the (locked) slot from its source and its followers, and moves it to the phase {@code next}. */
    public void detach(Slot slot, SlotState.Phase next) {
        if (slot.isServed()) {
            inSyncReplicas.endWriteGeneration(slot.index());
        }
        states.of(slot).become(next);
        inSyncReplicas.end(slot.index(), peer -> true);
    }

    /** Removes all entries of the (locked) slot, which this node must not serve. */
    public void clear(Slot slot) {
        slot.displace();
        slot.clear();
        journal.cleared(slot);
    }

    /** Ends the subscriptions of the (locked) slot for all nodes except {@code owners}. */
    public void retainFollowers(Slot slot, List<Member> owners) {
        inSyncReplicas.retain(slot.index(), owners);
        if (!isAlone()) {
            states.of(slot).timeline().chosenAmongMembers();
        }
        if (requiresConfirmation() && !slot.isOccupied()) {
            journal.completed(slot); // termOf changes when this node becomes alone, and when that ends
        }
    }

    /**
     * Makes this node the primary of the (locked) slot with its current contents, as the table of {@code epoch} says.
     */
    public void promote(Slot slot, long epoch) {
        states.of(slot)
                .serveNewBranch(
                        new Term(epoch, self), isAlone(), settings.runtime().nanoTime());
        journal.completed(slot);
    }

    /** Sets the source of {@code copy-rate}. See {@code FullSyncThrottle}. */
    public void limitFullSyncs(LongSupplier bytesPerSecond) {
        sync.fullSyncs.throttle.limit(bytesPerSecond);
    }

    /** The nodes with a complete and recent replica of a slot that this node serves. Takes no locks. */
    public List<NodeId> replicasInSync(int slot) {
        return inSyncReplicas.peersInSync(slot);
    }

    /** Whether this node serves a slot with fewer in-sync replicas than the slot table plans. Takes no locks. */
    public boolean lacksReplicas() {
        SlotTable now = table.get();
        return keyspace.slots().stream()
                .anyMatch(slot -> slot.isPrimary()
                        && 1 + inSyncReplicas.countInSync(slot.index())
                                < now.target(slot.index()).size());
    }

    /** While no write can be confirmed here, the text also says where the acknowledged writes end. */
    @Override
    public @Nullable String termOf(Slot slot) {
        String text = states.termText(slot);
        boolean hasUnconfirmable = requiresConfirmation()
                && slot.position().acknowledgedSequence() < slot.position().sequence()
                && (!slot.isServed() || isAlone());
        return text != null && hasUnconfirmable ? SlotHistoryCodec.withAcknowledged(text, slot) : text;
    }

    @Override
    public void restore(Slot slot, String term) {
        SlotHistoryCodec.restore(states.of(slot), term);
    }

    @Override
    public void lose(Slot slot, List<byte[]> keys) {
        states.of(slot).timeline().markDamaged(self);
        journal.replaced(slot, 0, keys);
    }

    // ---- progress ----

    /**
     * Tracks how many replicas have all writes to these slots up to now. If {@code written} is empty, it returns the
     * number of replicas that every slot of this node has.
     */
    public ReplicationProgress progress(BitSet written) {
        List<Slot> slots = written.stream().mapToObj(keyspace::slot).toList();
        return new ReplicationProgress(
                inSyncReplicas, slot -> states.of(slot).phase().isUnmerged(), replicasOfAll, slots);
    }

    /** Runs {@code action} on a bus thread after each acknowledgement from a peer. */
    public void whenAcknowledged(Runnable action) {
        acknowledged.add(action);
    }

    // ---- stats ----

    /** Bytes appended to all streams since the start. */
    public long offset() {
        return streams.appended();
    }

    /** The age of the oldest change that the peer has not acknowledged; 0 if there is none. */
    public long lagSeconds(NodeId peer) {
        PeerStream stream = streams.present(peer);
        return stream == null ? 0 : stream.lagSeconds();
    }

    @Override
    public void drain(long timeoutMs) {
        streams.drain(timeoutMs);
    }

    @Override
    public long backlog(NodeId peer) {
        return streams.backlog(peer);
    }

    /** Keeps the streams within the free heap. Their own limit can be more than a full node has left. */
    public void limitStreams(NodeMemory memory) {
        streams.fitInto(memory.policy().maxBacklogBytes());
    }

    /** Number of streams that broke because a peer did not keep up or was unreachable. */
    public long brokenStreams() {
        return streams.broken();
    }

    /** Slots that are now being synced or handed over to other nodes. */
    public int slotsMoving() {
        return sync.slotsMoving();
    }

    /** Slots sent from this node to others since the start. */
    public long slotsSynced() {
        return sync.fullSyncs.slotsSynced.sum();
    }

    /** Bytes of full syncs sent since the start. */
    public long bytesSynced() {
        return sync.fullSyncs.bytesSynced.sum();
    }

    /** Statistics about the syncs that this node has sent to other nodes. */
    public SyncStats syncStats() {
        return sync.fullSyncs.stats;
    }

    /** Slots handed over to other nodes since the start. */
    public long slotsHandedOver() {
        return sync.handovers.handedOver.sum();
    }

    /** Effects of other nodes applied since the start. */
    public long effectsApplied() {
        return replicaApplier.recordsApplied.sum();
    }

    /** Replicas that became invalid since the start because of a gap in the sequence numbers. */
    public long gaps() {
        return replicaApplier.gaps.sum();
    }

    /** How often a slot was synced again because an effect had failed here. */
    public long failedEffects() {
        return replicaApplier.failedEffects.sum();
    }

    /** Streams from other nodes that had to start again because a message was lost. */
    public long streamGaps() {
        return inbound.streams.gaps();
    }

    // ---- messages ----

    /** Sends what clients publish. */
    public PublishedMessages messages() {
        return messages;
    }

    /**
     * Tells every other node which members are away. New streams begin with the same information. So a node that has
     * started since then knows it before it gets any slot from this node.
     */
    public void announceAway() {
        streams.forEach(streams.reachable(), this::announceAway);
    }

    private void announceAway(PeerStream stream) {
        listener.missedForMs().forEach((node, forMs) -> {
            RecordWriter record = new RecordWriter().begin(RecordKind.MISSED);
            record.bytes(Ascii.bytes(node.id().hex()))
                    .number(node.incarnation())
                    .number(forMs);
            record.end();
            stream.append(record);
        });
    }

    @Override
    public void close() {
        sync.close();
        inbound.close();
        streams.close();
    }
}
