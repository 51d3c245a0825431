package dev.rondo.server.transport;

import dev.rondo.membership.Identity;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.transport.proto.TransportProtos.Receipt;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.TooLongFrameException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives the messages of one purpose from one node, and skips those that an earlier connection has brought. It stops
 * reading while the handler is behind. Receipts go on in that time, so the sender can tell a slow node from a lost one.
 *
 * <p>Confined to one event loop, except where noted.
 */
final class MessageReceiver {
    private static final Logger log = LoggerFactory.getLogger(MessageReceiver.class);

    /** Input gets its receipt after this time, or after {@link #RECEIPT_BYTES}. */
    private static final long RECEIPT_MS = 500;

    private static final int RECEIPT_BYTES = 1 << 20;

    /** Reading pauses while more than this waits for the handler. */
    private static final int MAX_PENDING_BYTES = 1 << 20;

    /** What a waiting message costs besides its bytes. */
    private static final int OVERHEAD_BYTES = 128;

    private final NodeRuntime runtime;

    final EventLoop loop;

    private final Peer peer;
    private final Purpose purpose;
    private final MessageHandler handler;
    private final TransportStats stats;
    private final ExecutorService thread;
    private final AtomicLong pendingBytes = new AtomicLong();

    private @Nullable Connection connection; // the newest one, even if it is closed
    private long delivered; // the number of the first message of this session that the handler has not got

    /** Used again, so that a full sync makes no garbage. Confined to the thread that calls the handler. */
    private byte[] array = {};

    MessageReceiver(
            NodeRuntime runtime,
            Peer peer,
            Purpose purpose,
            EventLoop loop,
            MessageHandler handler,
            TransportStats stats) {
        this.runtime = runtime;
        this.peer = peer;
        this.purpose = purpose;
        this.loop = loop;
        this.handler = handler;
        this.stats = stats;
        String name = purpose + "-from-" + peer.id.hex().substring(0, 8);
        this.thread = runtime.newExecutor(name, 1);
    }

    /** Reads from this channel from now on, and closes the previous one. */
    void attach(Channel channel, Identity from, long session, long firstMessage) {
        Connection previous = connection;
        if (thread.isShutdown() || previous != null && previous.from.equals(from) && previous.session > session) {
            channel.close();
            return;
        }
        connection = new Connection(channel, from, session, firstMessage);
        Frames.addCodec(channel.pipeline(), Frames.MAX_BYTES);
        channel.pipeline().addLast(connection);
        if (previous != null) {
            previous.channel.close();
            if (!previous.from.equals(from) || previous.session != session) {
                delivered = 0;
            }
        }
        regulateReading();
    }

    private void regulateReading() {
        if (connection != null) {
            connection.channel.config().setAutoRead(pendingBytes.get() <= MAX_PENDING_BYTES);
            connection.scheduleReceipt();
        }
    }

    private void deliver(Identity from, ByteBuf message) {
        peer.receivedMessages.increment();
        peer.receivedBytes.add(message.readableBytes());
        if (purpose == Purpose.CONTROL) {
            handle(from, message);
            return;
        }
        long bytes = (long) OVERHEAD_BYTES + message.readableBytes();
        if (pendingBytes.addAndGet(bytes) > MAX_PENDING_BYTES) {
            regulateReading();
        }
        Runnable task = () -> {
            handle(from, message);
            if (pendingBytes.getAndAdd(-bytes) > MAX_PENDING_BYTES) {
                Transport.execute(loop, this::regulateReading);
            }
        };
        if (!Transport.execute(thread, task)) {
            message.release();
        }
    }

    private void handle(Identity from, ByteBuf message) {
        int length = message.readableBytes();
        try {
            byte[] bytes = takeBytes(message);
            if (!thread.isShutdown()) {
                handler.received(from, bytes, length);
            }
        } catch (IOException e) {
            stats.invalidFrames.happened(peer.id + ", " + e);
        } catch (RuntimeException | Error e) {
            log.error("A message of {} bytes from node {} could not be handled", length, from.id(), e);
        }
    }

    private byte[] takeBytes(ByteBuf message) {
        try {
            int length = message.readableBytes();
            byte[] bytes = length <= array.length ? array : new byte[length];
            if (purpose == Purpose.REPLICATION && length <= Frames.MAX_BYTES) {
                array = bytes;
            }
            message.readBytes(bytes, 0, length);
            return bytes;
        } finally {
            message.release();
        }
    }

    /** Drops the messages that wait, and all later ones. Any thread. */
    void close() {
        thread.shutdown();
        Transport.execute(loop, () -> {
            if (connection != null) {
                connection.channel.close();
            }
        });
    }

    /** Waits until the handler has returned, but not beyond this time of {@link System#nanoTime}. Any thread. */
    void awaitClosed(long deadlineNs) throws InterruptedException {
        if (!runtime.await(thread::awaitTermination, deadlineNs - runtime.nanoTime())) {
            log.warn("A {} message from node {} is still being handled", purpose, peer.id);
        }
    }

    /** Joins the frames of one channel into messages, and writes the receipts. */
    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel channel;
        private final Identity from;
        private final long session;
        private final List<ByteBuf> frames = new ArrayList<>();
        private long next; // the number of the message that is arriving
        private long bytesSinceReceipt;
        private boolean isReceiptDue;
        private boolean hasFailed; // the decoders can still have frames after the channel is closed

        Connection(Channel channel, Identity from, long session, long firstMessage) {
            this.channel = channel;
            this.from = from;
            this.session = session;
            this.next = firstMessage;
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
            if (connection != this || hasFailed) {
                return;
            }
            boolean isCut = peer.isCut(LinkCut.INCOMING);
            if (isCut && purpose.isReliable()) {
                throw new IOException(Transport.LINK_IS_CUT);
            }
            if (frames.size() > Transport.MAX_MESSAGE_BYTES / Frames.MAX_BYTES) {
                throw new TooLongFrameException("a message of more than " + Transport.MAX_MESSAGE_BYTES + " bytes");
            }
            frames.add(frame.retain());
            bytesSinceReceipt += frame.readableBytes();
            if (frame.readableBytes() < Frames.MAX_BYTES) {
                ByteBuf message = Unpooled.wrappedBuffer(frames.toArray(ByteBuf[]::new));
                frames.clear();
                if (next++ < delivered || isCut) {
                    message.release();
                } else {
                    delivered = next;
                    deliver(from, message);
                }
            }
            if (bytesSinceReceipt >= RECEIPT_BYTES) {
                writeReceipt();
            }
        }

        @Override
        public void channelReadComplete(ChannelHandlerContext context) {
            scheduleReceipt(); // also for a part of a frame, since the link may be slow
        }

        void scheduleReceipt() {
            if (!isReceiptDue && channel.isActive()) {
                isReceiptDue = true;
                loop.schedule(this::writeDueReceipt, RECEIPT_MS, TimeUnit.MILLISECONDS);
            }
        }

        private void writeDueReceipt() {
            isReceiptDue = false;
            writeReceipt();
            if (!channel.config().isAutoRead()) {
                scheduleReceipt();
            }
        }

        private void writeReceipt() {
            bytesSinceReceipt = 0;
            if (channel.isWritable()) {
                channel.writeAndFlush(
                        Frames.of(Receipt.newBuilder().setReceived(next).build()));
            }
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            if (hasFailed || cause instanceof IOException) {
                log.debug("The {} connection from node {} has ended: {}", purpose, peer.id, cause.toString());
            } else {
                stats.invalidFrames.happened(peer.id + ", " + cause);
            }
            hasFailed = true;
            channel.close();
        }

        @Override
        public void handlerRemoved(ChannelHandlerContext context) {
            frames.forEach(ByteBuf::release);
            frames.clear();
        }
    }
}
