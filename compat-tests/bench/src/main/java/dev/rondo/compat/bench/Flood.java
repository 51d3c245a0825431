package dev.rondo.compat.bench;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * One connection that keeps an event loop busy with SET or GET, and takes little processor time itself. It sends blocks
 * of requests that were encoded before. One block always waits while the server answers another. For one thread at a
 * time.
 */
final class Flood implements AutoCloseable {
    /** Two blocks and their replies must fit into the buffers of the server, because one thread writes and reads. */
    private static final int BLOCK_REQUESTS = 1000;

    private static final int TIMEOUT_MS = 30_000;
    private static final String VALUE = bulk("x".repeat(100));

    private final Socket socket;
    private final List<byte[]> blocks = new ArrayList<>();
    private final byte[] expected;
    private final byte[] input;
    private int next;

    /** Connects to a port of this machine. It uses the keys in turns. For GET, they must have been set by a flood. */
    Flood(int port, boolean isSet, List<String> keys) throws IOException {
        for (int first = 0; first < keys.size(); first += BLOCK_REQUESTS) {
            StringBuilder block = new StringBuilder();
            for (int i = first; i < first + BLOCK_REQUESTS; i++) {
                String key = bulk(keys.get(i % keys.size()));
                block.append(isSet ? "*3\r\n" + bulk("SET") + key + VALUE : "*2\r\n" + bulk("GET") + key);
            }
            blocks.add(Ascii.bytes(block.toString()));
        }
        expected = Ascii.bytes((isSet ? "+OK\r\n" : VALUE).repeat(BLOCK_REQUESTS));
        input = new byte[expected.length];
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** Sends a request for each key. Fails like {@link #run}. */
    void useEachKey() throws IOException {
        for (int i = 0; i < blocks.size(); i++) {
            send();
            receive();
        }
    }

    /**
     * Sends requests for some time, and returns their number.
     *
     * @throws IllegalStateException if a reply is not as expected
     * @throws UncheckedIOException if a reply does not come
     */
    long run(Duration time) {
        long endNs = System.nanoTime() + time.toNanos();
        try {
            long sent = 1;
            send();
            while (System.nanoTime() - endNs < 0) {
                send();
                sent++;
                receive();
            }
            receive();
            return sent * BLOCK_REQUESTS;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void send() throws IOException {
        socket.getOutputStream().write(blocks.get(next));
        next = (next + 1) % blocks.size();
    }

    private void receive() throws IOException {
        int received = socket.getInputStream().readNBytes(input, 0, input.length);
        if (!Arrays.equals(input, 0, received, expected, 0, expected.length)) {
            throw new IllegalStateException("an error, a missing key, or a closed connection");
        }
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
