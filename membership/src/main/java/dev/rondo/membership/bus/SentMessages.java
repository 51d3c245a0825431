package dev.rondo.membership.bus;

import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.function.Predicate;
import org.jgroups.Address;
import org.jgroups.BytesMessage;
import org.jgroups.Message;

/**
 * The last messages of replication to one node. JGroups keeps each of them until the node has acknowledged it. After
 * that, its array serves a later message. Thread-safe.
 */
final class SentMessages {
    /** With more messages under way, the garbage collector gets the arrays of the oldest ones. */
    static final int MAX_MESSAGES = 32;

    private final MessageArrays arrays;
    private final Predicate<Message> isKept;
    private final Deque<Outgoing> sent = new ArrayDeque<>(); // guarded by itself

    /**
     * A message that loses its payload when its array is taken back. A repetition of it can still be in a queue of the
     * transport then, and must not carry the bytes of another message.
     */
    static final class Outgoing extends BytesMessage {
        private static final byte[] NOTHING = {};

        private Outgoing(Address to, byte[] array, int length) {
            super(to, array, 0, length);
        }

        @Override
        public synchronized void writePayload(DataOutput out) throws IOException {
            super.writePayload(out);
        }

        @Override
        protected synchronized Message copyPayload(Message copy) {
            return copy.setArray(Arrays.copyOf(array, length), 0, length);
        }

        private synchronized byte[] takeArray() {
            byte[] taken = array;
            setArray(NOTHING, 0, 0);
            return taken;
        }
    }

    /** @param isKept whether JGroups may still send a message again */
    SentMessages(MessageArrays arrays, Predicate<Message> isKept) {
        this.arrays = arrays;
        this.isKept = isKept;
    }

    /** Creates a message. The caller writes its payload. The length must {@linkplain MessageArrays#fits fit}. */
    Outgoing create(Address to, int length) {
        synchronized (sent) {
            while (!sent.isEmpty() && !isKept.test(sent.element())) {
                arrays.giveBack(sent.remove().takeArray());
            }
        }
        return new Outgoing(to, arrays.take(length), length);
    }

    /** Called when JGroups has accepted a message. */
    void add(Outgoing message) {
        synchronized (sent) {
            if (sent.size() == MAX_MESSAGES) {
                sent.remove();
            }
            sent.add(message);
        }
    }
}
