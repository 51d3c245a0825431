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
 * <p>A batch is used again after {@link #pieces}, with its places and its buffer for small replies. New memory for each
 * reply would not be in the processor's cache.
 */
final class Batch implements Hold {
    private static final byte[] NOTHING = {};
    /** Memory of a place and its request, without the reply. */
    private static final int PLACE_BYTES = 160;
    /** Replies that don't fit into a buffer of this size get arrays of their own. */
    private static final int MOST_BUFFER_BYTES = 16 * 1024;

    /** The batches of one event loop that are not in use. */
    static final class Pool {
        private static final int MOST_BATCHES = 128;
        private static final int MOST_PLACES = 256;

        private final Deque<Batch> unused = new ArrayDeque<>();

        /** Returns an empty batch. */
        Batch take(Guest guest) {
            Batch batch = unused.isEmpty() ? new Batch(this) : unused.removeLast();
            batch.guest = guest;
            return batch;
        }

        private void giveBack(Batch batch) {
            if (unused.size() < MOST_BATCHES && batch.places.size() <= MOST_PLACES) {
                unused.add(batch);
            }
        }
    }

    /** The place of one reply, which takes the reply once, or of replies that this node has written. */
    final class Place implements Consumer<byte[]> {
        private boolean isDue;
        private boolean isWanted;
        private int start; // in the buffer
        private int length;
        private byte @Nullable [] own; // null if the bytes are in the buffer
        private @Nullable Hold hold; // null unless the replies wait, for instance for replicas

        /** Takes the reply, and keeps the array. */
        @Override
        public void accept(byte[] reply) {
            if (isKept(reply.length)) {
                keep(reply);
            }
            arrived();
        }

        /** Takes a copy of the reply. */
        void accept(byte[] bytes, int from, int to) {
            if (isKept(to - from)) {
                copy(bytes, from, to);
            }
            arrived();
        }

        private boolean isKept(int replyBytes) {
            if (!isDue) {
                throw new IllegalStateException("A request has got a second reply");
            }
            isDue = false;
            receivedBytes += replyBytes;
            return guest().holds(replyBytes) && isWanted;
        }

        private void keep(byte[] bytes) {
            own = bytes;
            length = bytes.length;
        }

        private void copy(byte[] bytes, int from, int to) {
            length = to - from;
            if (length > MOST_BUFFER_BYTES - usedBytes) {
                own = Arrays.copyOfRange(bytes, from, to);
                return;
            }
            if (usedBytes + length > buffer.length) {
                buffer = Arrays.copyOf(buffer, Math.min(MOST_BUFFER_BYTES, 2 * (usedBytes + length)));
            }
            start = usedBytes;
            System.arraycopy(bytes, from, buffer, start, length);
            usedBytes += length;
        }

        /** The bytes are too many for a copy, or not known yet. */
        private boolean standsAlone() {
            return hold != null || length >= ReplyWriter.LARGE_BYTES;
        }

        private void clear() {
            start = 0;
            length = 0;
            own = null;
            hold = null;
        }
    }

    private final Pool pool;
    private final List<Place> places = new ArrayList<>();
    private byte[] buffer = NOTHING;
    private @Nullable Guest guest; // null in the pool
    private int usedPlaces;
    private int usedBytes;
    private int due;
    private int sizeBytes;
    private long receivedBytes;
    private boolean hasHolds;

    private Batch(Pool pool) {
        this.pool = pool;
    }

    private Guest guest() {
        return Objects.requireNonNull(guest);
    }

    private Place nextPlace() {
        if (usedPlaces == places.size()) {
            places.add(new Place());
        }
        return places.get(usedPlaces++);
    }

    /** Adds a place for a reply that will come. If it is not wanted, the client gets nothing. */
    Place add(boolean isWanted) {
        Place place = nextPlace();
        place.isDue = true;
        place.isWanted = isWanted;
        due++;
        sizeBytes += PLACE_BYTES + guest().expectedBytes();
        return place;
    }

    /** Adds replies that are there. */
    void add(ReplyWriter replies) {
        sizeBytes += replies.size();
        if (replies.hasReferences()) {
            replies.pieces().forEach(piece -> nextPlace().keep(piece));
        } else {
            nextPlace().copy(replies.array(), 0, replies.size());
        }
    }

    /** Adds replies that are there, but wait for something else. */
    void add(Hold hold) {
        nextPlace().hold = hold;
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
        return due == 0
                && !guest().isCutOff()
                && (!hasHolds || places.stream().allMatch(place -> place.hold == null || place.hold.isSettled()));
    }

    /** Nothing is known before the replies are there. Then {@link #pieces} has them. */
    @Override
    public byte[] replies() {
        return NOTHING;
    }

    /** Joins small replies, so that they are sent together. Large ones are not copied. This ends the batch. */
    @Override
    public List<byte[]> pieces() {
        List<byte[]> pieces = new ArrayList<>(1);
        int first = 0;
        for (int i = 0; i < usedPlaces; i++) {
            Place place = places.get(i);
            if (place.standsAlone()) {
                pieces.add(join(first, i));
                pieces.addAll(place.hold == null ? List.of(Objects.requireNonNull(place.own)) : place.hold.pieces());
                first = i + 1;
            }
        }
        pieces.add(join(first, usedPlaces));
        end();
        return pieces;
    }

    private byte[] join(int first, int end) {
        int bytes = 0;
        for (int i = first; i < end; i++) {
            bytes += places.get(i).length;
        }
        byte[] joined = new byte[bytes];
        int at = 0;
        for (int i = first; i < end; i++) {
            Place place = places.get(i);
            System.arraycopy(place.own == null ? buffer : place.own, place.start, joined, at, place.length);
            at += place.length;
        }
        return joined;
    }

    private void end() {
        guest().released(receivedBytes);
        for (int i = 0; i < usedPlaces; i++) {
            places.get(i).clear();
        }
        guest = null;
        usedPlaces = 0;
        usedBytes = 0;
        sizeBytes = 0;
        receivedBytes = 0;
        hasHolds = false;
        pool.giveBack(this);
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }
}
