package dev.rondo.server.gateway;

import dev.rondo.server.net.Hold;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replies to requests that were received together, in the order of the requests. Each has its place, and may come
 * at any time. They are sent when all are there. Confined to the connection's event loop.
 *
 * <p>Small replies share one buffer, and an array of numbers says where they are. An object for each of them would no
 * longer be in the processor's cache when its reply comes. A batch is used again after it has been sent.
 */
final class Batch implements Hold {
    private static final byte[] NOTHING = {};
    private static final String SECOND_REPLY = "A request has got a second reply";
    /** Memory of a place and its request, without the reply. */
    private static final int PLACE_BYTES = 128;
    /** Replies that don't fit into a buffer of this size get arrays of their own. */
    private static final int MOST_BUFFER_BYTES = 16 * 1024;

    private static final int FIRST_PLACES = 16;
    /** Instead of a length: the reply is still to come. */
    private static final int DUE = -1;
    /** Instead of a length: the reply is still to come, and the client does not get it. */
    private static final int DUE_UNWANTED = -2;

    /** The batches of one event loop that are not in use. */
    static final class Pool {
        private static final int MOST_BATCHES = 128;
        private static final int MOST_PLACES = 256;

        private final Deque<Batch> unused = new ArrayDeque<>();
        private final byte[] scratch = new byte[MOST_BUFFER_BYTES]; // for moveTo

        /** Returns an empty batch. */
        Batch take(Guest guest) {
            Batch batch = unused.isEmpty() ? new Batch(this) : unused.removeLast();
            batch.guest = guest;
            return batch;
        }

        private void giveBack(Batch batch) {
            if (unused.size() < MOST_BATCHES && batch.spans.length <= 2 * MOST_PLACES) {
                unused.add(batch);
            }
        }
    }

    /**
     * Replies that are not in the buffer.
     *
     * @param hold null unless they wait, for instance for replicas; then it has their bytes
     */
    private record Outside(byte[] bytes, @Nullable Hold hold) {
        /** The bytes are too many for a copy, or not known yet. */
        boolean standsAlone() {
            return hold != null || bytes.length >= ReplyWriter.LARGE_BYTES;
        }
    }

    private final Pool pool;
    private int[] spans = new int[2 * FIRST_PLACES]; // for each place, its start in the buffer and its length
    private @Nullable Outside @Nullable [] outside; // by place; null if all replies are in the buffer
    private byte[] buffer = NOTHING;
    private @Nullable Guest guest; // null in the pool
    private int generation; // grows with each reuse, so that a late reply can't fill another client's place
    private int places;
    private int usedBytes;
    private int due;
    private long sizeBytes; // an estimate, which can be far too high
    private long receivedBytes;
    private boolean hasHolds;

    private Batch(Pool pool) {
        this.pool = pool;
    }

    Guest guest() {
        return Objects.requireNonNull(guest);
    }

    // ---- places ----

    private int nextPlace(int length) {
        if (2 * places == spans.length) {
            spans = Arrays.copyOf(spans, 2 * spans.length);
        }
        span(places, 0, length);
        return places++;
    }

    private void span(int place, int start, int length) {
        spans[2 * place] = start;
        spans[2 * place + 1] = length;
    }

    private int start(int place) {
        return spans[2 * place];
    }

    private int length(int place) {
        return spans[2 * place + 1];
    }

    private @Nullable Outside outsideAt(int place) {
        return outside == null || place >= outside.length ? null : outside[place];
    }

    private void put(int place, Outside replies) {
        if (outside == null) {
            outside = new Outside[spans.length / 2];
        } else if (place >= outside.length) {
            outside = Arrays.copyOf(outside, spans.length / 2);
        }
        outside[place] = replies;
        span(place, 0, replies.bytes.length);
    }

    private void keep(int place, byte[] bytes) {
        put(place, new Outside(bytes, null));
    }

    private void copy(int place, byte[] bytes, int from, int to) {
        int length = to - from;
        if (length > MOST_BUFFER_BYTES - usedBytes) {
            keep(place, Arrays.copyOfRange(bytes, from, to));
            return;
        }
        if (usedBytes + length > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.min(MOST_BUFFER_BYTES, 2 * (usedBytes + length)));
        }
        System.arraycopy(bytes, from, buffer, usedBytes, length);
        span(place, usedBytes, length);
        usedBytes += length;
    }

    // ---- replies ----

    /**
     * Adds a place for a reply that will come, and returns its number. It must be filled once. If the reply is not
     * wanted, the client gets nothing.
     */
    int reserve(boolean isWanted) {
        due++;
        sizeBytes += (long) PLACE_BYTES + guest().expectedBytes();
        return nextPlace(isWanted ? DUE : DUE_UNWANTED);
    }

    /** Copies a reply into its place. For a {@link FastRequest}, which its link answers exactly once. */
    void fill(int place, byte[] bytes, int from, int to) {
        if (receive(place, to - from)) {
            copy(place, bytes, from, to);
        }
        arrived();
    }

    /** Returns a callback that fills a place. The batch keeps the array of the reply, and does not copy it. */
    Consumer<byte[]> filler(int place) {
        int own = generation;
        return reply -> {
            if (generation != own) {
                throw new IllegalStateException(SECOND_REPLY);
            }
            if (receive(place, reply.length)) {
                keep(place, reply);
            }
            arrived();
        };
    }

    /** Marks a place as filled, and counts its reply. Returns whether the bytes must be stored. */
    private boolean receive(int place, int replyBytes) {
        int state = length(place);
        if (state >= 0) {
            throw new IllegalStateException(SECOND_REPLY);
        }
        span(place, 0, 0);
        receivedBytes += replyBytes;
        return guest().holds(replyBytes) && state == DUE;
    }

    /** Adds replies that are there. */
    void add(ReplyWriter replies) {
        sizeBytes += replies.size();
        if (replies.hasReferences()) {
            replies.pieces().forEach(piece -> keep(nextPlace(0), piece));
        } else {
            copy(nextPlace(0), replies.array(), 0, replies.size());
        }
    }

    /** Adds replies that are there, but wait for something else. */
    void add(Hold hold) {
        put(nextPlace(0), new Outside(NOTHING, hold));
        hasHolds = true;
        sizeBytes += hold.sizeBytes();
    }

    private void arrived() {
        due--;
        if (due == 0) {
            guest().client().connection().releaseHeld();
        }
    }

    @Override
    public boolean isSettled() {
        return due == 0 && !guest().isCutOff() && (!hasHolds || areHoldsSettled());
    }

    private boolean areHoldsSettled() {
        for (int place = 0; place < places; place++) {
            Outside replies = outsideAt(place);
            if (replies != null && replies.hold != null && !replies.hold.isSettled()) {
                return false;
            }
        }
        return true;
    }

    // ---- sending ----

    /** Nothing is known before the replies are there. Then {@link #moveTo} or {@link #pieces} delivers them. */
    @Override
    public List<byte[]> replies() {
        return List.of();
    }

    /** Ends the batch if it returns true. The buffer has the replies in their order of arrival, so they are sorted. */
    @Override
    public boolean moveTo(Output output, int roomBytes) {
        if (outside != null || usedBytes > roomBytes) {
            return false;
        }
        output.write(joinInto(pool.scratch, 0, places), usedBytes);
        end();
        return true;
    }

    /** Joins small replies, so that they are sent together. Large ones are not copied. This ends the batch. */
    @Override
    public List<byte[]> pieces() {
        List<byte[]> pieces = new ArrayList<>(1);
        int first = 0;
        for (int place = 0; place < places; place++) {
            Outside replies = outsideAt(place);
            if (replies != null && replies.standsAlone()) {
                pieces.add(join(first, place));
                pieces.addAll(replies.hold == null ? List.of(replies.bytes) : replies.hold.pieces());
                first = place + 1;
            }
        }
        pieces.add(join(first, places));
        end();
        return pieces;
    }

    private byte[] join(int first, int end) {
        int bytes = 0;
        for (int place = first; place < end; place++) {
            bytes += length(place);
        }
        return joinInto(new byte[bytes], first, end);
    }

    private byte[] joinInto(byte[] joined, int first, int end) {
        int at = 0;
        for (int place = first; place < end; place++) {
            Outside replies = outsideAt(place);
            System.arraycopy(replies == null ? buffer : replies.bytes, start(place), joined, at, length(place));
            at += length(place);
        }
        return joined;
    }

    private void end() {
        guest().released(receivedBytes);
        generation++;
        guest = null;
        outside = null;
        places = 0;
        usedBytes = 0;
        sizeBytes = 0;
        receivedBytes = 0;
        hasHolds = false;
        pool.giveBack(this);
    }

    @Override
    public int sizeBytes() {
        return (int) Math.min(sizeBytes, Integer.MAX_VALUE);
    }
}
