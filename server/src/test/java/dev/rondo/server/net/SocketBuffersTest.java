package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import org.junit.jupiter.api.Test;

final class SocketBuffersTest {
    private final SocketBuffers buffers = new SocketBuffers();

    @Test
    void aBufferIsLentAgainOnlyAfterItWasReleased() {
        ByteBuf first = buffers.forWrite(1).writeByte(7);
        ByteBuf second = buffers.forWrite(1).writeByte(8);
        assertEquals(7, first.getByte(0));
        first.release();

        ByteBuf third = buffers.forWrite(1);

        assertSame(first, third);
        assertEquals(0, third.readableBytes());
        second.release();
    }

    @Test
    void moreThanAChunkGetsAnotherBuffer() {
        ByteBuf large = buffers.forWrite(HeldOutput.CHUNK_BYTES + 1);

        assertTrue(large.writableBytes() > HeldOutput.CHUNK_BYTES);
        assertNotSame(large, buffers.forWrite(1));
        large.release();
    }
}
