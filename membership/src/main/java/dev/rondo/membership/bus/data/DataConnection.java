package dev.rondo.membership.bus.data;

import java.io.Closeable;
import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/** A connection that carries frames. Its methods block. One thread may read while another one writes. */
public interface DataConnection extends Closeable {

    /** Connects to the other node. Only the calling side does this, before anything else. */
    void connect() throws IOException;

    /** Sends {@code bytes[0..length)} as one frame. */
    void write(byte[] bytes, int length) throws IOException;

    /** Returns the next frame, in a buffer with an array. It is valid until the next call. */
    ByteBuffer read() throws IOException;

    /** Whether the link from the called side to the calling one is broken on purpose, so that answers are dropped. */
    boolean dropsAnswers();

    /** Makes all running and later calls fail. Never blocks. Any thread. */
    @Override
    void close();

    /** Sends a frame with one number. */
    default void writeNumber(long number) throws IOException {
        write(ByteBuffer.allocate(Long.BYTES).putLong(number).array(), Long.BYTES);
    }

    /** Reads a frame with one number. */
    default long readNumber() throws IOException {
        ByteBuffer frame = read();
        if (frame.remaining() != Long.BYTES) {
            throw new ProtocolException("a frame of " + frame.remaining() + " bytes in place of a number");
        }
        return frame.getLong();
    }
}
