package dev.rondo.server.replication;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.Worker;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.fullsync.FullSyncSender;
import dev.rondo.server.replication.handover.HandoverReceiver;
import dev.rondo.server.replication.handover.HandoverSender;
import dev.rondo.server.replication.merge.MergeSender;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.proto.ReplicationProtos.MergeAnswer;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.replica.SyncRequester;
import dev.rondo.server.replication.state.ReplicationListener;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.Streams;
import dev.rondo.server.replication.verify.DigestScan;
import dev.rondo.server.replication.verify.ReplicaDigest;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The loop that moves slots. These classes do the work:
 *
 * <ul>
 *   <li>{@link SyncRequester} asks primaries for slots.
 *   <li>{@link FullSyncSender} sends slots to the nodes that ask for them.
 *   <li>{@link HandoverSender} hands slots over to the new primaries that the slot table names.
 *   <li>{@link MergeSender} sends the entries of lost slots to the winner.
 *   <li>{@link DigestScan} computes the digests of all slots.
 * </ul>
 *
 * <p>The loop never waits for a peer, and holds each lock only for one chunk. The methods that other classes call are
 * thread-safe.
 */
final class SyncLoop implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SyncLoop.class);
    /** The time between two checks of the throttle, and of peers that must catch up or answer. */
    private static final long POLL_NS = 1_000_000;

    private static final long IDLE_PARK_NS = 200_000_000;
    /** Streams that could not be opened are retried after this time. */
    private static final long REOPEN_NS = 100_000_000;

    private final ReplicationSettings settings;
    private final Keyspace keyspace;
    private final NodeId self;
    private final Streams streams;
    private final SyncRequester requests;
    private final Supplier<SlotTable> table;
    private final SlotStates states;
    private final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    private final Deque<DigestScan> inventories = new ArrayDeque<>(); // sync thread only
    final FullSyncSender fullSyncs;
    final HandoverSender handovers;
    final MergeSender merges;
    private long reopenedAtNs;
    private volatile @Nullable Worker worker;
    private volatile boolean closed;

    SyncLoop(
            ReplicationSettings settings,
            Keyspace keyspace,
            NodeId self,
            InSyncReplicas inSyncReplicas,
            Streams streams,
            SlotStates states,
            HandoverReceiver takeovers,
            SyncRequester requests,
            ReplicationListener listener,
            Supplier<SlotTable> table,
            BooleanSupplier requiresConfirmation) {
        this.settings = settings;
        this.keyspace = keyspace;
        this.self = self;
        this.streams = streams;
        this.requests = requests;
        this.table = table;
        this.states = states;
        this.handovers =
                new HandoverSender(settings, inSyncReplicas, streams, states, takeovers, listener, self, table);
        this.fullSyncs = new FullSyncSender(settings, inSyncReplicas, states, this::followed, handovers::isWaitedFor);
        this.merges = new MergeSender(settings, streams, fullSyncs, states, requiresConfirmation);
        this.reopenedAtNs = settings.runtime().nanoTime();
    }

    /** Starts the loop. */
    void start() {
        Worker started = settings.runtime().start("slot-sync", new Steps());
        worker = started;
        started.wake(); // tasks may have come meanwhile
    }

    private void submit(Runnable task) {
        tasks.add(task);
        wake();
    }

    private void wake() {
        Worker started = worker;
        if (started != null) {
            started.wake();
        }
    }

    // ---- from other threads ----

    void execute(Runnable task) {
        submit(task);
    }

    void syncRequested(NodeId from, List<SyncRequest> requests) {
        submit(() -> {
            PeerStream stream = streams.to(from);
            if (stream != null) {
                log.debug("{} asks for {} slots", from.hex(), requests.size());
                for (SyncRequest request : requests) {
                    int slot = request.slot();
                    fullSyncs.add(
                            keyspace.slot(slot),
                            stream,
                            request,
                            () -> table.get().isOwner(from, slot));
                }
            }
        });
    }

    /** Syncs the (locked) slot before the others, because writes to it wait for a replica. */
    void syncAwaited(Slot slot) {
        if (fullSyncs.isNewlyAwaited(slot)) {
            submit(() -> fullSyncs.prioritize(slot));
        }
    }

    /** Asks the primary for slots, with digests of their entries. */
    void compare(NodeId primary, List<Slot> slots) {
        submit(() -> requests.add(primary, slots));
    }

    /** Computes the digests of all slots that this node holds. */
    CompletableFuture<List<ReplicaDigest>> takeInventory() {
        DigestScan inventory = new DigestScan(keyspace, self, states, settings.chunkBytes());
        submit(() -> inventories.add(inventory));
        return inventory.result();
    }

    /** Handles the answers to handovers: whether each slot was taken, by the number of its handover. */
    void answered(NodeId from, Map<Long, Boolean> answers) {
        submit(() -> answers.forEach((number, taken) -> handovers.answered(from, number, taken)));
    }

    /** Handles the answer to the end of a slot's entries. */
    void mergeAnswered(MergeAnswer answer) {
        submit(() -> merges.answered(answer));
    }

    /**
     * Called when the table has been applied. Hands over the slots that it gives to another node, if that node already
     * follows them.
     */
    void tableChanged() {
        submit(() -> {
            SlotTable now = table.get();
            for (int first = 0; first < SlotTable.SLOTS; first = now.runEnd(first)) {
                Member newOwner = newOwner(now, first);
                PeerStream stream = newOwner == null ? null : streams.present(newOwner.id());
                if (stream != null) {
                    IntStream.range(first, now.runEnd(first)).forEach(i -> handovers.prepare(keyspace.slot(i), stream));
                }
            }
        });
    }

    /** The other member that should serve the slot instead of this node; null if there is none. */
    private @Nullable Member newOwner(SlotTable now, int slot) {
        List<Member> target = now.target(slot);
        boolean moves = !target.isEmpty() && !target.get(0).id().equals(self) && now.isPrimary(self, slot);
        return moves ? target.get(0) : null;
    }

    /** Called when the peer has a complete replica of the (locked) slot. */
    private void followed(Slot slot, PeerStream stream) {
        if (table.get().isHandover(self, stream.peer(), slot.index())) {
            handovers.prepare(slot, stream);
        }
    }

    /**
     * Sends the slots' entries to the primary that won them in a merge. Then runs {@code after} on the sync thread, and
     * passes whether the winner has all of them.
     */
    void merge(List<Slot> slots, NodeId winner, Consumer<Boolean> after) {
        submit(() -> merges.add(slots, winner, after));
    }

    // ---- the loop ----

    private final class Steps implements Agent {

        private final BooleanSupplier[] parts = {
            SyncLoop.this::reopenStreams,
            SyncLoop.this::runTasks,
            requests::step,
            fullSyncs::step,
            merges::step,
            handovers::step,
            SyncLoop.this::goOnWithInventory
        };

        @Override
        public long step() {
            if (closed) {
                return END;
            }
            boolean progress = false;
            for (BooleanSupplier each : parts) {
                progress |= part(each);
            }
            if (progress || !tasks.isEmpty()) {
                return 0;
            }
            return isIdle() ? IDLE_PARK_NS : POLL_NS;
        }

        /**
         * Does one part of the work. If it fails, the other parts continue, and this part is tried again in the next
         * step.
         */
        private boolean part(BooleanSupplier work) {
            try {
                return work.getAsBoolean();
            } catch (RuntimeException | Error e) {
                Guard.tell(log, "Moving slots fails", e);
                return false;
            }
        }
    }

    private boolean isIdle() {
        return slotsMoving() == 0 && merges.isEmpty() && requests.isEmpty();
    }

    private boolean reopenStreams() {
        long nowNs = settings.runtime().nanoTime();
        if (nowNs - reopenedAtNs > REOPEN_NS) {
            reopenedAtNs = nowNs;
            streams.openMissing();
        }
        return false;
    }

    private boolean runTasks() {
        boolean some = false;
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
            some = true;
        }
        return some;
    }

    private boolean goOnWithInventory() {
        DigestScan first = inventories.poll();
        if (first == null) {
            return false;
        }
        if (!first.step()) {
            inventories.addFirst(first);
        }
        return true;
    }

    /** The number of slots that are being synced, about to be handed over, or parked. */
    int slotsMoving() {
        return fullSyncs.size() + handovers.size();
    }

    @Override
    public void close() {
        closed = true;
        submit(() -> {});
    }
}
