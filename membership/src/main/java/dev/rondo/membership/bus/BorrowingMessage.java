package dev.rondo.membership.bus;

import dev.rondo.membership.bus.data.MessageArrays;
import org.jgroups.BytesMessage;

/**
 * A received message. An {@link Delivery#EXPRESS} message borrows its array, and gives it back after it was read. If
 * the message is lost, the garbage collector takes the array. Used by one thread at a time.
 */
final class BorrowingMessage extends BytesMessage {
    private final MessageArrays arrays;
    private boolean hasBorrowed;

    BorrowingMessage(MessageArrays arrays) {
        this.arrays = arrays;
    }

    /** Returns an array for a payload of this length. The flags and the destination must be set. */
    byte[] borrow(int bytes) {
        hasBorrowed = Delivery.isExpress(this);
        return hasBorrowed ? arrays.take(bytes) : new byte[bytes];
    }

    /** Called when the listener has read the message. Nobody may use its payload afterwards. */
    void consumed() {
        if (hasBorrowed) {
            hasBorrowed = false;
            arrays.giveBack(array);
        }
    }
}
