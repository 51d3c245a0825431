package dev.rondo.membership.bus;

import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;

import dev.rondo.membership.bus.data.MessageArrays;
import org.jgroups.util.UUID;
import org.junit.jupiter.api.Test;

final class BorrowingMessageTest {
    private final MessageArrays arrays = new MessageArrays();

    private BorrowingMessage receive(Delivery delivery) {
        BorrowingMessage message = new BorrowingMessage(arrays);
        message.setDest(UUID.randomUUID());
        delivery.mark(message);
        message.setArray(message.borrow(MessageArrays.MAX_BYTES), 0, MessageArrays.MAX_BYTES);
        return message;
    }

    @Test
    void anArrayIsUsedAgainOnlyAfterItsMessageWasConsumed() {
        BorrowingMessage first = receive(Delivery.EXPRESS);
        assertNotSame(first.getArray(), receive(Delivery.EXPRESS).getArray());

        first.consumed();
        first.consumed();

        assertSame(first.getArray(), receive(Delivery.EXPRESS).getArray());
        assertNotSame(first.getArray(), receive(Delivery.EXPRESS).getArray());
    }

    @Test
    void aMessageThatJGroupsMayKeepHasAnArrayOfItsOwn() {
        BorrowingMessage ordered = receive(Delivery.ORDERED);

        ordered.consumed();

        assertNotSame(ordered.getArray(), receive(Delivery.EXPRESS).getArray());
    }
}
