package dev.rondo.server.resp;

import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Decodes a reply in RESP2 or RESP3, one value after another. The reply must be complete and well-formed: a
 * {@link ReplyWriter} has written it, or a {@link ReplyScanner} has found its end. Confined to one thread.
 */
public final class ReplyReader {
    private static final int CRLF_BYTES = 2;

    private final byte[] bytes;
    private int position;

    public ReplyReader(byte[] bytes) {
        this.bytes = bytes;
    }

    /** The index of the next value. */
    public int position() {
        return position;
    }

    /** The first byte of the next value. */
    public char peekType() {
        return (char) bytes[position];
    }

    /** Reads a value that has one line, such as a simple string or an error. Returns it without the type. */
    public byte[] readLine() {
        int from = position + 1;
        return Arrays.copyOfRange(bytes, from, skipLine());
    }

    /**
     * Reads an integer, or the length of a string or an aggregate. The length of a RESP2 null is -1. A line without a
     * number gives 0.
     */
    public long readNumber() {
        int from = position + 1;
        int to = skipLine();
        return Ascii.isLong(bytes, from, to) ? Ascii.toLong(bytes, from, to) : 0;
    }

    /** Reads the content of a string, after {@link #readNumber} has read its length. */
    public byte[] readContent(int length) {
        int from = position;
        position += length + CRLF_BYTES;
        return Arrays.copyOfRange(bytes, from, from + length);
    }

    /** Reads a bulk string that is not null, or a verbatim string with its format. */
    public byte[] readString() {
        return readContent((int) readNumber());
    }

    /** Reads a value with all its elements, and leaves it encoded. The result shares the bytes of the reply. */
    public ByteBuffer readEncoded() {
        int from = position;
        ReplyScanner scanner = new ReplyScanner();
        scanner.moveBy(from);
        try {
            if (!scanner.isComplete(bytes, bytes.length)) {
                throw new IllegalStateException("the reply is incomplete");
            }
        } catch (ProtocolException e) {
            throw new IllegalStateException(e);
        }
        position = scanner.position();
        return ByteBuffer.wrap(bytes, from, position - from);
    }

    /** Moves to the next line. Returns where the text of the present line ends. */
    private int skipLine() {
        int end = ReplyScanner.lineEnd(bytes, position, bytes.length);
        position = end + CRLF_BYTES;
        return end;
    }
}
