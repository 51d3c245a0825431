package dev.rondo.server.replication.fullsync;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.StoredKey;
import dev.rondo.server.keyspace.Tombstones;
import dev.rondo.server.replication.digest.ChunkedScan;
import dev.rondo.server.replication.digest.DigestComparison;
import dev.rondo.server.replication.digest.SlotDigest;
import dev.rondo.server.replication.large.LargeValues;
import dev.rondo.server.replication.large.PieceSender;
import dev.rondo.server.replication.primary.InSyncReplicas;
import dev.rondo.server.replication.protocol.KeyState;
import dev.rondo.server.replication.protocol.SyncRequest;
import dev.rondo.server.replication.state.RecentChanges;
import dev.rondo.server.replication.state.ReplicationSettings;
import dev.rondo.server.replication.state.SlotState;
import dev.rondo.server.replication.state.SlotStates;
import dev.rondo.server.replication.stream.PeerStream;
import dev.rondo.server.replication.stream.RecordKind;
import dev.rondo.server.replication.stream.RecordWriter;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends full syncs of slots to the peers that requested them, chunk by chunk, in the order that each peer's {@link
 * FullSyncQueue} gives. Confined to the sync thread, except where noted.
 */
public final class FullSyncSender {
    private static final Logger log = LoggerFactory.getLogger(FullSyncSender.class);
    /** Full syncs to a peer ignore the rate while the changes that wait for pieces take this share of its limit. */
    private static final int URGENT_SHARE = 16;
    /** The same in bytes, for a higher limit or none. */
    private static final long HURRY_BYTES = 16 << 20;

    /** So many small parts cost as much as a chunk, because even an empty slot takes time. */
    private static final int SMALL_PARTS_OF_A_CHUNK = 32;

    private final ReplicationSettings settings;
    private final InSyncReplicas inSyncReplicas;
    private final SlotStates states;
    private final BiConsumer<Slot, PeerStream> followed;
    private final Predicate<PeerStream> mustCatchUp;
    private final PieceSender pieces;
    private final RecordWriter record = new RecordWriter();
    private final Map<PeerStream, FullSyncQueue> byPeer = new LinkedHashMap<>();
    /** The slots with writes that wait for a full sync. Any thread may add to this set. */
    private final Set<Slot> awaited = ConcurrentHashMap.newKeySet();

    private volatile int size;

    public final FullSyncThrottle throttle;
    public final LongAdder slotsSynced = new LongAdder();
    public final LongAdder bytesSynced = new LongAdder();
    public final SyncStats stats = new SyncStats();

    /**
     * Starts without requests.
     *
     * @param followed called, under the slot's lock, when a peer has a complete replica and receives every effect from
     *     then on
     * @param mustCatchUp whether a peer must apply what it was sent before it gets more
     */
    public FullSyncSender(
            ReplicationSettings settings,
            InSyncReplicas inSyncReplicas,
            SlotStates states,
            BiConsumer<Slot, PeerStream> followed,
            Predicate<PeerStream> mustCatchUp) {
        this.mustCatchUp = mustCatchUp;
        this.settings = settings;
        this.inSyncReplicas = inSyncReplicas;
        this.states = states;
        this.followed = followed;
        this.pieces =
                new PieceSender(settings.chunkBytes(), settings.largeValueBytes(), bytesSynced, stats.largeValues);
        this.throttle = new FullSyncThrottle(settings.runtime().nanoTime());
    }

    /** Whether a slow full sync of a large value could fail, because too many changes would wait for it. */
    private static boolean isUrgent(PeerStream stream) {
        return stream.heldBytes() > Math.min(HURRY_BYTES, stream.limitBytes() / URGENT_SHARE);
    }

    /**
     * Queues a request. It replaces an older request from the same peer for the same slot.
     *
     * @param isPeerOwner whether this node's newest table names the peer as an owner of the slot
     */
    public void add(Slot slot, PeerStream stream, SyncRequest request, BooleanSupplier isPeerOwner) {
        FullSyncQueue queue = byPeer.computeIfAbsent(stream, s -> new FullSyncQueue());
        FullSync old = queue.remove(slot);
        if (old != null) {
            old.drop();
        }
        FullSync sync = new FullSync(
                slot, stream, request, isPeerOwner, settings.runtime().nanoTime());
        queue.add(sync, awaited.contains(slot));
        count();
    }

    /**
     * Notes that writes to the slot wait for a full sync. Any thread.
     *
     * @return whether this is new; if so, {@link #prioritize} must be called
     */
    public boolean isNewlyAwaited(Slot slot) {
        return awaited.add(slot);
    }

    /** Moves a slot with waiting writes ahead of the slots without, if a peer has requested it. */
    public void prioritize(Slot slot) {
        if (awaited.contains(slot)) {
            byPeer.values().forEach(queue -> queue.prioritize(slot));
        }
    }

    private void count() {
        int sum = 0;
        for (FullSyncQueue queue : byPeer.values()) {
            sum += queue.size();
        }
        size = sum;
    }

    /** The number of full syncs that are queued or under way. */
    public int size() {
        return size;
    }

    /** Sends up to about one chunk to each peer that has room. Returns whether there was work. */
    public boolean step() {
        if (byPeer.isEmpty()) {
            return false;
        }
        boolean isOpen = throttle.isOpen(settings.runtime().nanoTime()); // once, so that each peer gets a turn
        boolean progress = false;
        Iterator<Map.Entry<PeerStream, FullSyncQueue>> each = byPeer.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<PeerStream, FullSyncQueue> peer = each.next();
            PeerStream stream = peer.getKey();
            if (stream.isClosed() || peer.getValue().size() == 0) {
                peer.getValue().dropAll();
                each.remove();
            } else if ((isOpen || isUrgent(stream)) && !mustCatchUp.test(stream)) {
                progress |= sendParts(stream, peer.getValue(), isOpen);
            }
        }
        count();
        return progress;
    }

    /**
     * Sends one part if the peer has room, and more while the throttle allows it. Returns whether it has sent any.
     *
     * @param isCharged false for a part that {@linkplain #isUrgent can't wait} for the throttle
     */
    private boolean sendParts(PeerStream stream, FullSyncQueue queue, boolean isCharged) {
        long roomBytes = Math.min(settings.chunkBytes(), stream.roomBelow(settings.backlogBytes()));
        long nowNs = settings.runtime().nanoTime();
        long used = 0;
        while (used < roomBytes && (used == 0 || throttle.isOpen(nowNs))) {
            FullSync sync = queue.pollDue(nowNs);
            if (sync == null) {
                stream.wantAnswerForAwaited();
                break;
            }
            long beginNs = nowNs;
            long bytesBefore = bytesSynced.sum();
            used += sendPart(sync, queue);
            long bytes = bytesSynced.sum() - bytesBefore;
            nowNs = settings.runtime().nanoTime();
            stats.sentBytes.add(bytes);
            if (isCharged) {
                throttle.sent(bytes, beginNs, nowNs);
            }
        }
        stream.wakeIfMessageIsFull();
        return used > 0;
    }

    /** Sends the next part of a full sync, and returns its cost in bytes. A comparison costs as much as a chunk. */
    private long sendPart(FullSync sync, FullSyncQueue queue) {
        long begin = sync.stream.end();
        boolean isAwaited = awaited.contains(sync.slot);
        if (isOver(sync)) {
            sync.drop();
            if (isAwaited || queue.size() == 0) { // other full syncs can wait for the next regular acknowledgement
                sync.stream.wantAnswerForAwaited();
            }
        } else {
            queue.addAgain(sync, isAwaited);
        }
        long minCost =
                sync.comparison == null ? 1 + settings.chunkBytes() / SMALL_PARTS_OF_A_CHUNK : settings.chunkBytes();
        return Math.max(sync.stream.end() - begin, minCost);
    }

    /** Sends the next part of a slot. Returns whether the full sync has ended, successfully or not. */
    private boolean isOver(FullSync sync) {
        sync.slot.lock();
        try {
            if (sync.slot.isOccupied()) {
                return false; // a script is halfway through its changes, and their effects are still to come
            }
            boolean mayGoOn = sync.subscription == null ? sync.isPlanned() : sync.slot.isPrimary();
            boolean over = !mayGoOn || send(sync);
            if (over) {
                awaited.remove(sync.slot); // writes that still wait are reported again
            }
            if (over && sync.isComplete) {
                stats.synced(sync);
            }
            return over;
        } catch (RuntimeException | Error e) { // a value that does not fit in the heap must not stop the other slots
            log.error(
                    "Slot {} can't be synced to {}",
                    sync.slot.index(),
                    sync.stream.peer().hex(),
                    e);
            stats.failedSlots.increment();
            inSyncReplicas.end(sync.slot.index(), peer -> peer.equals(sync.stream.peer()));
            return true;
        } finally {
            sync.slot.unlock();
        }
    }

    private boolean send(FullSync sync) {
        Slot slot = sync.slot;
        if (sync.subscription == null && !hasBegun(sync)) {
            return false;
        }
        if (sync.subscription == null || inSyncReplicas.find(slot.index(), sync.stream) != sync.subscription) {
            return true; // nothing to send, or the subscription or the stream has ended meanwhile
        }
        if (sync.tombstone < sync.lastTombstone) {
            sync.tombstone =
                    sendDeletions(slot, sync.stream, sync.tombstone, sync.lastTombstone, FullSyncSender::beginEntries);
            return false;
        }
        LargeValues large = Objects.requireNonNull(sync.subscription.large);
        if (!sync.isScanned) {
            sync.cursor = sendChunk(sync, large);
            sync.isScanned = sync.cursor == 0;
        }
        if (!sync.isScanned || large.sendNext()) {
            return false;
        }
        long end = append(sync.stream, record.begin(RecordKind.SYNC_END).number(slot.index()));
        slotsSynced.increment();
        sync.isComplete = true;
        inSyncReplicas.start(slot.index(), sync.stream, end);
        followed.accept(slot, sync.stream);
        return true;
    }

    /**
     * Begins the full sync once the differences are known. Returns false until then. The comparison ends and the
     * subscription begins under one hold of the lock. So the entries that are not sent are equal on both sides at that
     * moment. If all entries are equal, there is nothing to send, and {@link FullSync#subscription} stays null.
     */
    private boolean hasBegun(FullSync sync) {
        Slot slot = sync.slot;
        SyncRequest request = sync.request;
        boolean numbersEqual = request.sequence() == slot.position().sequence()
                && request.version() == slot.position().lastVersion();
        boolean areBothEmpty = request.form() == SyncRequest.Form.EMPTY && slot.size() == 0;
        boolean equal = numbersEqual && areBothEmpty && !slot.deletions().hasAny(); // else send the deletions
        SlotState state = states.of(slot);
        if (request.term() != null) {
            equal = request.term().equals(state.timeline().term())
                    && request.sequence() == slot.position().sequence();
            if (!equal) {
                sendChangesOrRefuse(sync, state);
                return true;
            }
        }
        SlotDigest digest = request.digest();
        if (digest != null && (sync.comparison != null || slot.size() > 0)) {
            DigestComparison comparison = sync.comparison;
            if (comparison == null) {
                comparison = new DigestComparison(slot, digest);
                sync.comparison = comparison;
            }
            if (!comparison.step(settings.chunkBytes())) {
                return false;
            }
            BitSet differing = comparison.differences();
            sync.buckets = differing;
            equal = differing.isEmpty() && !slot.deletions().hasAny();
            comparison.close();
        }
        if (equal) {
            record.begin(RecordKind.CONTINUE).number(slot.index()).number(request.number());
        } else if (sync.buckets == null) {
            record.begin(RecordKind.SYNC_BEGIN).number(slot.index());
        } else {
            record.begin(RecordKind.SYNC_DIFFERENCES).number(slot.index()).number(request.number());
        }
        writePosition(state);
        if (!equal && sync.buckets != null) {
            record.bytes(sync.buckets.toByteArray()).number(slot.bytes());
        } else if (!equal) {
            record.number(slot.size()).number(slot.bytes());
        }
        long begin = append(sync.stream, record);
        if (equal) {
            inSyncReplicas.start(slot.index(), sync.stream, begin);
            sync.isComplete = true;
            followed.accept(slot, sync.stream);
        } else {
            sync.subscription = inSyncReplicas.startFullSync(
                    slot.index(), sync.stream, begin, new LargeValues(slot, sync.stream, pieces));
            sync.lastTombstone = deletions(slot); // later ones are sent as effects
        }
        return true;
    }

    /**
     * Answers a replica that is at another position. If this is the position at which this node became the
     * primary, the replica gets the keys that have changed since then, if they fit in one chunk. Otherwise it must ask
     * again with a digest.
     */
    private void sendChangesOrRefuse(FullSync sync, SlotState state) {
        Slot slot = sync.slot;
        SyncRequest request = sync.request;
        RecentChanges changes = state.changes();
        if (changes != null
                && changes.beganAt(Objects.requireNonNull(request.term()), request.sequence())
                && changes.keys().stream().noneMatch(key -> isLarge(slot.find(key.bytes())))) {
            record.begin(RecordKind.SYNC_CHANGES).number(slot.index()).number(request.number());
            writePosition(state);
            for (Key key : changes.keys()) {
                KeyState.writeAsIn(slot, key.bytes(), record);
                if (record.size() > settings.chunkBytes()) {
                    break;
                }
            }
            if (record.size() <= settings.chunkBytes()) {
                long begin = append(sync.stream, record);
                bytesSynced.add(record.size());
                inSyncReplicas.start(slot.index(), sync.stream, begin);
                sync.isComplete = true;
                followed.accept(slot, sync.stream);
                return;
            }
        }
        append(
                sync.stream,
                record.begin(RecordKind.SYNC_COMPARE).number(slot.index()).number(request.number()));
    }

    private void writePosition(SlotState state) {
        record.number(Objects.requireNonNull(state.timeline().term()).epoch());
        state.timeline().timelines().write(record);
        record.number(state.slot().position().sequence())
                .number(state.slot().position().lastVersion());
    }

    private boolean isLarge(@Nullable Entry entry) {
        return entry != null && pieces.isLarge(entry);
    }

    /** Sends the next entries that the peer lacks, but no large ones. Returns the next cursor, 0 at the end. */
    private long sendChunk(FullSync sync, LargeValues large) {
        BitSet buckets = sync.buckets;
        if (buckets == null) {
            return sendChunk(sync.slot, sync.stream, sync.cursor, FullSyncSender::beginEntries, large::postponeFound);
        }
        return buckets.isEmpty() ? 0 : sendDifferences(sync, buckets, large);
    }

    /** Sends the next entries of the buckets that differ. Returns the next cursor, 0 at the end. */
    private long sendDifferences(FullSync sync, BitSet buckets, LargeValues large) {
        DigestComparison comparison = Objects.requireNonNull(sync.comparison);
        beginEntries(record, sync.slot);
        int empty = record.size();
        ChunkedScan chunk = new ChunkedScan(settings.chunkBytes());
        long cursor = chunk.scan(sync.slot, sync.cursor, entry -> {
            int before = record.size();
            if (buckets.get(comparison.bucketOf(entry.key())) && !large.postponeFound(entry)) {
                KeyState.write(record, entry);
            }
            return record.size() - before;
        });
        if (record.size() > empty) {
            append(sync.stream, record);
            bytesSynced.add(record.size());
        }
        return cursor;
    }

    private static void beginEntries(RecordWriter record, Slot slot) {
        record.begin(RecordKind.SYNC_ENTRIES).number(slot.index());
    }

    /** Completes the record and returns the stream's offset after it. */
    private static long append(PeerStream stream, RecordWriter finished) {
        finished.end();
        return stream.append(finished);
    }

    /**
     * The position up to which {@link #sendDeletions} must run, starting at 0, to send all deletions that the (locked)
     * slot remembers.
     */
    public static long deletions(Slot slot) {
        Tombstones tombstones = slot.deletions().tombstones();
        return tombstones == null || !slot.deletions().hasAny() ? 0 : Math.max(1, tombstones.end());
    }

    /**
     * Sends tombstones, from a position on. Returns the position to continue with. The slot must be locked.
     */
    public long sendDeletions(Slot slot, PeerStream stream, long from, long to, BiConsumer<RecordWriter, Slot> begin) {
        begin.accept(record, slot);
        if (slot.deletions().flushedAt() != 0) {
            KeyState.writeFlush(record, slot.deletions().flushedAt());
        }
        if (from == 0) {
            slot.deletions()
                    .flushedDatabases()
                    .forEach(
                            (database, version) -> KeyState.writeAbsent(record, StoredKey.wildcard(database), version));
        }
        long next = Objects.requireNonNull(slot.deletions().tombstones()).visit(from, to, (key, version) -> {
            KeyState.writeAbsent(record, key, version);
            return record.size() < settings.chunkBytes();
        });
        append(stream, record);
        bytesSynced.add(record.size());
        return next;
    }

    /**
     * Sends entries, starting at the cursor. Returns the next cursor, 0 at the end. The slot must be locked.
     *
     * @param postpone returns true for an entry that is sent later
     */
    public long sendChunk(
            Slot slot, PeerStream stream, long from, BiConsumer<RecordWriter, Slot> begin, Predicate<Entry> postpone) {
        begin.accept(record, slot);
        long cursor = from;
        Consumer<Entry> write = entry -> {
            if (!postpone.test(entry)) {
                KeyState.write(record, entry);
            }
        };
        do {
            cursor = slot.scan(cursor, write);
        } while (cursor != 0 && record.size() < settings.chunkBytes());
        append(stream, record);
        bytesSynced.add(record.size());
        return cursor;
    }
}
