package dev.rondo.membership.bus;

import java.util.Arrays;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jgroups.BytesMessage;
import org.jgroups.Message;

/**
 * Arrays for the messages of replication, which are used again. Otherwise a node that sends or receives a gigabyte of
 * keys would also make a gigabyte of garbage, and each collection takes time for all of its keys. Thread-safe.
 */
final class MessageArrays {
    /** A shorter message gets an array of its own. Otherwise many of them would hold far more memory than they need. */
    static final int MIN_BYTES = 28 * 1024;
    /** Room for a full message of a stream, with its kind. A longer message gets an array of its own. */
    static final int MAX_BYTES = 57 * 1024;

    private static final int MAX_SPARE = 64;

    private final BlockingQueue<byte[]> spare = new ArrayBlockingQueue<>(MAX_SPARE);

    /** A received message that may have one of these arrays. If it is lost, the garbage collector takes the array. */
    final class Borrower extends BytesMessage {
        private boolean hasBorrowed;

        /** Returns an array for a payload of this length. The flags and the destination must be set. */
        byte[] borrow(int bytes) {
            hasBorrowed = fits(bytes) && Delivery.skipsQueue(this);
            return hasBorrowed ? take() : new byte[bytes];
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

    byte[] take() {
        byte[] used = spare.poll();
        return used == null ? new byte[MAX_BYTES] : used;
    }

    void giveBack(byte[] array) {
        assert spoil(array);
        spare.offer(array);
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
