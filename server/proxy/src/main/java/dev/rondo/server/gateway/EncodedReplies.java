package dev.rondo.server.gateway;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyReader;
import dev.rondo.server.resp.ReplyWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the encoded replies of nodes, as far as the gateway has to combine them. Pure functions. */
final class EncodedReplies {
    private EncodedReplies() {}

    static boolean isError(byte[] reply) {
        return reply.length > 0 && reply[0] == '-';
    }

    static boolean isInteger(byte[] reply) {
        return reply.length > 0 && reply[0] == ':';
    }

    /** The elements of an array or a similar reply, still encoded. Empty if the reply has none. */
    static List<byte[]> elements(byte[] reply) {
        return slices(reply).stream()
                .map(slice -> Arrays.copyOfRange(reply, slice.position(), slice.limit()))
                .toList();
    }

    /** As {@link #elements}, without copying them. */
    static List<ByteBuffer> slices(byte[] reply) {
        if (reply.length == 0 || reply[0] != '*' && reply[0] != '~' && reply[0] != '%' || reply[1] == '-') {
            return List.of();
        }
        List<ByteBuffer> elements = new ArrayList<>();
        ReplyReader reader = new ReplyReader(reply);
        reader.readNumber();
        while (reader.position() < reply.length) {
            elements.add(reader.readEncoded());
        }
        return elements;
    }

    /** A reply with a new beginning, followed by the bytes of another reply from an index on. */
    static byte[] withHead(String head, byte[] reply, int from) {
        byte[] whole = Arrays.copyOf(Ascii.bytes(head), head.length() + reply.length - from);
        System.arraycopy(reply, from, whole, head.length(), reply.length - from);
        return whole;
    }

    /** An array with these encoded elements. */
    static byte[] array(List<byte[]> elements) {
        return array(elements.size(), elements.stream().map(ByteBuffer::wrap).toList());
    }

    /** An array of {@code count} elements. Each slice has any number of them, encoded. */
    static byte[] array(long count, List<ByteBuffer> slices) {
        byte[] header = Ascii.bytes("*" + count + "\r\n");
        long sizeBytes =
                header.length + slices.stream().mapToLong(ByteBuffer::remaining).sum();
        ByteBuffer whole = ByteBuffer.allocate(Math.toIntExact(sizeBytes)).put(header);
        slices.forEach(whole::put);
        return whole.array();
    }

    /** The number in an integer reply, or the number of elements of an array. */
    static long number(byte[] reply) {
        return new ReplyReader(reply).readNumber();
    }

    static byte[] integer(long value) {
        return Ascii.bytes(":" + value + "\r\n");
    }

    /** The content of a bulk string, or of text with a format (RESP3). Empty for null. */
    static byte[] text(byte[] reply) {
        int from = headerEnd(reply) + (reply[0] == '=' ? "txt:".length() : 0);
        return from >= reply.length ? new byte[0] : Arrays.copyOfRange(reply, from, reply.length - 2);
    }

    /** Replaces the content of a bulk string, or of text with a format. */
    static byte[] withText(byte[] reply, byte[] text) {
        ReplyWriter writer = new ReplyWriter(text.length + 32);
        writer.resp3(reply[0] == '=');
        writer.verbatim("txt", text);
        return writer.toByteArray();
    }

    static boolean isNull(byte[] reply) {
        return reply[0] == '_' || (reply[0] == '$' || reply[0] == '*') && reply[1] == '-';
    }

    /** The index after the first line. */
    static int headerEnd(byte[] reply) {
        ReplyReader reader = new ReplyReader(reply);
        reader.readNumber();
        return reader.position();
    }
}
