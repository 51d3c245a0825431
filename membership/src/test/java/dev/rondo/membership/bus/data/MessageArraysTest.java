package dev.rondo.membership.bus.data;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MessageArraysTest {
    private final MessageArrays arrays = new MessageArrays();

    @Test
    void anArrayHasAtMostTwiceTheRoomThatItNeedsAndIsUsedAgain() {
        for (int bytes = MessageArrays.MIN_BYTES; bytes <= MessageArrays.MAX_BYTES; bytes += 57) {
            byte[] array = arrays.take(bytes);
            assertTrue(array.length >= bytes && array.length <= 2 * bytes, array.length + " for " + bytes);
            arrays.giveBack(array);
            assertSame(array, arrays.take(bytes));
            arrays.giveBack(array);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {MessageArrays.MIN_BYTES - 1, MessageArrays.MAX_BYTES + 1})
    void shorterAndLongerMessagesGetArraysOfTheirOwn(int bytes) {
        byte[] array = arrays.take(bytes);
        arrays.giveBack(array);

        assertEquals(bytes, array.length);
        assertNotSame(array, arrays.take(MessageArrays.MIN_BYTES));
        assertNotSame(array, arrays.take(MessageArrays.MAX_BYTES));
    }
}
