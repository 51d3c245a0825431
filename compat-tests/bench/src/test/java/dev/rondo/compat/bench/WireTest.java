package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

class WireTest {
    @Test
    void aReplyIsIncompleteUntilItsLastByte() {
        for (String reply : List.of("+OK\r\n", "$-1\r\n", "$0\r\n\r\n", "*0\r\n", "*2\r\n$2\r\n\r\n\r\n*1\r\n:7\r\n")) {
            ByteBuffer in = ByteBuffer.wrap(Ascii.bytes(reply + "+"));
            for (int limit = 0; limit <= in.capacity(); limit++) {
                assertEquals(limit < reply.length() ? Wire.INCOMPLETE : reply.length(), Wire.end(in.limit(limit), 0));
            }
        }
    }
}
