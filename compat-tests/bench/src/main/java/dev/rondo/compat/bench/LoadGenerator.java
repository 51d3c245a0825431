package dev.rondo.compat.bench;

import dev.rondo.server.keyspace.KeySlot;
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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * Plays the users of a {@link Load}. Each user waits for its reply. Sixteen users share a connection to each node, as
 * the threads of an application do in Lettuce. With a connection for each user, the system calls would cost the
 * generator as much as the server.
 */
final class LoadGenerator implements Generator {
    /** The usual number of users. */
    static final int USERS = 128;

    private static final int USERS_PER_CONNECTION = 16;
    private static final long TIMEOUT_NS = 30_000_000_000L;
    private static final int POLL_MS = 1000;
    private static final double NS_PER_MS = 1e6;

    /** A user with its present request. */
    private static final class Player {
        final Load.User user;
        final Map<Integer, Link> linksByPort;
        Load.Request request;
        long sentAtNs;

        Player(Load.User user, Map<Integer, Link> linksByPort) {
            this.user = user;
            this.linksByPort = linksByPort;
            request = user.next(Load.Answer.NONE);
        }
    }

    private final class Link {
        final ByteBuffer out = ByteBuffer.allocateDirect(USERS_PER_CONNECTION * Wire.MAX_MESSAGE_BYTES);
        final ByteBuffer in = ByteBuffer.allocateDirect(2 * Wire.MAX_MESSAGE_BYTES);
        final Queue<Player> waiting = new ArrayDeque<>();
        final SocketChannel channel;
        final SelectionKey key;

        Link(int port) throws IOException {
            channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            key = channel.register(selector, SelectionKey.OP_READ, this);
        }
    }

    private final Target target;
    private final Load load;
    private final long turnNs;
    private final List<Integer> ports;
    private final Selector selector;
    private final List<Player> players = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private final Histogram latenciesNs = new Histogram(3);
    private Load.Hits hitsBefore;
    private int inFlight;
    private long answeredAtNs;

    LoadGenerator(Target target, Load load, int users, double turnSeconds) {
        this.target = target;
        this.load = load;
        turnNs = (long) (turnSeconds * 1e9);
        ports = new ArrayList<>(target.ports());
        hitsBefore = load.hits();
        for (int i = 0; i < users; i++) {
            players.add(new Player(
                    load.newUser(), i % USERS_PER_CONNECTION == 0 ? new HashMap<>() : players.get(i - 1).linksByPort));
        }
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** For callers that only use {@link #runUntil}. */
    LoadGenerator(Target target, Load load) {
        this(target, load, USERS, 0);
    }

    @Override
    public Target target() {
        return target;
    }

    @Override
    public boolean isFilled() {
        return load.isFilled();
    }

    @Override
    public Turn takeTurn() {
        long endNs = System.nanoTime() + turnNs;
        return runUntil(() -> answeredAtNs - endNs >= 0);
    }

    /**
     * Lets the users work until a condition holds, and waits for the last replies.
     *
     * @throws IllegalStateException if a reply is an error other than MOVED, or does not come
     */
    Turn runUntil(BooleanSupplier isDone) {
        long before = latenciesNs.getTotalCount();
        long startNs = System.nanoTime();
        answeredAtNs = startNs;
        try {
            for (Player player : players) {
                player.sentAtNs = System.nanoTime();
                send(player);
            }
            flush();
            while (inFlight > 0) {
                selector.select(POLL_MS);
                for (SelectionKey key : selector.selectedKeys()) {
                    receive((Link) key.attachment(), isDone);
                    flush();
                }
                selector.selectedKeys().clear();
                if (System.nanoTime() - answeredAtNs > TIMEOUT_NS) {
                    throw new IllegalStateException(target.name() + " does not answer " + inFlight + " requests");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Turn(latenciesNs.getTotalCount() - before, (System.nanoTime() - startNs) / 1e9);
    }

    private int routeOf(Player player) {
        return ports.size() == 1
                ? 0
                : KeySlot.of(Ascii.bytes(player.request.words().get(1)));
    }

    private void send(Player player) throws IOException {
        Integer port = ports.get(routeOf(player));
        Link link = player.linksByPort.get(port);
        if (link == null) {
            link = new Link(port);
            links.add(link);
            player.linksByPort.put(port, link);
        }
        Wire.write(player.request, link.out);
        link.waiting.add(player);
        inFlight++;
    }

    private void flush() throws IOException {
        for (Link link : links) {
            if (link.out.position() > 0) {
                link.channel.write(link.out.flip());
                link.key.interestOps(SelectionKey.OP_READ | (link.out.hasRemaining() ? SelectionKey.OP_WRITE : 0));
                link.out.compact();
            }
        }
    }

    private void receive(Link link, BooleanSupplier isDone) throws IOException {
        ByteBuffer in = link.in;
        if (link.channel.read(in) < 0) {
            throw new IOException(
                    target.name() + " has closed a connection" + target.server().tail());
        }
        long nowNs = System.nanoTime();
        int start = 0;
        for (int end = Wire.end(in.flip(), 0); end != Wire.INCOMPLETE; start = end, end = Wire.end(in, start)) {
            Player player = link.waiting.remove();
            inFlight--;
            String error = Wire.error(in, start, end);
            if (error != null) {
                redirect(player, error);
                continue;
            }
            answeredAtNs = nowNs;
            latenciesNs.recordValue(nowNs - player.sentAtNs);
            player.request = player.user.next(Wire.answer(in, start, end));
            player.sentAtNs = nowNs;
            if (!isDone.getAsBoolean()) {
                send(player);
            }
        }
        in.position(start).compact();
    }

    private void redirect(Player player, String error) throws IOException {
        if (!error.startsWith("MOVED ") || ports.size() == 1) {
            throw new IllegalStateException(target.name() + " answers " + player.request.words() + " with " + error);
        }
        ports.set(routeOf(player), Integer.valueOf(error.substring(error.lastIndexOf(':') + 1)));
        send(player);
    }

    @Override
    public Figures takeFigures() {
        Figures figures = new Figures(
                latenciesNs.getValueAtPercentile(99.9) / NS_PER_MS,
                latenciesNs.getMaxValueAsDouble() / NS_PER_MS,
                load.hits().percentSince(hitsBefore));
        latenciesNs.reset();
        hitsBefore = load.hits();
        return figures;
    }

    @Override
    public void close() {
        try (selector) {
            for (Link link : links) {
                link.channel.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
