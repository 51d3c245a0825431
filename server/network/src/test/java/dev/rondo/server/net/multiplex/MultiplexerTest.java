package dev.rondo.server.net.multiplex;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two ends of a link. The test carries the bytes between them. */
class MultiplexerTest {
    private final EmbeddedChannel callerLink = new EmbeddedChannel();
    private final EmbeddedChannel calleeLink = new EmbeddedChannel();
    private final List<Receiver> accepted = new ArrayList<>();
    private final Multiplexer caller;
    private final Multiplexer callee;

    MultiplexerTest() {
        callerLink.freezeTime();
        calleeLink.freezeTime();
        caller = Multiplexer.ofCaller(callerLink);
        callee = Multiplexer.ofCallee(calleeLink, stream -> accepted.add(new Receiver(stream)));
    }

    /** Notes all that arrives on a stream. */
    private static final class Receiver extends ChannelInboundHandlerAdapter {
        final Channel stream;
        final StringBuilder events = new StringBuilder();

        Receiver(Channel stream) {
            this.stream = stream;
            stream.pipeline().addLast(this);
        }

        @Override
        public void channelRead(ChannelHandlerContext context, Object bytes) {
            events.append(((ByteBuf) bytes).toString(StandardCharsets.US_ASCII));
            ((ByteBuf) bytes).release();
        }

        @Override
        public void userEventTriggered(ChannelHandlerContext context, Object event) {
            events.append(event == StreamChannel.Signal.MARK ? "<mark>" : "<end>");
        }
    }

    private static ByteBuf bytes(String text) {
        return Unpooled.copiedBuffer(text, StandardCharsets.US_ASCII);
    }

    /** Carries bytes in both directions until there are none, in pieces that tear the frames. */
    private void exchange() {
        boolean hasCarried = true;
        while (hasCarried) {
            hasCarried = carry(callerLink, calleeLink);
            hasCarried |= carry(calleeLink, callerLink);
        }
    }

    private static boolean carry(EmbeddedChannel from, EmbeddedChannel to) {
        from.runPendingTasks();
        ByteBuf bytes = from.readOutbound();
        while (bytes != null && bytes.isReadable() && to.isOpen()) {
            to.writeInbound(bytes.readRetainedSlice(Math.min(bytes.readableBytes(), 997)));
        }
        ReferenceCountUtil.release(bytes);
        return bytes != null;
    }

    private void linkHasRoom(boolean yes) {
        callerLink.unsafe().outboundBuffer().setUserDefinedWritability(1, yes);
    }

    @Test
    void eachStreamGetsItsOwnBytesAndSignalsInOrder() {
        Receiver first = new Receiver(caller.open());
        StreamChannel second = caller.open();
        second.writeAndFlush(bytes("two"));
        first.stream.write(bytes("one"));
        first.stream.write(StreamChannel.Signal.MARK);
        first.stream.write(bytes("more"));
        first.stream.writeAndFlush(StreamChannel.Signal.END);
        exchange();
        accepted.get(0).stream.writeAndFlush(bytes("reply")).addListener(ChannelFutureListener.CLOSE);
        exchange();

        assertEquals("one<mark>more<end>", accepted.get(0).events.toString());
        assertEquals("two", accepted.get(1).events.toString());
        assertEquals("reply", first.events.toString());
        assertFalse(first.stream.isOpen());
        assertTrue(second.isOpen());
    }

    @Test
    void aStreamThatIsNotReadHoldsOneWindowAndDelaysNoOther() {
        StreamChannel slow = caller.open();
        StreamChannel quick = caller.open();
        exchange();
        accepted.get(0).stream.config().setAutoRead(false);
        String flood = "x".repeat(10 * StreamChannel.WINDOW_BYTES);

        slow.writeAndFlush(bytes(flood));
        quick.writeAndFlush(bytes("ping"));
        exchange();

        assertEquals("ping", accepted.get(1).events.toString());
        assertEquals(StreamChannel.WINDOW_BYTES, ((StreamChannel) accepted.get(0).stream).unreadBytes());
        assertFalse(slow.isWritable());
        accepted.get(0).stream.config().setAutoRead(true);
        exchange();
        assertEquals(flood, accepted.get(0).events.toString());
    }

    @Test
    void streamsGoOnWhenAFullLinkHasRoomAgain() {
        linkHasRoom(false);
        caller.open().writeAndFlush(bytes("one"));
        caller.open().writeAndFlush(bytes("two"));
        exchange();
        assertEquals("", accepted.get(0).events.toString());

        linkHasRoom(true);
        exchange();

        assertEquals("onetwo", accepted.get(0).events.toString() + accepted.get(1).events);
    }

    @Test
    void bytesThatHaveArrivedAreReadAlthoughTheLinkBreaks() {
        StreamChannel stream = caller.open();
        exchange();
        accepted.get(0).stream.config().setAutoRead(false);
        stream.writeAndFlush(bytes("last"));
        exchange();

        calleeLink.close();

        assertEquals("last", accepted.get(0).events.toString());
        assertFalse(accepted.get(0).stream.isOpen());
    }

    @Test
    void aLinkFinishesAfterItsLastStream() {
        StreamChannel stream = caller.open();
        exchange();
        callee.finish(calleeLink::close);
        assertTrue(calleeLink.isOpen());

        stream.close();
        exchange();

        assertFalse(calleeLink.isOpen());
    }

    private void passOnePing() {
        callerLink.advanceTimeBy(Multiplexer.PING_MS, TimeUnit.MILLISECONDS);
        calleeLink.advanceTimeBy(Multiplexer.PING_MS, TimeUnit.MILLISECONDS);
        callerLink.runPendingTasks();
        calleeLink.runPendingTasks();
    }

    @Test
    void anIdleLinkStaysAndASilentOneCloses() {
        StreamChannel stream = caller.open();
        for (int i = 0; i < 3 * Multiplexer.MAX_SILENT_PINGS; i++) {
            passOnePing();
            exchange();
        }
        assertTrue(stream.isOpen());

        for (int i = 0; i <= Multiplexer.MAX_SILENT_PINGS; i++) {
            passOnePing();
        }

        assertFalse(stream.isOpen());
    }

    /** An unknown type, a stream that is opened twice, too much data, a negative size, and credit for nothing. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "7f000000000000000100000000",
                "00000000000000000100000000",
                "01000000000000000100004001",
                "010000000000000001ffffffff",
                "02000000000000000100000001"
            })
    void aBadFrameClosesTheLink(String frame) {
        caller.open();
        exchange();

        calleeLink.writeInbound(Unpooled.wrappedBuffer(ByteBufUtil.decodeHexDump(frame)));

        assertFalse(calleeLink.isOpen());
    }
}
