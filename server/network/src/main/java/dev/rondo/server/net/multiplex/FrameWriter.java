package dev.rondo.server.net.multiplex;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Collects the frames of all streams of a link. They leave together at the end of the event loop's round, with one
 * system call and few TLS records. Confined to that loop.
 */
final class FrameWriter {
    private static final int FIRST_BYTES = 4 * 1024;
    /** So many bytes leave at once. Then the link's writability tells whether there is room for more. */
    private static final int SPILL_BYTES = 32 * 1024;

    private final Channel link;
    private final Runnable endOfRound = this::endRound;
    private @Nullable ByteBuf frames;
    private boolean isFlushDue;

    FrameWriter(Channel link) {
        this.link = link;
    }

    /** Adds a frame without a body. */
    void add(FrameType type, long stream, int size) {
        begin(type, stream, size);
    }

    /** Adds a frame with the next bytes of {@code data}. */
    void addData(long stream, ByteBuf data, int size) {
        if (begin(FrameType.DATA, stream, size).writeBytes(data, size).readableBytes() >= SPILL_BYTES) {
            flush();
        }
    }

    private ByteBuf begin(FrameType type, long stream, int size) {
        if (!isFlushDue) {
            link.eventLoop().execute(endOfRound);
            isFlushDue = true;
        }
        if (frames == null) {
            frames = link.alloc().ioBuffer(FIRST_BYTES);
        }
        return frames.writeByte(type.code()).writeLong(stream).writeInt(size);
    }

    private void endRound() {
        isFlushDue = false;
        flush();
    }

    void flush() {
        ByteBuf ready = frames;
        if (ready != null) {
            frames = null;
            link.writeAndFlush(ready, link.voidPromise());
        }
    }
}
