package dev.rondo.compat.bench;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/**
 * Sends SET and GET in turns at a fixed rate, whether replies come or not. A latency counts from the moment at which
 * the request was due. So a pause of the server counts for every request that it delays, unlike in redis-benchmark (no
 * "coordinated omission"). The keys are those of redis-benchmark, and all must exist. Keeps one core busy, and is for
 * one thread.
 */
final class PacedLoad implements AutoCloseable {
    private static final int CONNECTIONS = 50;
    private static final int KEY_DIGITS = 12;
    private static final String KEY = "$16\r\nkey:" + "0".repeat(KEY_DIGITS) + "\r\n";
    private static final int KEY_END = "*3\r\n$3\r\nSET\r\n".length() + KEY.length() - 2;
    private static final int OK_BYTES = "+OK\r\n".length();
    private static final long PATIENCE_NS = 30_000_000_000L;

    /** Request number {@code n} goes to connection {@code n % CONNECTIONS}. */
    private static final class Link {
        final SocketChannel channel;
        int awaited; // the number of its oldest request without a reply
        int receivedBytes; // of that reply

        Link(SocketChannel channel) {
            this.channel = channel;
        }
    }

    private final Selector selector = Selector.open();
    private final List<Link> links = new ArrayList<>();
    private final SplittableRandom random = new SplittableRandom(1);
    private final ByteBuffer input = ByteBuffer.allocateDirect(1 << 16);
    private final ByteBuffer set;
    private final ByteBuffer get;
    private final int valueReplyBytes;
    private final int keys;
    private long[] timesNs = {}; // when each request was due, and then its latency
    private int answered;

    PacedLoad(int port, int keys, int dataBytes) throws IOException {
        this.keys = keys;
        String value = "$" + dataBytes + "\r\n" + "x".repeat(dataBytes) + "\r\n";
        valueReplyBytes = value.length();
        set = buffer("*3\r\n$3\r\nSET\r\n" + KEY + value);
        get = buffer("*2\r\n$3\r\nGET\r\n" + KEY);
        for (int i = 0; i < CONNECTIONS; i++) {
            SocketChannel channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            Link link = new Link(channel);
            links.add(link);
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            channel.register(selector, SelectionKey.OP_READ, link);
        }
    }

    private static ByteBuffer buffer(String text) {
        return ByteBuffer.allocateDirect(text.length()).put(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static boolean isSet(int request) {
        return request / CONNECTIONS % 2 == 0;
    }

    /**
     * Returns the latencies of all requests in nanoseconds, in ascending order.
     *
     * @throws IOException also if a reply does not come
     * @throws IllegalStateException if a reply is not as expected
     */
    @SuppressWarnings("ThreadPriorityCheck") // a sleep is too inexact for requests that are microseconds apart
    long[] run(int perSecond, Duration time) throws IOException {
        timesNs = new long[Math.toIntExact(perSecond * time.toMillis() / 1000)];
        answered = 0;
        for (int i = 0; i < CONNECTIONS; i++) {
            links.get(i).awaited = i;
        }
        Consumer<SelectionKey> receiver = key -> receive((Link) key.attachment());
        long beginNs = System.nanoTime();
        long lastNs = beginNs + time.toNanos() + PATIENCE_NS;
        for (int sent = 0; answered < timesNs.length; selector.selectNow(receiver)) {
            long nowNs = System.nanoTime();
            long dueNs = beginNs + sent * 1_000_000_000L / perSecond;
            if (nowNs - lastNs > 0) {
                throw new IOException((sent - answered) + " requests have no reply");
            }
            for (int burst = 0; burst < CONNECTIONS && sent < timesNs.length && dueNs - nowNs <= 0; burst++) {
                timesNs[sent] = dueNs;
                send(sent++);
                dueNs = beginNs + sent * 1_000_000_000L / perSecond;
            }
            Thread.yield(); // otherwise a server that Linux wakes on this core would wait for milliseconds
        }
        Arrays.sort(timesNs);
        return timesNs;
    }

    private void send(int number) throws IOException {
        ByteBuffer request = isSet(number) ? set : get;
        int key = random.nextInt(keys);
        for (int digit = 1; digit <= KEY_DIGITS; digit++, key /= 10) {
            request.put(KEY_END - digit, (byte) ('0' + key % 10));
        }
        links.get(number % CONNECTIONS).channel.write(request.clear());
        if (request.hasRemaining()) {
            throw new IOException("the server has stopped reading");
        }
    }

    private void receive(Link link) {
        int received = read(link);
        long nowNs = System.nanoTime();
        for (int at = 0; at < received; ) {
            boolean isSet = isSet(link.awaited);
            if (link.receivedBytes == 0 && (input.get(at) != (isSet ? '+' : '$') || isNullReply(at, received))) {
                throw new IllegalStateException("an error, or a missing key");
            }
            int missing = (isSet ? OK_BYTES : valueReplyBytes) - link.receivedBytes;
            int taken = Math.min(missing, received - at);
            at += taken;
            link.receivedBytes += taken;
            if (taken == missing) {
                timesNs[link.awaited] = nowNs - timesNs[link.awaited];
                link.awaited += CONNECTIONS;
                link.receivedBytes = 0;
                answered++;
            }
        }
    }

    private boolean isNullReply(int at, int received) {
        return at + 1 < received && input.get(at + 1) == '-';
    }

    private int read(Link link) {
        try {
            int received = link.channel.read(input.clear());
            if (received < 0) {
                throw new IOException("the server has closed a connection");
            }
            return received;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        for (Link link : links) {
            link.channel.close();
        }
        selector.close();
    }
}
