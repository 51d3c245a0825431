package dev.rondo.compat.testkit.resp;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.ArrayList;
import java.util.List;

/**
 * A blocking connection to a RESP server that adds and hides nothing. It sends any command or raw bytes, and returns
 * every reply in the order of arrival, including push messages. Strings are binary-safe: one char per byte. Not
 * thread-safe. If a reply does not arrive within the timeout, {@link #read} throws an {@link UncheckedIOException}.
 */
public final class RespConnection implements Closeable {
    private static final int DEFAULT_TIMEOUT_MS = 30_000;
    private static final int BUFFER_BYTES = 64 * 1024;

    private final Streams streams;
    private final InputStream in;
    private final OutputStream out;
    private final ByteArrayOutputStream unsent = new ByteArrayOutputStream();
    private final byte[] buffer = new byte[BUFFER_BYTES];
    private int position;
    private int limit;
    private int timeoutMs;

    private RespConnection(Streams streams, int timeoutMs) throws IOException {
        this.streams = streams;
        this.in = streams.input();
        this.out = streams.output();
        this.timeoutMs = timeoutMs;
        streams.readTimeoutMs(timeoutMs);
    }

    /** Connects to a port on loopback. */
    public static RespConnection to(int port) {
        return to(port, DEFAULT_TIMEOUT_MS);
    }

    public static RespConnection to(int port, int timeoutMs) {
        return to(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMs);
    }

    public static RespConnection to(InetSocketAddress address, int timeoutMs) {
        Socket socket = new Socket();
        try {
            socket.connect(address, timeoutMs);
            socket.setTcpNoDelay(true);
            return new RespConnection(new SocketStreams(socket), timeoutMs);
        } catch (IOException e) {
            closeQuietly(socket, e);
            throw new UncheckedIOException("connect to " + address + ": " + e.getMessage(), e);
        }
    }

    /** Uses a socket that is already open, on the client's or the server's side. */
    public static RespConnection over(Socket socket) {
        try {
            socket.setTcpNoDelay(true);
            return over(new SocketStreams(socket), socket.getSoTimeout());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Uses any open connection, for instance a simulated one. */
    public static RespConnection over(Streams streams, int timeoutMs) {
        try {
            return new RespConnection(streams, timeoutMs);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends one command and returns the next reply. */
    public Reply command(String... args) {
        queue(List.of(args));
        flush();
        return read();
    }

    /** Queues a command. {@link #flush} sends all queued commands in one write. */
    public void queue(List<String> args) {
        putAscii("*" + args.size() + "\r\n");
        for (String arg : args) {
            putAscii("$" + arg.length() + "\r\n");
            unsent.writeBytes(arg.getBytes(ISO_8859_1));
            putAscii("\r\n");
        }
    }

    public void flush() {
        try {
            unsent.writeTo(out);
            unsent.reset();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sends bytes as they are, valid protocol or not. */
    public void sendRaw(String bytes) {
        sendRaw(bytes.getBytes(ISO_8859_1));
    }

    public void sendRaw(byte[] bytes) {
        flush();
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Reads the next reply, of any type. */
    public Reply read() {
        try {
            return parse();
        } catch (IOException e) {
            throw new UncheckedIOException(e.toString(), e);
        }
    }

    /** Whether anything arrives within this time. The end of the connection counts too. */
    public boolean hasMore(int withinMs) {
        if (position < limit) {
            return true;
        }
        try {
            streams.readTimeoutMs(withinMs);
            try {
                limit = Math.max(0, in.read(buffer));
                position = 0;
                return true;
            } catch (SocketTimeoutException nothing) {
                return false;
            } finally {
                streams.readTimeoutMs(timeoutMs);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the server closes the connection, within the timeout, without sending anything more. */
    public boolean isClosedByServer() {
        try {
            return position == limit && in.read() < 0;
        } catch (IOException e) {
            return !(e instanceof SocketTimeoutException);
        }
    }

    public void timeoutMs(int timeoutMs) {
        try {
            streams.readTimeoutMs(timeoutMs);
            this.timeoutMs = timeoutMs;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Closes with a reset, which looks to the server like a client that died. */
    @Override
    public void close() {
        try {
            streams.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void putAscii(String text) {
        unsent.writeBytes(text.getBytes(ISO_8859_1));
    }

    private Reply parse() throws IOException {
        Reply.Type type = Reply.Type.of(nextByte());
        String line = line();
        if (type.isAggregate()) {
            return aggregate(type, Integer.parseInt(line));
        }
        return switch (type) {
            case BULK, BLOB_ERROR, VERBATIM -> Reply.of(type, line.equals("-1") ? null : blob(Integer.parseInt(line)));
            default -> Reply.of(type, line);
        };
    }

    private Reply aggregate(Reply.Type type, int length) throws IOException {
        if (length < 0) {
            return Reply.of(type, (String) null);
        }
        int count = type == Reply.Type.MAP || type == Reply.Type.ATTRIBUTE ? 2 * length : length;
        List<Reply> items = new ArrayList<>(Math.min(count, 1024));
        for (int i = 0; i < count; i++) {
            items.add(parse());
        }
        return Reply.of(type, items);
    }

    private String blob(int length) throws IOException {
        byte[] bytes = new byte[length];
        int done = 0;
        while (done < length) {
            fillIfEmpty();
            int chunk = Math.min(length - done, limit - position);
            System.arraycopy(buffer, position, bytes, done, chunk);
            position += chunk;
            done += chunk;
        }
        if (nextByte() != '\r' || nextByte() != '\n') {
            throw new IOException("a blob of " + length + " bytes does not end in CRLF");
        }
        return new String(bytes, ISO_8859_1);
    }

    private String line() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int b = nextByte(); b != '\r'; b = nextByte()) {
            line.append((char) b);
        }
        if (nextByte() != '\n') {
            throw new IOException("CR without LF after: " + Escaped.plain(line.toString()));
        }
        return line.toString();
    }

    private int nextByte() throws IOException {
        fillIfEmpty();
        return buffer[position++] & 0xff;
    }

    private void fillIfEmpty() throws IOException {
        if (position < limit) {
            return;
        }
        limit = in.read(buffer);
        position = 0;
        if (limit <= 0) {
            limit = 0;
            throw new EOFException("the server closed the connection");
        }
    }

    private static void closeQuietly(Socket socket, IOException cause) {
        try {
            socket.close();
        } catch (IOException e) {
            cause.addSuppressed(e);
        }
    }
}
