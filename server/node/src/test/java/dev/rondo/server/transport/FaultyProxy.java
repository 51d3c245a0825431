package dev.rondo.server.transport;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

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
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Forwards connections, records what callers send, and makes the faults of a network. */
public final class FaultyProxy implements AutoCloseable {
    /** The handshake names both nodes within so many bytes. */
    private static final int OPENING_BYTES = 512;

    private static final int MAX_RECORDED_BYTES = 16 << 20;

    private record Narrowing(String callerId, int maxBytes) {}

    final ByteArrayOutputStream recording = new ByteArrayOutputStream();

    private final ServerSocket server = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Set<Socket> frozen = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean forges = new AtomicBoolean();
    private volatile @Nullable Narrowing narrowing;
    private volatile long nsPerByte;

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
        StringBuilder opening = new StringBuilder();
        try {
            InputStream in = from.getInputStream();
            for (int length = in.read(bytes); length > 0 && !frozen.contains(from); length = in.read(bytes)) {
                if (isFromCaller) {
                    opening.append(
                            new String(bytes, 0, Math.min(length, OPENING_BYTES - opening.length()), ISO_8859_1));
                    Narrowing now = narrowing;
                    if (now != null && length > now.maxBytes && opening.indexOf(now.callerId) >= 0) {
                        frozen.add(from);
                        break;
                    }
                    LockSupport.parkNanos(length * nsPerByte);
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

    /** Acts like a wrong MTU: a connection of this node stalls for good when it sends more bytes at once. */
    public void narrow(String callerId, int maxBytes) {
        narrowing = new Narrowing(callerId, maxBytes);
    }

    public void widen() {
        narrowing = null;
    }

    /** Limits what each caller can send. */
    public void throttle(long bytesPerSecond) {
        nsPerByte = 1_000_000_000 / bytesPerSecond;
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
