package dev.rondo.membership.bus;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;
import org.jgroups.BytesMessage;
import org.jgroups.Message;

/**
 * Arrays for the messages of replication, which are used again. Otherwise a node that sends or receives a gigabyte of
 * keys would also make a gigabyte of garbage, and each collection takes time for all of its keys. Thread-safe.
 */
final class MessageArrays {
    /** Room for a full message of a stream, with its kind. A longer message gets an array of its own. */
    static final int MAX_BYTES = 225 * 1024;
    /** Each size is half of the next one. So a message that waits holds at most twice the memory that it needs. */
    private static final int SIZES = 8;
    /** A shorter message gets an array of its own. */
    static final int MIN_BYTES = MAX_BYTES >> SIZES;

    /** Maximum number of unused arrays of each size. */
    private static final int MAX_SPARE = 24;

    /** By how often {@link #MAX_BYTES} is halved. */
    private final List<BlockingQueue<byte[]>> spare = Stream.<BlockingQueue<byte[]>>generate(
                    () -> new ArrayBlockingQueue<>(MAX_SPARE))
            .limit(SIZES)
            .toList();

    /** A received message that may have one of these arrays. If it is lost, the garbage collector takes the array. */
    final class Borrower extends BytesMessage {
        private boolean hasBorrowed;

        /** Returns an array for a payload of this length. The flags and the destination must be set. */
        byte[] borrow(int bytes) {
            hasBorrowed = fits(bytes) && Delivery.skipsQueue(this);
            return hasBorrowed ? take(bytes) : new byte[bytes];
        }

        private void consumed() {
            if (hasBorrowed) {
                hasBorrowed = false;
                giveBack(array);
            }
        }
    }

    /** Whether a payload of this length gets one of these arrays. */
    static boolean fits(int bytes) {
        return bytes >= MIN_BYTES && bytes <= MAX_BYTES;
    }

    /** Returns an array of at least this length, which must {@linkplain #fits fit}. */
    byte[] take(int bytes) {
        int halvings = halvingsFor(bytes);
        byte[] used = spare.get(halvings).poll();
        return used == null ? new byte[MAX_BYTES >> halvings] : used;
    }

    private static int halvingsFor(int bytes) {
        int halvings = 0;
        while (halvings < SIZES - 1 && MAX_BYTES >> (halvings + 1) >= bytes) {
            halvings++;
        }
        return halvings;
    }

    void giveBack(byte[] array) {
        assert spoil(array);
        spare.get(halvingsFor(array.length)).offer(array);
    }

    Borrower newMessage() {
        return new Borrower();
    }

    /** Called when the listener has read a message. Nobody may use its payload afterwards. */
    static void consumed(Message message) {
        if (message instanceof Borrower borrower) {
            borrower.consumed();
        }
    }

    /** With assertions, whoever still uses the array fails at once. */
    private static boolean spoil(byte[] array) {
        Arrays.fill(array, (byte) -1);
        return true;
    }
}
