package dev.rondo.server.cli.transfer;

import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;

/** Disconnects the client that first sends a certain command, without a reply. The server still gets the command. */
final class BreakingProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
    private final AtomicBoolean hasBroken = new AtomicBoolean();
    private final CountDownLatch mayDeliver = new CountDownLatch(1);
    private final CountDownLatch delivered = new CountDownLatch(1);
    private final String command;
    private final boolean isLate;

    /** @param isLate whether the command waits for {@link #deliver} */
    BreakingProxy(int serverPort, String command, boolean isLate) throws IOException {
        this.command = command;
        this.isLate = isLate;
        start(() -> {
            while (true) {
                Socket client = listener.accept();
                start(() -> forward(client, new Socket(listener.getInetAddress(), serverPort)));
            }
        });
    }

    private static FutureTask<Void> start(Callable<Void> work) {
        FutureTask<Void> task = new FutureTask<>(work);
        Thread thread = new Thread(task, "breaking-proxy");
        thread.setDaemon(true);
        thread.start();
        return task;
    }

    private static byte[] next(InputStream in) throws IOException {
        byte[] buffer = new byte[1 << 16];
        return Arrays.copyOf(buffer, Math.max(0, in.read(buffer)));
    }

    private Void forward(Socket client, Socket server) throws Exception {
        try (client;
                server) {
            AtomicBoolean isMuted = new AtomicBoolean();
            FutureTask<Void> replies = start(() -> forwardReplies(server, client, isMuted));
            InputStream in = client.getInputStream();
            for (byte[] bytes = next(in); bytes.length > 0; bytes = next(in)) {
                if (Ascii.string(bytes).contains(command + "\r\n") && !hasBroken.getAndSet(true)) {
                    isMuted.set(true);
                    if (isLate) {
                        client.shutdownOutput();
                        mayDeliver.await();
                    }
                    server.getOutputStream().write(bytes);
                    server.getOutputStream().write(Ascii.bytes("QUIT\r\n"));
                    replies.get();
                    delivered.countDown();
                    break;
                }
                server.getOutputStream().write(bytes);
            }
        }
        return null;
    }

    private static Void forwardReplies(Socket server, Socket client, AtomicBoolean isMuted) throws IOException {
        InputStream in = server.getInputStream();
        for (byte[] bytes = next(in); bytes.length > 0; bytes = next(in)) {
            if (!isMuted.get()) {
                client.getOutputStream().write(bytes);
            }
        }
        return null;
    }

    int port() {
        return listener.getLocalPort();
    }

    /** Returns when the server has answered the command. */
    void deliver() throws InterruptedException {
        mayDeliver.countDown();
        delivered.await();
    }

    @Override
    public void close() throws IOException {
        mayDeliver.countDown();
        listener.close();
    }
}
