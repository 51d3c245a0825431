package dev.rondo.membership.security;

import dev.rondo.membership.proto.Hello;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;
import java.nio.ByteBuffer;

/** The frame of a {@link Hello}: four magic bytes, the length in two bytes, and the message. It never changes. */
public final class HelloCodec {

    public static final int HEADER_BYTES = Integer.BYTES + Short.BYTES;

    private static final int MAGIC = 0x524e444f; // "RNDO"
    private static final int MAX_BODY_BYTES = 1024;

    private HelloCodec() {}

    /** Returns the whole frame. */
    public static byte[] encode(Hello hello) {
        byte[] body = hello.toByteArray();
        return ByteBuffer.allocate(HEADER_BYTES + body.length)
                .putInt(MAGIC)
                .putShort((short) body.length)
                .put(body)
                .array();
    }

    /** Consumes a header, and returns the number of bytes that follow it. */
    public static int bodyLength(ByteBuffer header) throws ProtocolException {
        int magic = header.getInt();
        int length = Short.toUnsignedInt(header.getShort());
        if (magic != MAGIC || length > MAX_BODY_BYTES) {
            throw new ProtocolException("the first bytes are not those of a Rondo node");
        }
        return length;
    }

    /** Reads one frame, and no byte more. */
    public static Hello read(InputStream stream) throws IOException {
        DataInputStream in = new DataInputStream(stream);
        byte[] header = new byte[HEADER_BYTES];
        in.readFully(header);
        byte[] body = new byte[bodyLength(ByteBuffer.wrap(header))];
        in.readFully(body);
        return Hello.parseFrom(body);
    }
}
