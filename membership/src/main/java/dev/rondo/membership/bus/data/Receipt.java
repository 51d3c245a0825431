package dev.rondo.membership.bus.data;

import java.io.IOException;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/**
 * The frame that the receiver of a session sends back. Without an answer, it is the frame of
 * {@link DataConnection#writeNumber}.
 *
 * @param received the number of messages that the receiver has
 * @param answer the bytes that were given to {@link DataLinks#answer}; empty if there are none
 */
record Receipt(long received, ByteBuffer answer) {

    void writeTo(DataConnection connection) throws IOException {
        byte[] frame = ByteBuffer.allocate(Long.BYTES + answer.remaining())
                .putLong(received)
                .put(answer.duplicate())
                .array();
        connection.write(frame, frame.length);
    }

    /** Reads the next frame. The answer is valid until the connection is read again. */
    static Receipt readFrom(DataConnection connection) throws IOException {
        ByteBuffer frame = connection.read();
        if (frame.remaining() < Long.BYTES) {
            throw new ProtocolException("a frame of " + frame.remaining() + " bytes in place of a receipt");
        }
        return new Receipt(frame.getLong(), frame);
    }
}
