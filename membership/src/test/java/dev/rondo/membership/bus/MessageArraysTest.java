package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashSet;
import java.util.Set;
import org.jgroups.Message;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

final class MessageArraysTest {
    private final MessageArrays arrays = new MessageArrays();

    private Message receive(Delivery delivery, int bytes) {
        MessageArrays.Borrower message = arrays.newMessage();
        message.setDest(UUID.randomUUID());
        delivery.mark(message);
        return message.setArray(message.borrow(bytes), 0, bytes);
    }

    @Test
    void anArrayIsUsedAgainOnlyAfterItsMessageWasConsumed() {
        Message first = receive(Delivery.STREAMED, MessageArrays.MIN_BYTES);
        assertNotSame(
                first.getArray(),
                receive(Delivery.STREAMED, MessageArrays.MIN_BYTES).getArray());

        MessageArrays.consumed(first);
        MessageArrays.consumed(first);

        assertSame(
                first.getArray(),
                receive(Delivery.STREAMED, MessageArrays.MIN_BYTES + 1).getArray());
        assertNotSame(
                first.getArray(),
                receive(Delivery.STREAMED, MessageArrays.MIN_BYTES + 1).getArray());
    }

    @Test
    void anArrayHasRoomForItsMessageAndAtMostTwiceAsMuch() {
        for (int bytes = MessageArrays.MIN_BYTES; bytes <= MessageArrays.MAX_BYTES; bytes += 57) {
            byte[] array = arrays.take(bytes);
            assertTrue(array.length >= bytes && array.length <= 2 * bytes, array.length + " for " + bytes);
            arrays.giveBack(array);
        }
    }

    @Test
    void otherMessagesKeepArraysOfTheirOwn() {
        for (Message other : new Message[] {
            receive(Delivery.STREAMED, MessageArrays.MIN_BYTES - 1),
            receive(Delivery.STREAMED, MessageArrays.MAX_BYTES + 1),
            receive(Delivery.ORDERED, MessageArrays.MAX_BYTES)
        }) {
            MessageArrays.consumed(other);

            assertEquals(other.getLength(), other.getArray().length);
            assertNotSame(
                    other.getArray(),
                    receive(Delivery.STREAMED, MessageArrays.MAX_BYTES).getArray());
        }
    }

    @Test
    void aSentMessageGivesItsArrayToALaterOneOnceJGroupsHasDroppedIt() {
        Set<Message> kept = new HashSet<>();
        SentMessages sent = new SentMessages(arrays, kept::contains);
        UUID to = UUID.randomUUID();
        SentMessages.Outgoing first = sent.create(to, MessageArrays.MIN_BYTES);
        byte[] array = first.getArray();
        array[0] = 7;
        kept.add(first);
        sent.add(first);
        Message copy = first.copy(true, true);
        assertNotSame(array, sent.create(to, MessageArrays.MIN_BYTES).getArray());

        kept.clear();

        assertSame(array, sent.create(to, MessageArrays.MIN_BYTES).getArray());
        assertEquals(0, first.getLength());
        assertEquals(7, copy.getArray()[0]);
    }
}
