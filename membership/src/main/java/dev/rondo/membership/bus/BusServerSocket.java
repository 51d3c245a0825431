package dev.rondo.membership.bus;

import dev.rondo.membership.proto.Hello;
import dev.rondo.membership.security.HelloCodec;
import dev.rondo.runtime.NodeRuntime;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jgroups.blocks.cs.Connection;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Util;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listener of the bus. It gives JGroups only connections that have finished their handshake. JGroups would run one
 * handshake after the other on its only accepting thread, so a silent stranger could keep all nodes out. Thread-safe.
 */
final class BusServerSocket extends ServerSocket {

    /**
     * Maximum number of connections without a hello, and of those with a hello, which may be a recording. If there is
     * one more of a kind, the oldest of that kind is closed. A real node spends only a moment in each state.
     */
    static final int MAX_UNPROVEN = 128;

    private static final Logger LOG = LoggerFactory.getLogger(BusServerSocket.class);
    private static final int PAUSE_AFTER_FAILURE_MS = 100;
    private static final int MAX_ADDRESS_BYTES = 64;

    private final BusSocketFactory factory;
    private final Thread acceptor = new Thread(RestartingThreads.undying(this::acceptAll), "rondo-bus-acceptor");
    private final Queue<BusSocket> beforeHello = new ArrayBlockingQueue<>(MAX_UNPROVEN);
    private final Queue<BusSocket> afterHello = new ArrayBlockingQueue<>(MAX_UNPROVEN);
    private final BlockingQueue<BusSocket> proven = new ArrayBlockingQueue<>(MAX_UNPROVEN);
    private final RateLimitedWarning failures =
            new RateLimitedWarning(NodeRuntime.system(), LOG, "connections that the bus could not accept");

    BusServerSocket(BusSocketFactory factory) throws IOException {
        this.factory = factory;
    }

    @Override
    public void bind(SocketAddress address) throws IOException {
        bind(address, 2 * MAX_UNPROVEN);
        acceptor.setDaemon(true);
        acceptor.start();
    }

    private void acceptAll() {
        while (!isClosed()) {
            try {
                startHandshake(super.accept());
            } catch (IOException e) { // for example, no file handle is left
                if (!isClosed()) {
                    failures.happened(e.toString());
                    Util.sleep(PAUSE_AFTER_FAILURE_MS);
                }
            }
        }
    }

    private void startHandshake(Socket accepted) {
        BusSocket socket = new BusSocket(factory, accepted);
        admit(socket, beforeHello);
        socket.start(accepted.getRemoteSocketAddress(), tcp -> handshake(socket, tcp))
                .whenComplete((session, failure) -> {
                    beforeHello.remove(socket);
                    afterHello.remove(socket);
                    if (failure != null || !proven.offer(socket) || isClosed()) {
                        socket.abort();
                    }
                });
    }

    private BusSocket.Session handshake(BusSocket socket, Socket tcp) throws IOException {
        Hello hello = HelloCodec.read(tcp.getInputStream());
        beforeHello.remove(socket);
        admit(socket, afterHello);
        Socket secure = factory.answer(tcp, hello);
        DataInputStream in = new DataInputStream(new BufferedInputStream(secure.getInputStream()));
        return new BusSocket.Session(peekAddress(in), in, secure.getOutputStream());
    }

    /** Waits for the bytes that JGroups reads on its accepting thread: cookie, version, length, and the address. */
    private static IpAddress peekAddress(DataInputStream in) throws IOException {
        in.mark(MAX_ADDRESS_BYTES);
        in.skipNBytes(Connection.cookie.length + 2L * Short.BYTES);
        IpAddress address = new IpAddress();
        address.readFrom(in);
        in.reset();
        return address;
    }

    private static void admit(BusSocket socket, Queue<BusSocket> state) {
        while (!state.offer(socket)) {
            BusSocket oldest = state.poll();
            if (oldest != null) {
                oldest.abort();
            }
        }
    }

    /** JGroups ends the wait with an interrupt. */
    @Override
    public Socket accept() throws IOException {
        try {
            return proven.take();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the bus stops");
        }
    }

    @Override
    public void close() throws IOException {
        super.close();
        try {
            acceptor.join(); // the port is not free while this thread waits for a caller
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        List.of(beforeHello, afterHello, proven).forEach(state -> state.forEach(BusSocket::abort));
    }
}
