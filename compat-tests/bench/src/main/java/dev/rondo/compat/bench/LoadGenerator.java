package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.resp.Reply;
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
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/**
 * Plays the users of a {@link Load} on one thread, so that it leaves most of the processor time to the server. In a
 * cluster, it sends each request to the node of its slot, and follows MOVED.
 *
 * <p>If the target needs a {@link Confirmation}, one follows all writes that leave a connection together. They count as
 * answered when it is.
 */
final class LoadGenerator implements Generator {
    private static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(TIMEOUT_S);
    private static final int POLL_MS = 1000;
    private static final int SLOTS = 16384;

    /** A user with its present request. */
    private static final class Player {
        final Load.User user;
        final Map<Integer, Link> linksByPort;
        Load.Request request;
        Load.Answer answer = Load.Answer.NONE;
        long sentAtNs;

        Player(Load.User user, Map<Integer, Link> linksByPort) {
            this.user = user;
            this.linksByPort = linksByPort;
            request = user.next(Load.Answer.NONE);
        }
    }

    private final class Link {
        /** It grows to hold one request of each of its users. */
        ByteBuffer out = ByteBuffer.allocateDirect(Wire.MAX_WORDS_BYTES);

        final ByteBuffer in = ByteBuffer.allocateDirect(2 * Wire.MAX_MESSAGE_BYTES);
        final Queue<Player> waiting = new ArrayDeque<>();
        /** One for each request of a confirmation. */
        final List<Player> confirmers = target.confirmation().requests().stream()
                .map(request -> new Player(last -> request, Map.of()))
                .toList();
        /** Their writes have replies, but the confirmation has none yet. */
        final Queue<Player> unconfirmed = new ArrayDeque<>();

        boolean needsConfirmation;
        final SocketChannel channel;
        final SelectionKey key;

        Link(int port) throws IOException {
            channel = SocketChannel.open(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true).configureBlocking(false);
            key = channel.register(selector, SelectionKey.OP_READ, this);
        }

        void add(Player player) {
            int mostBytes = Wire.MAX_WORDS_BYTES + player.request.valueBytes();
            if (out.remaining() < mostBytes) {
                out = ByteBuffer.allocateDirect(2 * (out.position() + mostBytes))
                        .put(out.flip());
            }
            Wire.write(player.request, out);
            waiting.add(player);
            inFlight++;
        }
    }

    private final Target target;
    private final Load load;
    /** One port for all keys, or the port of each slot. */
    private final List<Integer> ports;

    private final Selector selector;
    private final List<Player> players = new ArrayList<>();
    private final List<Link> links = new ArrayList<>();
    private final Set<Link> unflushed = new LinkedHashSet<>();
    private final Histogram latenciesNs = new Histogram(3);
    private Load.Hits hitsBefore;
    private int inFlight;
    private long answeredAtNs;

    LoadGenerator(Target target, Load load, Clients clients) {
        this.target = target;
        this.load = load;
        ports = portsOf(target);
        hitsBefore = load.hits();
        for (int i = 0; i < clients.users(); i++) {
            boolean isFirst = i % clients.usersPerConnection() == 0;
            players.add(new Player(load.newUser(), isFirst ? new HashMap<>() : players.get(i - 1).linksByPort));
        }
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<Integer> portsOf(Target target) {
        int port = target.port().getAsInt();
        if (target.protocol() != Target.Protocol.CLUSTER) {
            return List.of(port);
        }
        List<Integer> ports = new ArrayList<>(Collections.nCopies(SLOTS, port));
        for (Reply range : target.server().ask("CLUSTER", "SLOTS").asList()) {
            List<Reply> fields = range.asList();
            List<Integer> slots = ports.subList(
                    (int) fields.get(0).asLong(), (int) fields.get(1).asLong() + 1);
            Collections.fill(slots, (int) fields.get(2).asList().get(1).asLong());
        }
        return ports;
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
    public Turn takeTurn(double seconds) {
        long endNs = System.nanoTime() + (long) (seconds * 1e9);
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
                    Link link = (Link) key.attachment();
                    if (key.isWritable()) {
                        unflushed.add(link);
                    }
                    receive(link, isDone);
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
        return ports.size() == 1 ? 0 : KeySlot.of(Ascii.bytes(player.request.key()));
    }

    private void send(Player player) throws IOException {
        Integer port = ports.get(routeOf(player));
        Link link = player.linksByPort.get(port);
        if (link == null) {
            link = new Link(port);
            links.add(link);
            player.linksByPort.put(port, link);
        }
        link.add(player);
        link.needsConfirmation |= needsConfirmation(player);
        unflushed.add(link);
    }

    private boolean needsConfirmation(Player player) {
        return target.confirmation() != Confirmation.NONE && !player.request.isRead();
    }

    private void flush() throws IOException {
        for (Link link : unflushed) {
            if (link.needsConfirmation) {
                link.confirmers.forEach(link::add);
                link.needsConfirmation = false;
            }
            link.channel.write(link.out.flip());
            link.key.interestOps(SelectionKey.OP_READ | (link.out.hasRemaining() ? SelectionKey.OP_WRITE : 0));
            link.out.compact();
        }
        unflushed.clear();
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
            player.answer = Wire.answer(in, start, end);
            if (link.confirmers.contains(player)) {
                boolean isLast = link.confirmers.indexOf(player) == link.confirmers.size() - 1;
                while (isLast && !link.unconfirmed.isEmpty()) {
                    finish(link.unconfirmed.remove(), isDone);
                }
            } else if (needsConfirmation(player)) {
                link.unconfirmed.add(player);
            } else {
                finish(player, isDone);
            }
        }
        in.position(start).compact();
    }

    private void finish(Player player, BooleanSupplier isDone) throws IOException {
        latenciesNs.recordValue(answeredAtNs - player.sentAtNs);
        player.request = player.user.next(player.answer);
        player.sentAtNs = answeredAtNs;
        if (!isDone.getAsBoolean()) {
            send(player);
        }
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
        Figures figures = Figures.of(latenciesNs, load.hits().percentSince(hitsBefore));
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
