package dev.rondo.server.replication.replica;

import dev.rondo.membership.NodeId;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.state.PendingSyncRequest;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.replication.stream.Streams;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The requests from this node to the primaries of slots. For each slot, only the newest request counts.
 *
 * <ol>
 *   <li>If the slot has entries, the first request has the position in the slot's history at which they were complete.
 *   <li>If the primary can't continue from there, the next request has a digest of the entries. {@link #step} computes
 *       it on the sync thread, chunk by chunk.
 * </ol>
 *
 * <p>The size of unanswered digests to a primary is limited to {@link #UNANSWERED_BYTES}, so that a digest is still
 * fresh when the primary reads it. An answer that relies on this node's entries is accepted only if it belongs to the
 * newest request and the entries have not changed. The slot's lock guards everything that concerns a slot.
 */
public final class SyncRequester {
    private static final Logger log = LoggerFactory.getLogger(SyncRequester.class);
    /** Maximum size of the digests that a primary has not answered. */
    static final long UNANSWERED_BYTES = 1 << 20;

    /** If a primary has sent no part of any full sync for this time, the request counts as lost and may be repeated. */
    private static final long QUIET_NS = 3_000_000_000L;
    /** A primary that has sent a part of any full sync within this time is still working through its requests. */
    private static final long BUSY_NS = 500_000_000;
    /** Even a busy primary may have dropped a request. So it is repeated after this time. */
    private static final long MAX_TURN_NS = 10_000_000_000L;
    /** Additional time for each bucket, because the primary must compute its own digest. */
    private static final long BUCKET_NS = 1_000_000;
    /** If the entries change during this many attempts to compute a digest, they are sent as a whole. */
    private static final int MAX_ATTEMPTS = 3;

    private static final int RECORD_BYTES = 16 * 1024;
    private static final int REQUEST_BYTES = 40; // without its digest

    /** The requests with digests to one primary. */
    private static final class Queued {
        final Queue<PendingSyncRequest> waiting = new ArrayDeque<>();
        final List<PendingSyncRequest> sent = new ArrayList<>();
        long sentBytes;

        void forgetAnswered() {
            sent.removeIf(request -> request.isOver);
            sentBytes = sent.stream().mapToLong(request -> request.bytes).sum();
        }
    }

    private final ReplicationSettings settings;
    private final Streams streams;
    private final SlotStates states;
    private final AtomicLong lastNumber;
    private final Map<NodeId, Long> heardAtNs = new ConcurrentHashMap<>();
    private final Map<NodeId, Queued> queues = new TreeMap<>(); // sync thread only
    private final RecordWriter record = new RecordWriter(); // sync thread only

    /**
     * Starts without requests.
     *
     * @param firstNumber larger than any request number of this node's earlier incarnations
     */
    public SyncRequester(ReplicationSettings settings, SlotStates states, Streams streams, long firstNumber) {
        this.states = states;
        this.lastNumber = new AtomicLong(firstNumber);
        this.settings = settings;
        this.streams = streams;
    }

    // ---- under the slot's lock, any thread ----

    /** Whether the primary may still answer an earlier request for the slot, so that no new one is needed. */
    public boolean isPending(SlotState state, NodeId primary) {
        PendingSyncRequest request = state.sync().request;
        if (request == null || request.isOver || !request.primary.equals(primary)) {
            return false;
        }
        long lastNs = Math.max(request.sentAtNs, heardAtNs.getOrDefault(primary, request.sentAtNs));
        long nowNs = settings.runtime().nanoTime();
        long quietNs = nowNs - lastNs;
        if (!request.hasReplica) { // a repetition is cheap, unless thousands of requests wait for their turn
            boolean hasHeardSince = lastNs != request.sentAtNs;
            return hasHeardSince && quietNs < BUSY_NS && nowNs - request.sentAtNs < MAX_TURN_NS;
        }
        return !request.isSent || quietNs < request.timeoutNs;
    }

    /**
     * Notes a new request to the primary for the slot, which is a replica here. Returns the request to send at once.
     * Returns null if a digest is needed; then the slot must be passed to {@link #add}.
     */
    @Nullable SyncRequest ask(SlotState state, NodeId primary) {
        Slot slot = state.slot();
        state.sync().forgetRequest();
        PendingSyncRequest request = new PendingSyncRequest(slot, primary, lastNumber.incrementAndGet(), QUIET_NS);
        state.sync().request = request;
        request.sequence = slot.position().sequence();
        request.version = slot.position().lastVersion();
        request.term = state.timeline().term();
        request.sentAtNs = settings.runtime().nanoTime();
        SyncRequest.Form form = state.sync().nextForm;
        state.sync().nextForm = null;
        if (slot.size() == 0) {
            return request.as(SyncRequest.Form.EMPTY);
        } else if (form == SyncRequest.Form.WHOLE) {
            return request.as(form);
        }
        request.hasReplica = true;
        if (form == SyncRequest.Form.DIGEST || request.term == null) {
            return null;
        }
        request.isSent = true;
        return request.as(SyncRequest.Form.POSITION);
    }

    /**
     * Ends the request, because it was answered or no longer describes the replica. From now on, only a full sync can
     * answer it.
     */
    void end(SlotState state) {
        PendingSyncRequest request = state.sync().request;
        if (request != null) {
            request.isOver = true;
        }
    }

    /** Whether the node was asked last, so that it may begin a full sync. */
    boolean isAsked(SlotState state, NodeId node) {
        PendingSyncRequest request = state.sync().request;
        return request != null && request.primary.equals(node);
    }

    /** Whether the request may be lost because the stream to the node broke. */
    boolean isLost(SlotState state, NodeId node) {
        PendingSyncRequest request = state.sync().request;
        return request != null
                && !request.isOver
                && request.primary.equals(node)
                && (request.isSent || !request.hasReplica);
    }

    /** Whether this is the number of the newest request, and the request is still open. */
    boolean isNewest(SlotState state, long number) {
        PendingSyncRequest request = state.sync().request;
        return request != null && !request.isOver && request.number == number;
    }

    /** Whether the slot has the same contents as at the time of the request. */
    boolean isUnchanged(SlotState state) {
        Slot slot = state.slot();
        PendingSyncRequest request = state.sync().request;
        return request != null
                && request.sequence == slot.position().sequence()
                && request.version == slot.position().lastVersion();
    }

    /** The bucket of a key in the newest request's digest. */
    int bucketOf(SlotState state, byte[] key) {
        PendingSyncRequest request = Objects.requireNonNull(state.sync().request);
        return SlotDigest.bucketOf(request.number, key, request.buckets);
    }

    /** Notes that the primary has sent a part of a full sync. */
    void heard(NodeId primary) {
        heardAtNs.put(primary, settings.runtime().nanoTime());
    }

    // ---- on the sync thread ----

    /** Queues slots that need a digest. */
    public void add(NodeId primary, List<Slot> slots) {
        Queued queue = queues.computeIfAbsent(primary, p -> new Queued());
        for (Slot slot : slots) {
            slot.lock();
            try {
                PendingSyncRequest request = states.of(slot).sync().request;
                if (request != null && !request.isOver && request.primary.equals(primary)) {
                    queue.waiting.add(request);
                }
            } finally {
                slot.unlock();
            }
        }
    }

    /** Whether no slot waits for its digest. */
    public boolean isEmpty() {
        return queues.isEmpty() || queues.values().stream().allMatch(queue -> queue.waiting.isEmpty());
    }

    /** Processes one chunk for each primary that may get more digests. Returns false if there was none. */
    public boolean step() {
        boolean progress = false;
        Iterator<Map.Entry<NodeId, Queued>> each = queues.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<NodeId, Queued> next = each.next();
            Queued queue = next.getValue();
            PendingSyncRequest request = queue.waiting.peek();
            if (request == null) {
                queue.forgetAnswered();
                if (queue.sent.isEmpty()) {
                    each.remove();
                }
                continue;
            }
            PeerStream stream = streams.to(next.getKey());
            if (stream == null || mayGetMore(queue, stream)) {
                progress = true;
                if (isDone(request, queue, stream)) {
                    queue.waiting.remove();
                }
            }
        }
        return progress;
    }

    private boolean mayGetMore(Queued queue, PeerStream stream) {
        if (queue.sentBytes >= UNANSWERED_BYTES) {
            queue.forgetAnswered();
        }
        return queue.sentBytes < UNANSWERED_BYTES && stream.roomBelow(settings.backlogBytes()) > 0;
    }

    /**
     * Adds the next entries to the digest, and sends the request after the last ones. Returns whether the request is
     * finished here.
     */
    private boolean isDone(PendingSyncRequest request, Queued queue, @Nullable PeerStream stream) {
        Slot slot = request.slot;
        if (stream == null) {
            request.isOver = true; // the request will be repeated
            return true;
        }
        slot.lock();
        try {
            return request.isOver || isSent(request, queue, stream);
        } catch (RuntimeException e) {
            log.error("Slot {} has no digest", slot.index(), e);
            send(request, SyncRequest.Form.WHOLE, stream);
            return true;
        } finally {
            slot.unlock();
        }
    }

    private boolean isSent(PendingSyncRequest request, Queued queue, PeerStream stream) {
        Slot slot = request.slot;
        SlotDigest digest = request.digest;
        if (digest == null
                || request.sequence != slot.position().sequence()
                || request.version != slot.position().lastVersion()) {
            if (request.attempts++ == MAX_ATTEMPTS) {
                send(request, SyncRequest.Form.WHOLE, stream);
                return true;
            }
            digest = begin(request);
        }
        if (!digest.addNext(slot, settings.chunkBytes())) {
            return false;
        }
        request.bytes = REQUEST_BYTES + digest.buckets() * Long.BYTES;
        request.buckets = digest.buckets();
        request.timeoutNs = QUIET_NS + digest.buckets() * BUCKET_NS;
        send(request, SyncRequest.Form.DIGEST, stream);
        request.digest = null;
        queue.sent.add(request);
        queue.sentBytes += request.bytes;
        return true;
    }

    /** Starts the digest, or starts it again because another effect from the old primary has arrived. */
    private SlotDigest begin(PendingSyncRequest request) {
        Slot slot = request.slot;
        request.sequence = slot.position().sequence();
        request.version = slot.position().lastVersion();
        SlotDigest digest =
                new SlotDigest(request.number, SlotDigest.buckets(slot.size(), slot.bytes(), settings.bucketEntries()));
        request.digest = digest;
        return digest;
    }

    private void send(PendingSyncRequest request, SyncRequest.Form form, PeerStream stream) {
        record.begin(RecordKind.SYNC_REQUEST);
        request.as(form).write(record);
        record.end();
        stream.append(record);
        request.isSent = true;
        request.sentAtNs = settings.runtime().nanoTime();
    }

    /** Sends requests that need no digest. */
    public static void send(List<SyncRequest> requests, RecordWriter record, PeerStream stream) {
        record.begin(RecordKind.SYNC_REQUEST);
        for (SyncRequest request : requests) {
            if (record.size() >= RECORD_BYTES) {
                record.end();
                stream.append(record);
                record.begin(RecordKind.SYNC_REQUEST);
            }
            request.write(record);
        }
        record.end();
        stream.append(record);
    }
}
