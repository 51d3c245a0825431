package dev.rondo.server.net;

import dev.rondo.server.net.multiplex.Handlers;
import dev.rondo.server.net.multiplex.StreamChannel;
import dev.rondo.server.resp.BufferReservation;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.util.concurrent.Future;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Gives a relayed client back to the node that has its socket. All input that has not run returns on the same stream:
 *
 * <pre>
 * this node                                   {@link ClientPipe}
 * last replies, MARK, note, earlier input --&gt;
 *                                         &lt;-- input that was on its way, END
 * that input, END                         --&gt;
 *                                         &lt;-- closes the stream
 * </pre>
 *
 * <p>The pipe goes on only after the END. So a stream that breaks earlier can't leave a gap in the input.
 */
final class InputEcho extends ChannelInboundHandlerAdapter {
    private final Channel stream;
    private final BufferReservation reservation;
    private final Consumer<String> whenLost;
    private long echoedBytes;

    /** @param whenLost gets the reason if the echo is given up */
    InputEcho(Channel stream, BufferReservation reservation, Consumer<String> whenLost) {
        this.stream = stream;
        this.reservation = reservation;
        this.whenLost = whenLost;
    }

    /** @param hasEnded whether the pipe has sent its END already */
    void begin(byte[] note, List<byte[]> earlier, boolean hasEnded) {
        Runnable giveUp = () -> giveUp("it has not taken its last replies");
        Future<?> timeout = stream.eventLoop().schedule(giveUp, Handoff.LAST_REPLIES_MS, TimeUnit.MILLISECONDS);
        stream.closeFuture().addListener(closed -> {
            timeout.cancel(false);
            reservation.resize(0);
        });
        stream.pipeline().addLast(this);
        stream.write(StreamChannel.Signal.MARK);
        Preamble.write(stream, note);
        earlier.forEach(bytes -> echo(Unpooled.wrappedBuffer(bytes)));
        if (hasEnded) {
            stream.write(StreamChannel.Signal.END);
        }
        stream.flush();
        stream.config().setAutoRead(true); // a client may read its replies only after it has written its pipeline
    }

    private void echo(ByteBuf bytes) {
        echoedBytes += bytes.readableBytes();
        if (stream.isOpen() && echoedBytes <= Handoff.MAX_BYTES && reservation.resize(echoedBytes)) {
            stream.write(bytes);
        } else {
            giveUp("there is no room for its requests");
        }
    }

    private void giveUp(String reason) {
        if (stream.isOpen()) {
            stream.flush().close();
            whenLost.accept(reason);
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        echo(Handlers.toHeap((ByteBuf) message));
        stream.flush();
    }

    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof ChannelInputShutdownEvent) {
            stream.writeAndFlush(StreamChannel.Signal.END);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        Handlers.fail(context, cause);
    }
}
