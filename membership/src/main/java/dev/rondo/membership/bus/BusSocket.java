package dev.rondo.membership.bus;

import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;

/**
 * A connection of the bus, as JGroups sees it. Only reading blocks. A thread of its own connects, runs the handshake,
 * writes and closes.
 *
 * <p>JGroups connects on the thread that sends heartbeats to all members, and closes on the thread that installs a
 * view, even with {@code non_blocking_sends}. With an {@code SSLSocket}, one frozen peer would stop both threads.
 *
 * <p>This class overrides only the methods that JGroups calls. Thread-safe.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized")
final class BusSocket extends Socket {

    /** A connection is closed if its peer lets more than this pile up. JGroups sends the lost messages again. */
    static final int MAX_QUEUED_BYTES = 8 << 20;

    private static final int HANDSHAKE_TIMEOUT_MS = 5000;

    /** How long a closed socket may take to send the rest of its queue. */
    private static final int LINGER_MS = 1000;

    private static final byte[] END = {};
    private static final byte[] GOODBYE =
            ByteBuffer.allocate(Integer.BYTES).putInt(Connection.GRACEFUL_CLOSE).array();

    /** The result of a handshake: the bus address of a node of this cluster, and the streams from and to it. */
    record Session(IpAddress peer, InputStream in, OutputStream out) {}

    interface Handshake {
        Session run(Socket tcp) throws IOException;
    }

    private final BusSocketFactory factory;
    private final Socket tcp;
    private final CompletableFuture<Session> session = new CompletableFuture<>();
    private final CompletableFuture<Boolean> released = new CompletableFuture<>();
    private final BlockingQueue<byte[]> queue = new LinkedBlockingQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final InputStream input = new Input();
    private volatile InetSocketAddress remote = new InetSocketAddress(0);
    private volatile boolean isClosed;

    BusSocket(BusSocketFactory factory, Socket tcp) {
        this.factory = factory;
        this.tcp = tcp;
    }

    @Override
    public void connect(SocketAddress address, int timeoutMs) {
        start(address, unconnected -> factory.call(unconnected, remote, timeoutMs));
    }

    /** Starts the thread. The result completes when the handshake has succeeded or failed. */
    CompletableFuture<Session> start(SocketAddress address, Handshake handshake) {
        remote = (InetSocketAddress) address;
        abortUnlessDone(session, HANDSHAKE_TIMEOUT_MS);
        factory.opened(this);
        Thread thread = new Thread(() -> run(handshake), "rondo-bus-writer-" + remote);
        thread.setDaemon(true);
        thread.start();
        return session;
    }

    private void run(Handshake handshake) {
        try {
            tcp.setTcpNoDelay(true);
            Session established = handshake.run(tcp);
            tcp.setSoTimeout(factory.silenceMs());
            if (session.complete(established)) {
                writeQueue(established.out);
            }
            abort();
        } catch (IOException | InterruptedException | RuntimeException e) {
            factory.failed(remote, e);
            abortSoon(); // the reader has yet to find out whether the peer has said goodbye
        } catch (Error e) {
            abort();
            throw e;
        }
    }

    @SuppressWarnings("ReferenceEquality")
    private void writeQueue(OutputStream out) throws IOException, InterruptedException {
        while (true) {
            byte[] bytes = queue.poll(2L * factory.silenceMs(), TimeUnit.MILLISECONDS);
            if (bytes == END) {
                return;
            }
            // During a view change, JGroups can forget a connection without closing it. Then nothing comes any more.
            if (bytes == null || Arrays.equals(bytes, GOODBYE)) {
                isClosed = true; // first, because the peer hangs up in response
                out.write(GOODBYE);
                return;
            }
            out.write(bytes);
            queuedBytes.addAndGet(-bytes.length);
        }
    }

    /** Always says goodbye, or the peer would suspect this node. JGroups does not when a member leaves its view. */
    @Override
    public void close() {
        isClosed = true;
        queue.add(GOODBYE);
        abortSoon();
    }

    private void abortSoon() {
        session.cancel(false);
        abortUnlessDone(released, LINGER_MS);
    }

    /** The JDK's own timeouts would leave a thread behind in a JVM that embeds the node. */
    private void abortUnlessDone(CompletableFuture<?> step, int timeoutMs) {
        NodeRuntime.system()
                .orTimeout(step, TimeUnit.MILLISECONDS.toNanos(timeoutMs))
                .whenComplete((result, failure) -> {
                    if (failure != null) {
                        abort();
                    }
                });
    }

    /** Closes the TCP socket at once. Closing the TLS socket would wait for the writer and for the peer. */
    void abort() {
        isClosed = true;
        released.complete(true);
        Util.close(tcp);
        queue.add(END);
        factory.released(this);
    }

    /** Whether a process listens at this address and has taken the call, even if it does not answer. */
    boolean reaches(IpAddress address) {
        return tcp.isConnected() && remote.equals(address.getSocketAddress())
                || session.handle((done, failure) -> done != null && done.peer.equals(address))
                        .getNow(false);
    }

    @Override
    public InputStream getInputStream() {
        return input;
    }

    private final class Input extends InputStream {
        private boolean hasHeardPeer; // until then, the peer may have given up the handshake

        @Override
        public int read() throws IOException {
            return Byte.toUnsignedInt(readNBytes(1)[0]);
        }

        /** Reports every end as a {@link SocketException}, which JGroups does not log. */
        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            try {
                int count = session.join().in.read(bytes, offset, length);
                if (count >= 0) {
                    hasHeardPeer = true;
                    return count;
                }
            } catch (SocketTimeoutException | CompletionException | CancellationException e) {
                throw new SocketException("no connection to " + remote + ": " + e);
            } catch (IOException e) {
                factory.failed(remote, e);
            }
            if (hasHeardPeer && !isClosed) { // JGroups would not have read on after a goodbye
                factory.closedByPeer(session.join().peer);
            }
            throw new SocketException("the connection to " + remote + " has ended");
        }
    }

    @Override
    public OutputStream getOutputStream() {
        return new OutputStream() {
            @Override
            public void write(int value) {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) {
                if (queuedBytes.addAndGet(length) <= MAX_QUEUED_BYTES) {
                    queue.add(Arrays.copyOfRange(bytes, offset, offset + length));
                } else if (!isClosed) {
                    factory.failed(remote, new ProtocolException("the peer does not read what it is sent"));
                    abort();
                }
            }
        };
    }

    @Override
    public boolean isConnected() {
        return true;
    }

    @Override
    public boolean isClosed() {
        return isClosed;
    }

    @Override
    public InetAddress getInetAddress() {
        return remote.getAddress();
    }

    @Override
    public int getPort() {
        return remote.getPort();
    }

    @Override
    public String toString() {
        return tcp.toString();
    }

    // This class sets the options of the TCP socket itself. The inherited methods would open a second socket.

    @Override
    public void setKeepAlive(boolean on) {}

    @Override
    public void setTcpNoDelay(boolean on) {}

    @Override
    public void setSoTimeout(int timeoutMs) {}

    @Override
    public int getSoTimeout() {
        return factory.silenceMs();
    }
}
