package dev.rondo.server.gateway;

import dev.rondo.server.net.Hold;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The replies to requests that were received together, in the order of the requests. Each has its place, and may come
 * at any time. They are sent when all are there. Confined to the connection's event loop.
 */
final class Batch implements Hold {
    private static final byte[] NOTHING = {};
    /** Memory of a place and its request, without the reply. */
    private static final int PLACE_BYTES = 160;

    /** The place of one reply, which takes the reply once, or of replies that this node has written. */
    private final class Place implements Consumer<byte[]> {
        private final boolean isWanted;
        private byte @Nullable [] bytes;
        private final @Nullable Hold hold; // null unless the replies wait, for instance for replicas

        Place(boolean isWanted, byte @Nullable [] bytes, @Nullable Hold hold) {
            this.isWanted = isWanted;
            this.bytes = bytes;
            this.hold = hold;
        }

        @Override
        public void accept(byte[] reply) {
            assert bytes == null;
            bytes = guest.holds(reply.length) && isWanted ? reply : NOTHING;
            receivedBytes += reply.length;
            due--;
            if (due == 0) {
                guest.client().connection().releaseHeld();
            }
        }
    }

    private final Guest guest;
    private final List<Place> places = new ArrayList<>();
    private int due;
    private int sizeBytes;
    private long receivedBytes;
    private boolean hasHolds;

    Batch(Guest guest) {
        this.guest = guest;
    }

    /** Adds a place for a reply that will come. If it is not wanted, the client gets nothing. */
    Consumer<byte[]> add(boolean isWanted) {
        Place place = new Place(isWanted, null, null);
        places.add(place);
        due++;
        sizeBytes += PLACE_BYTES + guest.expectedBytes();
        return place;
    }

    /** Adds replies that are there. */
    void add(ReplyWriter replies) {
        for (byte[] piece : replies.pieces()) {
            places.add(new Place(true, piece, null));
            sizeBytes += piece.length;
        }
    }

    /** Adds replies that are there, but wait for something else. */
    void add(Hold hold) {
        places.add(new Place(true, null, hold));
        hasHolds = true;
        sizeBytes += hold.sizeBytes();
    }

    @Override
    public boolean isSettled() {
        return due == 0
                && !guest.isCutOff()
                && (!hasHolds || places.stream().allMatch(place -> place.hold == null || place.hold.isSettled()));
    }

    /** Nothing is known before the replies are there. Then {@link #pieces} has them. */
    @Override
    public byte[] replies() {
        return NOTHING;
    }

    @Override
    public List<byte[]> pieces() {
        guest.released(receivedBytes);
        List<byte[]> all = new ArrayList<>(places.size());
        for (Place place : places) {
            if (place.hold == null) {
                all.add(place.bytes);
            } else {
                all.addAll(place.hold.pieces());
            }
        }
        return joined(all);
    }

    /** Joins small arrays, so that they are sent together. Large ones are not copied. */
    private static List<byte[]> joined(List<byte[]> all) {
        List<byte[]> joined = new ArrayList<>(1);
        int from = 0;
        int bytes = 0;
        for (int i = 0; i < all.size(); i++) {
            int length = all.get(i).length;
            if (length >= ReplyWriter.LARGE_BYTES) {
                joined.add(join(all.subList(from, i), bytes));
                joined.add(all.get(i));
                from = i + 1;
                bytes = 0;
            } else {
                bytes += length;
            }
        }
        joined.add(join(all.subList(from, all.size()), bytes));
        return joined;
    }

    private static byte[] join(List<byte[]> some, int bytes) {
        byte[] joined = new byte[bytes];
        int at = 0;
        for (byte[] each : some) {
            System.arraycopy(each, 0, joined, at, each.length);
            at += each.length;
        }
        return joined;
    }

    @Override
    public int sizeBytes() {
        return sizeBytes;
    }
}
