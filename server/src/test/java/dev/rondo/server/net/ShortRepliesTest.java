package dev.rondo.server.net;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import io.netty.buffer.Unpooled;
import org.junit.jupiter.api.Test;

class ShortRepliesTest {
    private final ShortReplies replies = new ShortReplies();

    @Test
    void theBufferIsReusedOnlyAfterAllRepliesHaveLeft() {
        int waiting = replies.add(Ascii.bytes("one"), 3);
        replies.add(Ascii.bytes("two"), 3);
        replies.release();
        replies.add(Ascii.bytes("six"), 3);
        replies.release();

        assertEquals("one", replies.copy(waiting, 3, Unpooled.buffer()).toString(US_ASCII));
        assertFalse(replies.hasRoomFor(ShortReplies.CAPACITY_BYTES));
        replies.release();
        assertTrue(replies.hasRoomFor(ShortReplies.CAPACITY_BYTES));
    }
}
