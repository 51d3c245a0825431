package dev.rondo.membership.bus;

import dev.rondo.membership.bus.data.MessageArrays;
import org.jgroups.BytesMessage;

/**
 * A received message whose array is used again if the message is {@link Delivery#EXPRESS}. If the message is lost, the
 * garbage collector takes the array. Used by one thread at a time.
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
