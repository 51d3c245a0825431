package dev.rondo.server.net;

import dev.rondo.server.net.multiplex.Multiplexer;
import dev.rondo.server.net.multiplex.StreamChannel;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import java.util.function.Consumer;

/**
 * A long-lived connection between two nodes, with a stream for each client that the caller relays. Each stream begins
 * with a header, which this package does not look at. Confined to its event loop, apart from {@link #close}.
 */
public final class RelayLink {
    private final Channel channel;
    private final Multiplexer streams;

    private RelayLink(Channel channel, Multiplexer streams) {
        this.channel = channel;
        this.streams = streams;
    }

    /** Takes over an active channel at the node that has called. */
    public static RelayLink ofCaller(Channel channel) {
        return new RelayLink(channel, Multiplexer.ofCaller(channel));
    }

    /** Takes over an active channel on a loop of the listener. {@code acceptor} gets each stream with its header. */
    public static RelayLink ofCallee(Channel channel, Listener listener, Consumer<AcceptedStream> acceptor) {
        RelayLink link = new RelayLink(channel, Multiplexer.ofCallee(channel, stream -> {
            Consumer<byte[]> accept = header -> acceptor.accept(new AcceptedStream(listener, stream, header));
            stream.pipeline().addLast(new Preamble(listener.newReservation(stream), accept));
        }));
        listener.opened(link);
        return link;
    }

    /** Opens a stream. The header leaves with its first flush. */
    public StreamChannel open(byte[] header) {
        StreamChannel stream = streams.open();
        Preamble.write(stream, header);
        return stream;
    }

    public boolean isOpen() {
        return channel.isActive();
    }

    /** Runs an action on the event loop when the link has closed. */
    public void whenClosed(Runnable action) {
        channel.closeFuture().addListener(closed -> action.run());
    }

    /** Closes the link after its last stream, so that all frames arrive. Any thread may call it. */
    void finish() {
        channel.eventLoop()
                .execute(() -> streams.finish(() -> {
                    channel.pipeline().addFirst(new LingeringClose(() -> true));
                    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
                }));
    }

    /** Closes the link and its streams at once. */
    public void close() {
        channel.close();
    }
}
