package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.Measurement;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;

/**
 * Sends SET, GET or a mix as redis-benchmark does: each connection sends a group of requests, and waits for all
 * replies. But the caller says which keys go to which port. With {@code --cluster}, redis-benchmark uses one slot of
 * each node, so its keys are not those of a plain run. GET needs keys that exist. For one thread.
 */
final class PipelinedLoad {
    /** The name of the test with one SET for ten GETs, which is the default of memtier_benchmark. */
    static final String MIX = "MIX";

    private static final int MIX_PERIOD = 11;
    private static final int KEY_BYTES = 16;
    private static final int TIMEOUT_MS = 30_000;
    private static final double NS_PER_MS = 1e6;

    /** A port of this machine, and the numbers of the keys for it. */
    record Target(int port, int[] keys) {}

    private final List<Target> targets;
    private final int connections;
    private final int depth;
    private final String value;
    private final SplittableRandom random = new SplittableRandom(1);

    /** The targets get the connections in turns. */
    PipelinedLoad(List<Target> targets, int connections, int depth, int dataBytes) {
        this.targets = targets;
        this.connections = connections;
        this.depth = depth;
        this.value = "$" + dataBytes + "\r\n" + "x".repeat(dataBytes) + "\r\n";
    }

    /** The key with this number, as redis-benchmark names it. */
    static String key(int number) {
        return Pipelines.padded("key:", number, KEY_BYTES);
    }

    /**
     * Runs "SET", "GET" or {@link #MIX}. A latency is that of a whole group.
     *
     * @throws IllegalStateException if a reply is not as expected, or does not come
     */
    Measurement run(String test, int requests) {
        List<SocketChannel> channels = new ArrayList<>();
        try (Selector selector = Selector.open()) {
            Run run = new Run(groupsOf(test), Math.max(connections, requests / depth));
            try {
                for (int i = 0; i < connections; i++) {
                    Target target = targets.get(i % targets.size());
                    SocketChannel channel =
                            SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), target.port));
                    channels.add(channel);
                    channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
                    channel.register(selector, SelectionKey.OP_READ, new Link(channel, target.keys, i));
                }
                return run.measure(selector);
            } finally {
                for (SocketChannel channel : channels) {
                    channel.close();
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The groups that each connection sends in turns. */
    private List<Group> groupsOf(String test) {
        if (!test.equals(MIX)) {
            return List.of(new Group(place -> test.equals("SET")));
        }
        return IntStream.range(0, MIX_PERIOD)
                .mapToObj(turn -> new Group(place -> (turn * depth + place) % MIX_PERIOD == 0))
                .toList();
    }

    /** Requests that are sent together, and the replies that they must get. */
    private final class Group {
        final ByteBuffer requests;
        final ByteBuffer replies;
        final int[] keyEnds = new int[depth];

        Group(IntPredicate isSetAt) {
            StringBuilder sent = new StringBuilder();
            StringBuilder expected = new StringBuilder();
            for (int place = 0; place < depth; place++) {
                boolean isSet = isSetAt.test(place);
                sent.append(isSet ? "*3\r\n$3\r\nSET" : "*2\r\n$3\r\nGET");
                keyEnds[place] =
                        sent.append("\r\n$" + KEY_BYTES + "\r\n").append(key(0)).length();
                sent.append("\r\n").append(isSet ? value : "");
                expected.append(isSet ? "+OK\r\n" : value);
            }
            requests = ByteBuffer.allocateDirect(sent.length()).put(Ascii.bytes(sent.toString()));
            replies = ByteBuffer.wrap(Ascii.bytes(expected.toString()));
        }
    }

    private static final class Link {
        final SocketChannel channel;
        final int[] keys;
        long sentAtNs;
        int receivedBytes;
        int turn;

        Link(SocketChannel channel, int[] keys, int turn) {
            this.turn = turn;
            this.channel = channel;
            this.keys = keys;
        }
    }

    private final class Run {
        private final List<Group> groups;
        private final ByteBuffer input;
        private final long[] latenciesNs;
        private int sent;
        private int answered;

        Run(List<Group> groups, int count) {
            this.groups = groups;
            input = ByteBuffer.allocateDirect(depth * value.length());
            latenciesNs = new long[count];
        }

        private Group groupOf(Link link) {
            return groups.get(link.turn % groups.size());
        }

        Measurement measure(Selector selector) throws IOException {
            long beginNs = System.nanoTime();
            for (SelectionKey key : selector.keys()) {
                send((Link) key.attachment());
            }
            while (answered < latenciesNs.length) {
                if (selector.select(TIMEOUT_MS) == 0) {
                    throw new IllegalStateException((sent - answered) + " groups of requests have no reply");
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    receive((Link) key.attachment());
                }
                selector.selectedKeys().clear();
            }
            double seconds = (System.nanoTime() - beginNs) / 1e9;
            Arrays.sort(latenciesNs);
            return new Measurement(
                    (double) answered * depth / seconds,
                    latenciesNs[answered / 2] / NS_PER_MS,
                    latenciesNs[(int) (answered * 0.99)] / NS_PER_MS);
        }

        private void send(Link link) throws IOException {
            link.turn++;
            ByteBuffer group = groupOf(link).requests.clear();
            for (int keyEnd : groupOf(link).keyEnds) {
                int key = link.keys[random.nextInt(link.keys.length)];
                for (int digit = 1; digit <= KEY_BYTES - "key:".length(); digit++, key /= 10) {
                    group.put(keyEnd - digit, (byte) ('0' + key % 10));
                }
            }
            sent++;
            link.sentAtNs = System.nanoTime();
            link.channel.write(group);
            if (group.hasRemaining()) {
                throw new IllegalStateException("a group of requests does not fit into the socket");
            }
        }

        private void receive(Link link) throws IOException {
            ByteBuffer expected = groupOf(link).replies;
            int received = link.channel.read(input.clear().limit(expected.capacity() - link.receivedBytes));
            if (received < 0 || !input.flip().equals(expected.slice(link.receivedBytes, received))) {
                throw new IllegalStateException("an error, a missing key, or a closed connection");
            }
            link.receivedBytes += received;
            if (link.receivedBytes == expected.capacity()) {
                link.receivedBytes = 0;
                latenciesNs[answered++] = System.nanoTime() - link.sentAtNs;
                if (sent < latenciesNs.length) {
                    send(link);
                }
            }
        }
    }
}
