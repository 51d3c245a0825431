package dev.rondo.server.transport;

import dev.rondo.membership.bus.LinkCut;
import dev.rondo.server.transport.proto.TransportProtos.Receipt;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoop;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.util.concurrent.Future;
import java.io.IOException;
import java.net.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the messages of one purpose to one node. It connects when a message waits, and writes only while the channel is
 * writable. Messages are numbered from 0, and the receiver's receipts say how many it has.
 *
 * <p>A connection is replaced if a receipt is overdue. TCP alone would need minutes to notice a firewall, and up to two
 * minutes to resume after a long split.
 *
 * <p>Any thread may call {@link #send}, {@link #close} and the methods that take a sign. All else runs on one event
 * loop.
 */
final class MessageSender {
    private static final Logger log = LoggerFactory.getLogger(MessageSender.class);

    /** Frames are added to a write until it has this size. */
    private static final int BATCH_BYTES = 16 * 1024;

    private static final long CHECK_MS = 500;

    /** Silence is counted in checks, so a process that stood still does not blame the other node. */
    private static final int MAX_SILENT_CHECKS = 5;

    private static final long FIRST_PAUSE_MS = 25;
    private static final long MAX_PAUSE_MS = 400;

    /** A dead node leaves the view before so many calls fail. */
    private static final int FAILURES_TO_WARN = 25;

    private enum State {
        IDLE,
        /** Calls the node, or pauses before the next call. */
        CONNECTING,
        OPEN,
        CLOSED
    }

    private final Peer peer;
    private final Purpose purpose;
    private final EventLoop loop;
    private final LongFunction<Future<Channel>> connector;
    private final TransportStats stats;

    /** The size of both queues, and of the messages on their way to the loop. */
    private final AtomicLong queuedBytes = new AtomicLong();

    private final AtomicBoolean hasAdvanced = new AtomicBoolean();
    private final AtomicBoolean wasDisconnected = new AtomicBoolean();
    private final Deque<ByteBuf> unwritten = new ArrayDeque<>();
    private final Deque<ByteBuf> unconfirmed = new ArrayDeque<>(); // only for a reliable purpose
    private State state = State.IDLE;
    private @Nullable Connection connection; // in the state OPEN
    private long written;
    private long confirmed;
    private int failures; // since the last receipt

    /** @param connector opens a channel on {@code loop}, given the number of its first message */
    MessageSender(
            Peer peer, Purpose purpose, EventLoop loop, LongFunction<Future<Channel>> connector, TransportStats stats) {
        this.peer = peer;
        this.purpose = purpose;
        this.loop = loop;
        this.connector = connector;
        this.stats = stats;
    }

    /**
     * Queues a message. Returns false, and never calls {@code message}, if the queue is full or the loop has ended.
     *
     * @param sizeBytes about the size of the message
     */
    boolean send(long sizeBytes, Supplier<ByteBuf> message) {
        if (queuedBytes.get() >= purpose.maxQueuedBytes()) {
            stats.overflows.happened(purpose + " for node " + peer.id);
            return false;
        }
        queuedBytes.addAndGet(sizeBytes);
        return Transport.execute(loop, () -> {
            queuedBytes.addAndGet(-sizeBytes);
            enqueue(message.get());
        });
    }

    /** See {@link Transport#takeAdvanced}. */
    boolean takeAdvanced() {
        return hasAdvanced.getAndSet(false);
    }

    /** See {@link Transport#takeDisconnected}. */
    boolean takeDisconnected() {
        return wasDisconnected.getAndSet(false);
    }

    private void enqueue(ByteBuf message) {
        if (state == State.CLOSED || !purpose.isReliable() && peer.isCut(LinkCut.OUTGOING)) {
            message.release();
            return;
        }
        queuedBytes.addAndGet(message.readableBytes());
        unwritten.add(message);
        if (connection != null) {
            connection.writeSoon();
        } else if (state == State.IDLE) {
            connect();
        }
    }

    private void connect() {
        if (state == State.CLOSED) {
            return;
        }
        if (unwritten.isEmpty()) {
            state = State.IDLE;
            return;
        }
        state = State.CONNECTING;
        Future<Channel> call = connector.apply(written);
        call.addListener(done -> {
            if (call.isSuccess()) {
                opened(call.getNow());
            } else if (state != State.CLOSED) {
                retry(String.valueOf(call.cause().getMessage()));
            }
        });
    }

    private void opened(Channel channel) {
        if (state == State.CLOSED) {
            channel.close();
            return;
        }
        state = State.OPEN;
        connection = new Connection(channel);
        channel.pipeline().addLast(Frames.decoder(Frames.MAX_HANDSHAKE_BYTES), connection);
        connection.write();
    }

    private void retry(String reason) {
        if (++failures == FAILURES_TO_WARN && peer.member != null) {
            log.warn("Node {} is a member, but takes no {} connection: {}", peer.id, purpose, reason);
        } else {
            log.debug("No {} connection to node {}: {}", purpose, peer.id, reason);
        }
        if (purpose.isReliable()) {
            while (!unconfirmed.isEmpty()) {
                unwritten.addFirst(unconfirmed.removeLast());
            }
            written = confirmed;
        } else {
            discard(unwritten, unwritten.size());
            confirmed = written;
        }
        state = State.CONNECTING;
        connection = null;
        loop.schedule(this::connect, Math.min(MAX_PAUSE_MS, FIRST_PAUSE_MS * failures), TimeUnit.MILLISECONDS);
    }

    private void discard(Deque<ByteBuf> queue, long count) {
        for (long i = 0; i < count; i++) {
            ByteBuf message = queue.remove();
            queuedBytes.addAndGet(-message.readableBytes());
            message.release();
        }
    }

    /** Drops the messages that can't be written now, and all later ones. */
    void close() {
        Transport.execute(loop, () -> {
            Connection last = connection;
            if (last != null) {
                last.write();
            }
            state = State.CLOSED;
            connection = null;
            discard(unwritten, unwritten.size());
            discard(unconfirmed, unconfirmed.size());
            if (last != null) {
                last.channel.close();
            }
        });
    }

    /** Writes messages to one channel, and reads its receipts. Does nothing once it is replaced. */
    private final class Connection extends SimpleChannelInboundHandler<ByteBuf> {
        private final Channel channel;
        private int offset; // in the first unwritten message
        private boolean isWriteDue;
        private boolean isCheckDue;
        private int silentChecks;
        private boolean hasReceipt;

        Connection(Channel channel) {
            this.channel = channel;
        }

        /** Writes after the tasks that wait on the loop. So a busy loop makes fewer, larger writes, and catches up. */
        void writeSoon() {
            if (!isWriteDue) {
                isWriteDue = Transport.execute(loop, this::write);
            }
        }

        void write() {
            isWriteDue = false;
            if (peer.isCut(LinkCut.OUTGOING)) {
                fail(Transport.LINK_IS_CUT);
                return;
            }
            while (connection == this && channel.isWritable() && !unwritten.isEmpty()) {
                ByteBuf batch = channel.alloc().ioBuffer();
                while (batch.readableBytes() < BATCH_BYTES && !unwritten.isEmpty()) {
                    addFrame(batch);
                }
                channel.write(batch).addListener(ChannelFutureListener.FIRE_EXCEPTION_ON_FAILURE);
            }
            channel.flush();
            scheduleCheck();
        }

        private void addFrame(ByteBuf batch) {
            ByteBuf message = unwritten.element();
            int length = Math.min(Frames.MAX_BYTES, message.readableBytes() - offset);
            batch.writeInt(length).writeBytes(message, offset, length);
            offset += length;
            if (length < Frames.MAX_BYTES) {
                peer.sentMessages.increment();
                peer.sentBytes.add(offset);
                offset = 0;
                written++;
                if (purpose.isReliable()) {
                    unconfirmed.add(unwritten.remove());
                } else {
                    discard(unwritten, 1);
                }
            }
        }

        @Override
        public void channelWritabilityChanged(ChannelHandlerContext context) {
            if (channel.isWritable()) {
                writeSoon(); // not inside a flush, and after the other channels of the loop
            }
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) throws IOException {
            if (connection != this) {
                return;
            }
            long received = Receipt.parseFrom(frame.nioBuffer()).getReceived();
            if (received < confirmed || received > written) {
                throw new ProtocolException("a receipt for " + received + " of " + written + " messages");
            }
            if (purpose.isReliable()) {
                discard(unconfirmed, received - confirmed);
            }
            if (hasReceipt) { // the handshake alone earns the first one
                hasAdvanced.set(true);
            }
            hasReceipt = true;
            confirmed = received;
            silentChecks = 0;
            failures = 0;
        }

        private boolean awaitsReceipt() {
            return connection == this && (confirmed < written || !unwritten.isEmpty());
        }

        private void scheduleCheck() {
            if (!isCheckDue && awaitsReceipt()) {
                isCheckDue = true;
                loop.schedule(this::check, CHECK_MS, TimeUnit.MILLISECONDS);
            }
        }

        private void check() {
            isCheckDue = false;
            if (awaitsReceipt() && ++silentChecks >= MAX_SILENT_CHECKS) {
                fail("it does not answer");
            }
            scheduleCheck();
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            ended("it was closed");
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            ended(cause.toString());
        }

        private void ended(String reason) {
            if (connection == this) {
                wasDisconnected.set(true);
            }
            fail(reason);
        }

        private void fail(String reason) {
            if (connection != this) {
                return;
            }
            if (awaitsReceipt()) {
                stats.brokenConnections.increment();
                log.info("The {} connection to node {} is broken: {}", purpose, peer.id, reason);
            }
            retry(reason);
            if (channel.isOpen()) {
                channel.config().setOption(ChannelOption.SO_LINGER, 0); // the kernel must not deliver old bytes later
                channel.close();
            }
        }
    }
}
