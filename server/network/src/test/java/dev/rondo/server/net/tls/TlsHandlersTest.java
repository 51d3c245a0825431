package dev.rondo.server.net.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.membership.security.Agreement;
import dev.rondo.membership.security.ClusterSecurity;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.DecoderException;
import io.netty.util.concurrent.ImmediateExecutor;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class TlsHandlersTest {
    private static final ClusterSecurity SECURITY = ClusterSecurity.of("test", "a secret that is long enough");

    /** Its buffers lie in one chunk, in the order of their allocation. */
    private final ByteBufAllocator pool = new PooledByteBufAllocator(true, 1, 1, 8192, 9, 0, 0, false);

    private final ByteBuf ofAnotherConnection = pool.directBuffer().writeBytes("SET key value".getBytes(US_ASCII));
    private final EmbeddedChannel caller;
    private final EmbeddedChannel called;

    TlsHandlersTest() throws IOException {
        Agreement agreement = SECURITY.agreeWith(SECURITY.hello());
        caller = new EmbeddedChannel(TlsHandlers.create(agreement.newEngine("test", true), ImmediateExecutor.INSTANCE));
        called =
                new EmbeddedChannel(TlsHandlers.create(agreement.newEngine("test", false), ImmediateExecutor.INSTANCE));
        called.config().setAllocator(pool);
        while (!caller.outboundMessages().isEmpty()) {
            called.writeInbound(sentBy(caller));
            caller.writeInbound(sentBy(called));
        }
    }

    @AfterEach
    void close() {
        ofAnotherConnection.release();
        caller.finishAndReleaseAll();
        called.finishAndReleaseAll();
    }

    /** In a direct buffer of the pool, as from a socket. */
    private ByteBuf sentBy(EmbeddedChannel channel) {
        channel.runPendingTasks();
        ByteBuf all = pool.directBuffer();
        for (ByteBuf part = channel.readOutbound(); part != null; part = channel.readOutbound()) {
            all.writeBytes(part);
            part.release();
        }
        return all;
    }

    private ByteBuf encrypted(String text) {
        caller.writeOutbound(Unpooled.copiedBuffer(text, US_ASCII));
        return sentBy(caller);
    }

    @Test
    void aForgedRecordLeavesTheBuffersOfOtherConnectionsAlone() {
        ByteBuf record = encrypted("PING");
        int last = record.writerIndex() - 1;
        record.setByte(last, ~record.getByte(last));

        assertThrows(DecoderException.class, () -> called.writeInbound(record));

        assertEquals("SET key value", ofAnotherConnection.toString(US_ASCII));
    }

    @Test
    void recordsArriveInPiecesOfAnySize() {
        String text = "0123456789".repeat(10_000);
        ByteBuf records = encrypted(text);

        for (int size = 1; records.isReadable(); size += 7) {
            called.writeInbound(records.readRetainedSlice(Math.min(size, records.readableBytes())));
        }

        StringBuilder arrived = new StringBuilder();
        for (ByteBuf part = called.readInbound(); part != null; part = called.readInbound()) {
            arrived.append(part.toString(US_ASCII));
            part.release();
        }
        assertEquals(text, arrived.toString());
        assertEquals(1, records.refCnt());
        records.release();
    }
}
