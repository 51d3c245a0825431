package dev.rondo.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;

/**
 * Writes to the socket of one client, in the order of the calls. A short reply goes straight to the socket if nothing
 * waits before it, because Netty's queue and pool would take about as long as running the command. Netty gets all
 * other output, and whatever the socket does not take. A reply is short if it fits into the free part of {@link
 * ShortReplies}. Confined to the event loop.
 */
@Contended
final class SocketOutput {
    private final ChannelHandlerContext context;
    private final ShortReplies shortReplies;
    private final @Nullable Socket socket; // null if all output must pass through Netty
    private int shortOffset; // in shortReplies
    private int shortBytes; // if this is not 0, Netty's queue is empty
    private boolean isQueueUnflushed;

    SocketOutput(ChannelHandlerContext context, ShortReplies shortReplies, boolean usesTls) {
        this.context = context;
        this.shortReplies = shortReplies;
        this.socket =
                !usesTls && context.channel() instanceof EpollSocketChannel epoll && epoll.fd() instanceof Socket fd
                        ? fd
                        : null;
    }

    /** Copies the first {@code size} bytes. They leave with the next flush. */
    void write(byte[] bytes, int size) {
        queueUnsent(0);
        if (socket != null && size > 0 && shortReplies.hasRoomFor(size) && isQueueEmpty()) {
            shortOffset = shortReplies.add(bytes, size);
            shortBytes = size;
        } else {
            queue(context.alloc().ioBuffer(size).writeBytes(bytes, 0, size));
        }
    }

    /** Sends a buffer after all earlier output, and releases it. */
    ChannelFuture writeAndFlush(ByteBuf bytes) {
        queueUnsent(0);
        isQueueUnflushed = false;
        return context.writeAndFlush(bytes);
    }

    /** Sends what was written, as far as the socket takes it. Netty sends the rest later. */
    void flush() {
        if (shortBytes > 0) {
            int sentBytes = sendShortReply();
            queueUnsent(sentBytes);
        }
        if (isQueueUnflushed) {
            isQueueUnflushed = false;
            context.flush();
        }
    }

    /** The size of the reply that waits outside of Netty's queue. Other threads may read an old value. */
    int shortBytes() {
        return shortBytes;
    }

    /** Returns the number of bytes that the socket has taken. */
    private int sendShortReply() {
        try {
            // The file descriptor of a closed socket may belong to another client already.
            return socket.isOpen() ? shortReplies.send(shortOffset, shortBytes, socket) : 0;
        } catch (IOException broken) {
            return 0; // Netty's attempt fails too, and it reports that as usual
        }
    }

    /** Moves the short reply, if there is one, to Netty's queue, without its first {@code sentBytes}. */
    private void queueUnsent(int sentBytes) {
        int left = shortBytes - sentBytes;
        dropShortReply();
        if (left > 0) {
            queue(shortReplies.copy(
                    shortOffset + sentBytes, left, context.alloc().ioBuffer(left)));
        }
    }

    /** Frees this connection's part of the shared buffer. Must also be called when the connection has ended. */
    void dropShortReply() {
        if (shortBytes > 0) {
            shortBytes = 0;
            shortReplies.release();
        }
    }

    private void queue(ByteBuf bytes) {
        isQueueUnflushed = true;
        context.write(bytes, context.voidPromise());
    }

    private boolean isQueueEmpty() {
        ChannelOutboundBuffer queue = context.channel().unsafe().outboundBuffer();
        return queue != null && queue.totalPendingWriteBytes() == 0;
    }
}
