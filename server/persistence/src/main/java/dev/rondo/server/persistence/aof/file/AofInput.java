package dev.rondo.server.persistence.aof.file;

import dev.rondo.server.rdb.Crc64;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads a file through a buffer of fixed size, from any offset. Used by one thread at a time. */
final class AofInput {
    static final int END = -1;
    private static final int BUFFER_BYTES = 1 << 18;

    private final FileChannel file;
    private final long size;
    private final byte[] buffer;
    private long bufferOffset; // offset in the file of the first byte in the buffer
    private int at;
    private int limit;

    AofInput(FileChannel file, long offset) throws IOException {
        this.file = file;
        this.size = file.size();
        this.bufferOffset = offset;
        this.buffer = new byte[(int) Math.min(BUFFER_BYTES, size)];
    }

    long size() {
        return size;
    }

    /** The offset of the next byte. */
    long position() {
        return bufferOffset + at;
    }

    long remaining() {
        return size - position();
    }

    void position(long offset) {
        if (offset >= bufferOffset && offset <= bufferOffset + limit) {
            at = (int) (offset - bufferOffset);
        } else {
            bufferOffset = offset;
            at = 0;
            limit = 0;
        }
    }

    /** Returns the next byte, or {@link #END}. */
    int read() throws IOException {
        return at < limit || fill() ? buffer[at++] & 0xff : END;
    }

    /** Returns the next byte without consuming it, or {@link #END}. */
    int peek() throws IOException {
        return at < limit || fill() ? buffer[at] & 0xff : END;
    }

    /** Reads into an empty buffer. Returns false at the end of the file. */
    private boolean fill() throws IOException {
        bufferOffset += at;
        at = 0;
        limit = (int) Math.min(buffer.length, size - bufferOffset);
        if (limit <= 0) {
            limit = 0;
            return false;
        }
        readFully(buffer, 0, limit, bufferOffset);
        return true;
    }

    private void readFully(byte[] into, int from, int to, long offset) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(into, from, to - from);
        while (bytes.hasRemaining()) {
            // The JDK copies through a direct buffer of the same size, so no single read may be large.
            bytes.limit(Math.min(to, bytes.position() + BUFFER_BYTES));
            if (file.read(bytes, offset + bytes.position() - from) < 0) {
                throw new EOFException("the file was cut while it was read");
            }
            bytes.limit(to);
        }
    }

    /** Reads {@code length} bytes, which must be there. */
    byte[] read(int length) throws IOException {
        byte[] result = new byte[length];
        int buffered = Math.min(length, limit - at);
        System.arraycopy(buffer, at, result, 0, buffered);
        at += buffered;
        if (buffered < length) {
            readFully(result, buffered, length, position());
            position(position() + length - buffered);
        }
        return result;
    }

    /** Returns the checksum of the next {@code length} bytes, which must be there, and consumes them. */
    long checksum(long length) throws IOException {
        long checksum = 0;
        for (long left = length; left > 0; ) {
            if (at == limit) {
                fill();
            }
            int count = (int) Math.min(left, limit - at);
            checksum = Crc64.update(checksum, buffer, at, at + count);
            at += count;
            left -= count;
        }
        return checksum;
    }
}
