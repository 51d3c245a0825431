package dev.rondo.server.net;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.resp.ReplyWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The replies and messages that one client has not taken yet, in order. They pass up to three places:
 *
 * <ol>
 *   <li>Messages from other threads wait in a {@link PushQueue}.
 *   <li>{@link HeldOutput} keeps what may not leave yet, and what the socket has no room for.
 *   <li>Netty's outbound buffer has what was written to the channel.
 * </ol>
 *
 * <p>Confined to the connection's event loop, unless a method says otherwise.
 */
final class ClientOutput {
    /** Size at which the replies of a batch are handed to the socket, even if the batch goes on. */
    static final int SPILL_BYTES = 64 * 1024;
    /** Maximum size of replies that go to the socket in one piece. The last reply usually crosses the size above. */
    private static final int MAX_DIRECT_BYTES = 2 * SPILL_BYTES;
    /** Maximum number of chunks of held output in a row. Then the loop serves other clients. */
    private static final int CHUNKS_AT_ONCE = 4;

    private final NodeRuntime runtime;
    final PushQueue pushes = new PushQueue();

    private final ChannelHandlerContext context;
    private final NetworkStats stats;
    private final Runnable whenChunkLeft;
    private final HeldOutput held;
    private long sentBytes;
    private boolean chunkUnderWay;
    private boolean discards;
    private volatile long chunkSentAtNs;
    private volatile OutputLimit limit = OutputLimit.NONE;
    private long overSoftLimitSinceNs;

    /** @param whenChunkLeft must see to it that {@link #chunkSent} and {@link #release} are called later */
    ClientOutput(NodeRuntime runtime, ChannelHandlerContext context, NetworkStats stats, Runnable whenChunkLeft) {
        this.runtime = runtime;
        this.chunkSentAtNs = runtime.nanoTime();
        this.context = context;
        this.stats = stats;
        this.whenChunkLeft = whenChunkLeft;
        this.held = new HeldOutput(stats.shared);
    }

    long sentBytes() {
        return sentBytes;
    }

    // ---- sending ----

    /**
     * Copies replies to the socket. They leave with the next flush.
     *
     * @return false if nothing was written, because the replies are large or other output waits
     */
    boolean tryWrite(ReplyWriter reply) {
        if (discards || reply.size() > MAX_DIRECT_BYTES || reply.hasReferences() || !held.isEmpty() || !isKeepingUp()) {
            return false;
        }
        stats.sent(reply.size());
        sentBytes += reply.size();
        ByteBuf bytes = context.alloc().ioBuffer(reply.size()).writeBytes(reply.array(), 0, reply.size());
        context.write(bytes, context.voidPromise());
        return true;
    }

    /** Whether the socket has taken almost all output so far. */
    private boolean isKeepingUp() {
        ChannelOutboundBuffer queue = queue();
        return queue == null || queue.totalPendingWriteBytes() <= SPILL_BYTES;
    }

    void flush() {
        if (!discards) {
            context.flush();
        }
    }

    /** Called when the socket has closed. Replies still wait for their turn, and are then dropped. */
    void discardFromNow() {
        discards = true;
    }

    /** Whether so little output waits that further requests may run. */
    boolean hasRoom() {
        return discards ? held.bytes() <= SPILL_BYTES : context.channel().isWritable();
    }

    /** Adds replies that {@link #release} sends once their hold is settled. */
    void hold(Hold hold) {
        held.add(hold);
    }

    /** Adds output that {@link #release} sends behind all earlier output. The array must not change. */
    void hold(byte[] bytes) {
        held.add(bytes);
    }

    /** Sends the held output that may leave now, as far as the client takes it. */
    void release() {
        if (discards) {
            held.discardSettled();
            return;
        }
        for (int chunks = 1; !chunkUnderWay && context.channel().isActive(); chunks++) {
            ByteBuf chunk = held.next(context.alloc()::ioBuffer);
            if (chunk == null) {
                break;
            }
            stats.sent(chunk.readableBytes());
            sentBytes += chunk.readableBytes();
            ChannelFuture sent = context.writeAndFlush(chunk);
            if (!sent.isDone() || chunks == CHUNKS_AT_ONCE) {
                chunkUnderWay = true;
                sent.addListener(done -> whenChunkLeft.run());
            }
        }
        held.limit(context.channel());
    }

    /** Lets {@link #release} go on with the next chunk. */
    void chunkSent() {
        chunkUnderWay = false;
        chunkSentAtNs = runtime.nanoTime();
    }

    /** Closes the socket after it has taken what was written. Held output is not waited for. */
    void closeWhenSent() {
        context.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
    }

    /** Drops all output. Must be called when the connection has ended. */
    void clear() {
        pushes.clear();
        held.clear();
    }

    /** See {@link HeldOutput#dropLargeStrings}. */
    void dropLargeStrings() {
        held.dropLargeStrings();
    }

    // ---- what is left to send ----

    /** See {@link HeldOutput#addedHolds}. */
    long addedHolds() {
        return held.addedHolds();
    }

    /** See {@link HeldOutput#releasedHolds}. */
    long releasedHolds() {
        return held.releasedHolds();
    }

    /** See {@link HeldOutput#awaitsCommit}. */
    boolean awaitsCommit() {
        return held.awaitsCommit();
    }

    boolean hasHeld() {
        return !held.isEmpty();
    }

    /** Whether much output waits, and only the client's reading can change that. */
    boolean isSocketFull() {
        ChannelOutboundBuffer queue = queue();
        return queue != null && !queue.isWritable() && !queue.isEmpty();
    }

    /** When {@link #chunkSent} was last called, by {@link System#nanoTime}. Any thread may call it. */
    long chunkSentAtNs() {
        return chunkSentAtNs;
    }

    /** Bytes in all three places. Any thread may call it. */
    long pendingBytes() {
        return smallBytes() + large().bytes();
    }

    /** Any thread may call it. */
    LargeOutput large() {
        return held.large();
    }

    /** As {@link #pendingBytes}, without the {@link #large} arrays. */
    long smallBytes() {
        ChannelOutboundBuffer queue = queue();
        return pushes.bytes() + held.smallBytes() + (queue == null ? 0 : queue.totalPendingWriteBytes());
    }

    /** The number of buffers that wait in Netty's queue. Any thread may call it. */
    int pendingPieces() {
        ChannelOutboundBuffer queue = queue();
        return queue == null ? 0 : queue.size();
    }

    /** Netty's queue; null once the socket is closed. */
    private @Nullable ChannelOutboundBuffer queue() {
        return context.channel().unsafe().outboundBuffer();
    }

    // ---- the limit ----

    /** Any thread may call it. */
    void limit(OutputLimit newLimit) {
        limit = newLimit;
    }

    /** Whether the messages in {@link #pushes} alone are too much. Any thread may call it. */
    boolean arePushesOverLimit() {
        return limit.isOverHard(pushes.bytes());
    }

    /** Whether too much output is unread. The time of the soft limit starts at the first call that sees too much. */
    boolean isOverLimit() {
        OutputLimit present = limit;
        if (present.isNone()) {
            return false;
        }
        long pending = pendingBytes();
        long nowNs = runtime.nanoTime();
        if (!present.isOverSoft(pending)) {
            overSoftLimitSinceNs = 0;
        } else if (overSoftLimitSinceNs == 0) {
            overSoftLimitSinceNs = nowNs;
        }
        return present.isOver(pending, overSoftLimitSinceNs == 0 ? 0 : nowNs - overSoftLimitSinceNs);
    }
}
