package dev.rondo.server.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** Forwards connections, records what callers send, and makes the faults of a network. */
public final class FaultyProxy implements AutoCloseable {

    private static final int MAX_RECORDED_BYTES = 16 << 20;

    final ByteArrayOutputStream recording = new ByteArrayOutputStream();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Set<Socket> frozen = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean forges = new AtomicBoolean();

    public FaultyProxy(InetSocketAddress target) throws IOException {
        inBackground(() -> {
            while (true) {
                Socket caller = server.accept();
                Socket called;
                try {
                    called = new Socket(target.getAddress(), target.getPort());
                } catch (ConnectException notListening) {
                    caller.close();
                    continue;
                }
                caller.setTcpNoDelay(true);
                called.setTcpNoDelay(true);
                sockets.addAll(List.of(caller, called));
                inBackground(() -> forward(caller, called, true));
                inBackground(() -> forward(called, caller, false));
            }
        });
    }

    /** The task ends with an exception when its socket closes. */
    private static void inBackground(Callable<?> task) {
        Thread thread = new Thread(new FutureTask<>(task), "proxy");
        thread.setDaemon(true);
        thread.start();
    }

    private @Nullable Void forward(Socket from, Socket to, boolean isFromCaller) throws IOException {
        byte[] bytes = new byte[16 * 1024];

        try {
            InputStream in = from.getInputStream();
            for (int length = in.read(bytes); length > 0 && !frozen.contains(from); length = in.read(bytes)) {
                if (isFromCaller) {

                    recording.write(bytes, 0, recording.size() < MAX_RECORDED_BYTES ? length : 0);
                    bytes[length - 1] ^= (byte) (forges.getAndSet(false) ? 1 : 0);
                }
                to.getOutputStream().write(bytes, 0, length);
            }
            return null;
        } finally {
            if (!frozen.contains(from)) {
                to.close();
            }
        }
    }

    public InetSocketAddress address() {
        return (InetSocketAddress) server.getLocalSocketAddress();
    }

    /** The present connections stay open, but are not read any more. */
    void freeze() {
        frozen.addAll(sockets);
    }

    /** Changes a bit in the next bytes of a caller. */
    void forge() {
        forges.set(true);
    }

    /** Closes the present connections. */
    void disconnect() throws IOException {
        for (Socket socket : sockets) {
            socket.close();
        }
    }

    @Override
    public void close() {
        try (server) {
            disconnect();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
