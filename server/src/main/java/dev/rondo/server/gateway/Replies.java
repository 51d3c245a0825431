package dev.rondo.server.gateway;

import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ProtocolException;
import dev.rondo.server.resp.ReplyScanner;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Reads the encoded replies of nodes, as far as the gateway has to combine them. Pure functions. */
final class Replies {
    private Replies() {}

    static boolean isError(byte[] reply) {
        return reply.length > 0 && reply[0] == '-';
    }

    /** The elements of an array or a similar reply, still encoded. Empty if the reply has none. */
    static List<byte[]> elements(byte[] reply) {
        int end = headerEnd(reply);
        if (reply[0] != '*' && reply[0] != '~' && reply[0] != '%' || reply[1] == '-') {
            return List.of();
        }
        List<byte[]> elements = new ArrayList<>();
        ReplyScanner scanner = new ReplyScanner();
        scanner.moveBy(end);
        int from = end;
        try {
            while (from < reply.length && scanner.isComplete(reply, reply.length)) {
                elements.add(Arrays.copyOfRange(reply, from, scanner.position()));
                from = scanner.position();
            }
        } catch (ProtocolException e) { // the link has scanned the same bytes before
            throw new IllegalStateException(e);
        }
        return elements;
    }

    /** An array with these encoded elements. */
    static byte[] array(List<byte[]> elements) {
        int size = elements.stream().mapToInt(element -> element.length).sum();
        ReplyWriter writer = new ReplyWriter(size + 16);
        writer.array(elements.size());
        elements.forEach(writer::raw);
        return writer.toByteArray();
    }

    /** The number in an integer reply, or in a bulk string of digits. */
    static long number(byte[] reply) {
        byte[] text = reply[0] == ':' ? line(reply) : text(reply);
        return Ascii.isLong(text) ? Ascii.toLong(text) : 0;
    }

    static byte[] integer(long value) {
        return Ascii.bytes(":" + value + "\r\n");
    }

    private static byte[] line(byte[] reply) {
        return Arrays.copyOfRange(reply, 1, headerEnd(reply) - 2);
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

    /** The index after the bulk string or null that starts at {@code from}. */
    static int stringEnd(byte[] reply, int from) {
        int end = lineEnd(reply, from);
        if (reply[from] == '_' || reply[from + 1] == '-') {
            return end;
        }
        int length = 0;
        for (int i = from + 1; i < end - 2; i++) {
            length = 10 * length + reply[i] - '0';
        }
        return end + length + 2;
    }

    private static int headerEnd(byte[] reply) {
        return lineEnd(reply, 0);
    }

    /** The index after the line that starts at {@code from}. */
    static int lineEnd(byte[] reply, int from) {
        int end = from;
        while (reply[end] != '\n') {
            end++;
        }
        return end + 1;
    }
}
