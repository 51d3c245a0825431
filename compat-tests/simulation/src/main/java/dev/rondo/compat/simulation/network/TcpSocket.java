package dev.rondo.compat.simulation.network;

import static java.util.Objects.requireNonNull;

import dev.rondo.compat.simulation.kernel.Scheduler;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One end of a TCP connection, as the operating system has it. No method waits. Bytes arrive in order or not at all,
 * and a lost segment is sent again after a time that doubles.
 */
final class TcpSocket {

    enum State {
        CONNECTING,
        OPEN,
        REFUSED,
        RESET,
        CLOSED
    }

    private static final long FIRST_SYN_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long FIRST_TIMEOUT_NS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long MAX_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(120);

    /** What a sender may have under way without any acknowledgement. */
    private static final int INITIAL_WINDOW_BYTES = 14_600;

    /** One of so many segments arrives in two parts. */
    private static final int SPLIT_ODDS = 50;

    private final Network network;
    private final Scheduler scheduler;
    private final Host host;
    final InetSocketAddress local;
    final InetSocketAddress remote;

    private State state = State.CONNECTING;
    private @Nullable TcpSocket peer;
    private Runnable whenChanged = () -> {};

    private final Queue<ByteBuffer> unsent = new ArrayDeque<>(); // an empty segment ends the output
    private int unreadBytes; // of all that this end has written
    private int unacknowledgedBytes;
    private boolean isSending;
    private boolean isOutputShut;
    private long timeoutNs = FIRST_TIMEOUT_NS;

    private final Queue<ByteBuffer> received = new ArrayDeque<>();
    private int inputBytes;
    private boolean hasReceivedFin;

    private TcpSocket(Network network, Host host, InetSocketAddress local, InetSocketAddress remote) {
        this.network = network;
        this.scheduler = network.scheduler();
        this.host = host;
        this.local = local;
        this.remote = remote;
        host.sockets.add(this);
    }

    /** Begins to connect. A host that does not exist never answers. */
    static TcpSocket connect(Network network, Host from, String address, int port) {
        Host to = network.host(address);
        InetSocketAddress remote = to == null
                ? InetSocketAddress.createUnresolved(address, port)
                : new InetSocketAddress(to.address(), port);
        TcpSocket socket = new TcpSocket(network, from, from.nextEphemeralAddress(), remote);
        if (to != null) {
            socket.shakeHands(to, 0, FIRST_SYN_TIMEOUT_NS);
        }
        return socket;
    }

    private void shakeHands(Host to, long delayNs, long retryNs) {
        scheduler.after(delayNs + network.latencyNs(host, to) + network.latencyNs(to, host), () -> {
            if (state != State.CONNECTING) {
                return;
            }
            ListeningSocket listener = to.listeners.get(remote.getPort());
            if (!network.connects(host, to)) {
                shakeHands(to, retryNs, 2 * retryNs);
            } else if (listener == null) {
                change(State.REFUSED);
            } else {
                TcpSocket accepted = new TcpSocket(network, to, /* local= */ remote, /* remote= */ local);
                accepted.peer = this;
                accepted.state = State.OPEN;
                peer = accepted;
                listener.connected(accepted);
                change(State.OPEN);
            }
        });
    }

    private void change(State next) {
        state = next;
        whenChanged.run();
    }

    State state() {
        return state;
    }

    /** Sets what is called when the state has changed, input has come, or there is room for output again. */
    void whenChanged(Runnable action) {
        whenChanged = action;
    }

    // ---- output ----

    /** The number of bytes that {@link #write} takes now. */
    int room() {
        return network.bufferBytes() - unreadBytes;
    }

    /** Takes the array over. It must not be empty, and must fit into the {@link #room}. */
    void write(byte[] bytes) throws IOException {
        if (state != State.OPEN || isOutputShut) {
            throw new IOException("Broken pipe");
        }
        scheduler.record(Arrays.hashCode(bytes));
        unreadBytes += bytes.length;
        send(ByteBuffer.wrap(bytes));
    }

    void shutdownOutput() {
        if (state == State.OPEN && !isOutputShut) {
            isOutputShut = true;
            send(ByteBuffer.allocate(0));
        }
    }

    private void send(ByteBuffer segment) {
        unsent.add(segment);
        if (!isSending) {
            isSending = true;
            transmitAfter(0);
        }
    }

    private void transmitAfter(long delayNs) {
        scheduler.after(delayNs + network.latencyNs(host, requireNonNull(peer).host), this::transmit);
    }

    private void transmit() {
        TcpSocket other = requireNonNull(peer);
        boolean isAcknowledged = network.passes(other.host, host, 0);
        unacknowledgedBytes = isAcknowledged ? 0 : unacknowledgedBytes;
        while (!unsent.isEmpty() && host.isOn()) {
            ByteBuffer segment = unsent.element();
            if (!network.passes(host, other.host, segment.remaining()) || unacknowledgedBytes >= INITIAL_WINDOW_BYTES) {
                retransmit();
                return;
            }
            timeoutNs = FIRST_TIMEOUT_NS;
            unacknowledgedBytes += isAcknowledged ? 0 : segment.remaining();
            if (segment.remaining() > 1 && scheduler.random().nextInt(SPLIT_ODDS) == 0) {
                int length = scheduler.random().nextInt(1, segment.remaining());
                other.receive(segment.slice(segment.position(), length));
                segment.position(segment.position() + length);
                transmitAfter(0);
                return;
            }
            other.receive(unsent.remove());
        }
        isSending = false;
    }

    private void retransmit() {
        if (state == State.CLOSED && timeoutNs == MAX_TIMEOUT_NS) {
            unsent.clear(); // nobody has the socket any more
        }
        transmitAfter(timeoutNs);
        timeoutNs = Math.min(MAX_TIMEOUT_NS, 2 * timeoutNs);
    }

    // ---- input ----

    private void receive(ByteBuffer segment) {
        if (state != State.OPEN) {
            if (segment.hasRemaining()) {
                sendReset();
            }
            return;
        }
        if (segment.hasRemaining()) {
            received.add(segment);
            inputBytes += segment.remaining();
        } else {
            hasReceivedFin = true;
        }
        whenChanged.run();
    }

    boolean hasInput() {
        return !received.isEmpty();
    }

    int inputBytes() {
        return inputBytes;
    }

    /** Whether the peer has ended its output, and all of it was read. */
    boolean isAtEnd() {
        return hasReceivedFin && received.isEmpty();
    }

    /** Moves input into the buffer, as far as there is some and it fits. */
    void read(ByteBuffer into) {
        int bytes = 0;
        while (into.hasRemaining() && !received.isEmpty()) {
            ByteBuffer segment = received.element();
            int length = Math.min(into.remaining(), segment.remaining());
            into.put(segment.slice(segment.position(), length));
            segment.position(segment.position() + length);
            bytes += length;
            if (!segment.hasRemaining()) {
                received.remove();
            }
        }
        inputBytes -= bytes;
        requireNonNull(peer).wasRead(bytes);
    }

    private void wasRead(int bytes) {
        boolean wasFull = room() == 0;
        unreadBytes -= bytes;
        if (wasFull) {
            whenChanged.run();
        }
    }

    // ---- the end ----

    /** Sends what is written, and then the end. With unread input, it resets the connection, as Linux does. */
    void close() {
        if (!host.isOn() || hasInput()) {
            abort();
        } else {
            shutdownOutput();
            forget();
        }
    }

    /** Drops what is written, and resets the connection. */
    void abort() {
        unsent.clear();
        if (state == State.OPEN && host.isOn()) {
            sendReset();
        }
        forget();
    }

    private void forget() {
        state = State.CLOSED;
        whenChanged = () -> {};
        received.clear();
        host.sockets.remove(this);
    }

    private void sendReset() {
        TcpSocket other = requireNonNull(peer);
        scheduler.after(network.latencyNs(host, other.host), () -> {
            if (host.isOn() && network.passes(host, other.host, 0)) {
                other.reset();
            } else if (other.state == State.OPEN && other.unreadBytes > 0) { // it repeats its unacknowledged bytes
                scheduler.after(other.timeoutNs, this::sendReset);
                other.timeoutNs = Math.min(MAX_TIMEOUT_NS, 2 * other.timeoutNs);
            }
        });
    }

    void resetBothEnds() {
        if (peer != null) {
            reset();
            peer.reset();
        }
    }

    private void reset() {
        unsent.clear();
        if (state == State.OPEN) {
            change(State.RESET);
        }
    }
}
