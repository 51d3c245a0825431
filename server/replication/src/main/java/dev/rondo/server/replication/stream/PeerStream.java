package dev.rondo.server.replication.stream;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Agent;
import dev.rondo.runtime.Worker;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The ordered byte stream of records from this node to one other node. Any thread may append records, and never waits.
 * One sender loop packs them into messages, and limits the number of bytes that are not acknowledged yet.
 *
 * <p>If the peer does not keep up and more bytes wait than the limit allows, the stream breaks. It drops everything
 * unsent and notifies its owner, which must synchronize the peer's slots again over a new stream. The largest waiting
 * record does not count. Otherwise, a key above the limit would break every stream.
 */
public final class PeerStream implements AutoCloseable {
    /** Sends messages to the peer. Called on the sender thread. May block for a limited time. */
    @FunctionalInterface
    interface Transport {
        /** Returns false if the peer is unreachable. The array is reused after the call. */
        boolean send(byte[] message, int length);
    }

    /** Called once, on the sender thread, when the stream breaks. */
    @FunctionalInterface
    interface BreakListener {
        void broken(PeerStream stream, String reason);
    }

    /** STREAM messages start with their kind, the stream's id and the offset of their first byte in the stream. */
    public static final int HEADER_BYTES = 1 + Long.BYTES + Long.BYTES;

    private static final Logger log = LoggerFactory.getLogger(PeerStream.class);
    /** The longest sleep of a sender whose peer has acknowledged everything. */
    private static final long IDLE_PARK_NS = 1_000_000_000;
    /** While the peer owes an acknowledgement, an idle sender checks this often whether it must ask again. */
    private static final long UNANSWERED_PARK_NS = 100_000_000;
    /** The peer is asked for its position after this time without a message or an acknowledgement. */
    private static final long PROBE_NS = 1_000_000_000;

    /** Maximum number of arrays that are kept for later messages. Full syncs fill about this many in one go. */
    private static final int MAX_SPARE = 8;

    /** A peer that is in sync has applied all older records. A Raft group has the same bound. */
    private static final long MAX_LAG_SECONDS = 5;

    private final long id;
    private final long limitBytes;
    private final Transport transport;
    private final BreakListener breakListener;
    private final StreamSettings settings;
    private final NodeId peer;
    private final AtomicLong heldBytes = new AtomicLong();
    private @Nullable Worker sender; // set before other threads know the stream

    // Guarded by this.
    private final ArrayDeque<byte[]> full = new ArrayDeque<>();
    private final ArrayDeque<byte[]> spare = new ArrayDeque<>();
    private byte[] tail;
    private int tailSize = HEADER_BYTES;
    private long appended;
    private long largest; // size of the largest waiting record, which does not count
    private long largestEnd;
    private boolean overflowed;

    private volatile long acknowledged;
    private volatile Map<Integer, Long> dropped = Map.of();
    private volatile long acknowledgedAtNs;

    /** Whether the peer lacks records. If so, it has those from before {@link #behindSinceNs}. Written under this. */
    private volatile boolean isBehind;

    private volatile long behindSinceNs;
    /** The end of the stream at one moment. It replaces a time for each record. Guarded by this. */
    private long mark;

    private long markedAtNs;
    /**
     * The offsets that {@link #hasReachedAwaited} reports once they are acknowledged: the next one and the last one.
     */
    private volatile long nextAwaited = Long.MAX_VALUE; // written under this

    private volatile long lastAwaited; // written under this
    private long lastWanted; // guarded by this
    private long lastFlushed; // guarded by this
    private volatile boolean senderIdle;
    private volatile boolean isLingering;
    private volatile boolean urgent;
    private volatile boolean refused;
    private volatile boolean closed;
    private long sent; // sender thread only
    private long sentAtNs; // sender thread only
    private final AcknowledgementPolicy answers; // sender thread only

    /**
     * Creates a stream that only collects records until {@link #start}.
     *
     * @param peer the node that the transport sends to
     * @param id distinguishes this stream from earlier ones between the same two nodes
     * @param limitBytes maximum number of bytes that may wait, without the largest record
     */
    PeerStream(
            StreamSettings settings,
            NodeId peer,
            long id,
            long limitBytes,
            Transport transport,
            BreakListener breakListener) {
        this.settings = settings;
        this.acknowledgedAtNs = settings.runtime().nanoTime();
        this.peer = peer;
        this.answers = new AcknowledgementPolicy(
                settings.messageBytes() - HEADER_BYTES,
                Math.min(limitBytes, settings.unacknowledgedBytes()),
                acknowledgedAtNs);
        this.tail = new byte[settings.messageBytes()];
        this.id = id;
        this.limitBytes = limitBytes;
        this.transport = transport;
        this.breakListener = breakListener;
    }

    /** Starts the sender. */
    void start() {
        sender = settings.runtime().start("stream-to-" + peer.hex().substring(0, 8), this::step);
    }

    private void wake() {
        Worker started = sender;
        if (started != null) {
            started.wake();
        }
    }

    public long id() {
        return id;
    }

    public NodeId peer() {
        return peer;
    }

    /** The maximum number of bytes that may wait for the peer. */
    public long limitBytes() {
        return limitBytes;
    }

    /** The bytes of records that others keep, to append them later. */
    public long heldBytes() {
        return heldBytes.get();
    }

    /** Changes {@link #heldBytes}. */
    public void countHeld(long moreBytes) {
        heldBytes.addAndGet(moreBytes);
    }

    /** Appends a record and returns the stream's offset after it. If there is not enough memory, the stream breaks. */
    public long append(RecordWriter record) {
        return append(record.array(), record.size());
    }

    /** As {@link #append(RecordWriter)}, for the record in {@code bytes[0..length)}. */
    public long append(byte[] bytes, int length) {
        long end;
        try {
            end = enqueue(bytes, length);
        } catch (OutOfMemoryError e) { // a part of the record may be in the stream
            refused = true;
            end = end();
        }
        if (senderIdle) {
            wake();
        }
        return end;
    }

    private synchronized long enqueue(byte[] bytes, int length) {
        appended += length;
        if (!isBehind) {
            measureLag();
        }
        if (closed || overflowed) {
            return appended;
        }
        if (length > largest || acknowledged >= largestEnd) {
            largest = length;
            largestEnd = appended;
        }
        if (appended - acknowledged - largest > limitBytes) {
            overflow();
            return appended;
        }
        int from = 0;
        while (from < length) {
            if (tailSize == tail.length) {
                full.add(takeTail());
            }
            int part = Math.min(length - from, tail.length - tailSize);
            System.arraycopy(bytes, from, tail, tailSize, part);
            tailSize += part;
            from += part;
        }
        return appended;
    }

    /** The memory of the records that wait here or are {@linkplain #heldBytes held}, without the largest one. */
    synchronized long waitingBytes() {
        long queuedBytes = (long) full.size() * settings.messageBytes() - (acknowledged < largestEnd ? largest : 0);
        return closed || overflowed ? 0 : Math.max(0, queuedBytes) + heldBytes();
    }

    /** Drops the waiting records. The sender then breaks the stream. */
    synchronized void overflow() {
        overflowed = true;
        full.clear();
        wake();
    }

    /** Replaces the tail with an empty array. One that was used before is still in the processor's cache. */
    private byte[] takeTail() {
        byte[] taken = tail;
        tail = spare.isEmpty() ? new byte[settings.messageBytes()] : spare.removeLast();
        tailSize = HEADER_BYTES;
        return taken;
    }

    private synchronized void giveBack(byte[] message) {
        if (spare.size() < MAX_SPARE) {
            spare.add(message);
        }
    }

    /** Sends everything appended so far without collecting more, because a caller waits for its acknowledgement. */
    public void flush() {
        synchronized (this) {
            lastFlushed = appended;
        }
        urgent = true;
        wake();
    }

    /** Wakes a lingering sender if a full message waits. For callers that append much, such as full syncs. */
    public void wakeIfMessageIsFull() {
        if (isLingering && hasFullMessage()) {
            wake();
        }
    }

    private synchronized boolean hasFullMessage() {
        return !full.isEmpty();
    }

    /** Asks for the acknowledgement of everything appended so far, as soon as it has been sent in the usual way. */
    public void wantAnswer() {
        wantAnswer(end());
    }

    /** As {@link #wantAnswer()}, but only up to the last offset that is {@linkplain #await awaited}. */
    public void wantAnswerForAwaited() {
        wantAnswer(lastAwaited);
    }

    private void wantAnswer(long offset) {
        boolean isNew;
        synchronized (this) {
            isNew = offset > lastWanted;
            lastWanted = Math.max(lastWanted, offset);
        }
        if (isNew && senderIdle) {
            wake();
        }
    }

    /** Makes {@link #hasReachedAwaited} report when the offset is acknowledged. This asks for no acknowledgement. */
    public synchronized void await(long offset) {
        lastAwaited = Math.max(lastAwaited, offset);
        nextAwaited = Math.min(nextAwaited, offset);
    }

    /** Whether an awaited offset was acknowledged since the last call. */
    public boolean hasReachedAwaited() {
        if (acknowledged < nextAwaited) {
            return false;
        }
        synchronized (this) {
            boolean reached = acknowledged >= nextAwaited;
            nextAwaited = lastAwaited > acknowledged ? lastAwaited : Long.MAX_VALUE;
            return reached;
        }
    }

    /** The offset after the last record. */
    public synchronized long end() {
        return appended;
    }

    /** The offset up to which the peer has applied the stream. */
    public long acknowledged() {
        return acknowledged;
    }

    /** Bytes that the peer has not applied yet. */
    public long backlog() {
        return end() - acknowledged;
    }

    /**
     * How many bytes of full syncs, digests or merges fit into a backlog of this size; negative if it is longer
     * already. They leave half of the stream's limit to effects.
     */
    public long roomBelow(long maxBacklogBytes) {
        return Math.min(maxBacklogBytes, limitBytes / 2) - backlog();
    }

    /** The peer has applied all records that are older than this. It is at most twice the true delay. */
    public long lagSeconds() {
        return isBehind ? (settings.runtime().nanoTime() - behindSinceNs) / 1_000_000_000L : 0;
    }

    /** Whether the peer is too far behind to count as in sync. */
    public boolean isLagging() {
        return lagSeconds() >= MAX_LAG_SECONDS;
    }

    /** Called for each acknowledgement, and for the first record that the peer lacks. Others read no clock. */
    private synchronized void measureLag() {
        if (acknowledged >= appended) {
            isBehind = false;
        } else if (acknowledged >= mark) {
            long nowNs = settings.runtime().nanoTime();
            behindSinceNs = isBehind ? markedAtNs : nowNs;
            isBehind = true;
            mark = appended;
            markedAtNs = nowNs;
        }
    }

    public boolean isClosed() {
        return closed;
    }

    /** Handles an acknowledgement. Acknowledgements may arrive in any order, and on several threads at once. */
    public void acknowledge(long offset) {
        boolean mayBeHeldUp;
        synchronized (this) {
            if (offset <= acknowledged) {
                return;
            }
            // A shorter backlog can also make the next acknowledgement due.
            mayBeHeldUp = appended - acknowledged >= settings.unacknowledgedBytes()
                    || appended - offset >= settings.messageBytes();
            acknowledged = offset;
            measureLag();
            acknowledgedAtNs = settings.runtime().nanoTime();
        }
        if (mayBeHeldUp && senderIdle) {
            wake();
        }
    }

    /** Keeps the slots that an acknowledgement names, unless it is outdated. */
    public void noteDropped(long offset, Map<Integer, Long> slots) {
        if (offset >= acknowledged) {
            dropped = slots;
        }
    }

    /** Whether the last acknowledgement has said that the peer's disk lacks a value of the slot. */
    public boolean isUnsaved(int slot) {
        return dropped.getOrDefault(slot, -1L) == StreamReader.UNSAVED;
    }

    /** Breaks the stream, because the peer can't follow it. */
    public void refuse() {
        refused = true;
        wake();
    }

    /** A step of the sender. */
    private long step() {
        senderIdle = false;
        isLingering = false;
        if (closed) {
            return Agent.END;
        }
        try {
            if (!sendNext()) {
                return idleNs();
            }
        } catch (RuntimeException | Error e) { // a part of a message may be lost
            log.error("The stream to {} fails", peer.hex(), e);
            failWithoutThread("internal error: " + e);
        }
        return isLingering ? settings.lingerNs() : 0;
    }

    /** Sends one message if there is something to send and the peer has acknowledged enough. */
    private boolean sendNext() {
        if (refused) {
            failWithoutThread("it could not be followed");
            return true;
        }
        if (sent - acknowledged >= settings.unacknowledgedBytes()) {
            return probe(sent);
        }
        byte[] message = null;
        int size = 0;
        boolean isTooSlow;
        long needed;
        urgent = false; // reset before the queue is read, so that no later flush() is lost
        synchronized (this) {
            // A client needs its answer at once. A full sync needs it only after the last message in the queue.
            needed = full.isEmpty() ? Math.max(lastWanted, lastFlushed) : lastFlushed;
            isTooSlow = overflowed;
            if (!overflowed && !full.isEmpty()) {
                message = full.poll();
                size = message.length;
            } else if (!overflowed && tailSize > HEADER_BYTES) {
                size = tailSize;
                message = takeTail();
            }
        }
        if (isTooSlow) {
            failWithoutThread("it did not keep up: " + backlog() + " bytes waited");
            return true;
        } else if (message == null) {
            return probe(needed);
        }
        send(
                message,
                size,
                answers.asks(
                        sent + size - HEADER_BYTES,
                        needed,
                        backlog(),
                        settings.runtime().nanoTime()));
        giveBack(message);
        isLingering = size < settings.messageBytes() && !urgent && settings.lingerNs() > 0;
        return true;
    }

    /** Must not hold the lock, which event loops need, and which others take while they replace the stream. */
    private void send(byte[] message, int size, boolean wantsAnswer) {
        assert !Thread.holdsLock(this);
        ReplicationMessages.streamHeader(message, id, sent, wantsAnswer);
        sent += size - HEADER_BYTES;
        sentAtNs = settings.runtime().nanoTime();
        if (!transport.send(message, size)) {
            failWithoutThread("it is not reachable");
        }
    }

    /**
     * Sends an empty message if it is time to ask for an acknowledgement, or if that is overdue. The peer then
     * acknowledges. Or it refuses the stream, because it lacks a message, or because it refused the stream before and
     * that answer was lost.
     */
    private boolean probe(long needed) {
        long nowNs = settings.runtime().nanoTime();
        boolean isOverdue =
                sent != acknowledged && nowNs - sentAtNs >= PROBE_NS && nowNs - acknowledgedAtNs >= PROBE_NS;
        if (!answers.asks(sent, needed, backlog(), nowNs) && !isOverdue) {
            return false;
        }
        send(new byte[HEADER_BYTES], HEADER_BYTES, true);
        return true;
    }

    private long idleNs() {
        senderIdle = true; // first, so that whoever brings work after the next line wakes the sender
        if (hasWork()) {
            return 0;
        }
        long longestNs = sent == acknowledged ? IDLE_PARK_NS : UNANSWERED_PARK_NS;
        return Math.min(longestNs, answers.dueInNs(sent, settings.runtime().nanoTime()));
    }

    private synchronized boolean hasWork() {
        return closed
                || refused
                || !answers.hasAskedFor(Math.min(sent, lastWanted))
                || sent - acknowledged < settings.unacknowledgedBytes()
                        && (overflowed || !full.isEmpty() || tailSize > HEADER_BYTES);
    }

    private void failWithoutThread(String reason) {
        if (!closed) {
            close();
            breakListener.broken(this, reason);
        }
    }

    /** Drops everything unsent and ends the sender. */
    @Override
    public void close() {
        closed = true;
        synchronized (this) {
            full.clear();
            tailSize = HEADER_BYTES;
        }
        wake();
    }
}
