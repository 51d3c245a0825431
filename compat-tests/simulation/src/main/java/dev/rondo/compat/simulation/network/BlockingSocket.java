package dev.rondo.compat.simulation.network;

import dev.rondo.compat.simulation.kernel.SimulatedProcess;
import dev.rondo.runtime.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** The socket of a client, like {@link java.net.Socket}. Its calls wait in virtual time. For one task at a time. */
public final class BlockingSocket implements AutoCloseable {

    private final SimulatedProcess process;
    private final TcpSocket socket;
    private long timeoutNs;

    private BlockingSocket(SimulatedProcess process, TcpSocket socket) {
        this.process = process;
        this.socket = socket;
    }

    /** Opens a connection. The timeout applies to that, and to each read and write. */
    public static BlockingSocket connect(
            Network network, SimulatedProcess process, Host from, String address, int port, int timeoutMs)
            throws IOException {
        BlockingSocket client = new BlockingSocket(process, TcpSocket.connect(network, from, address, port));
        client.timeout(timeoutMs);
        try {
            client.await(() -> client.socket.state() != TcpSocket.State.CONNECTING);
            if (client.socket.state() == TcpSocket.State.REFUSED) {
                throw new ConnectException("Connection refused");
            }
            return client;
        } catch (IOException e) {
            client.close();
            throw e;
        }
    }

    /** 0 for none. */
    public void timeout(int timeoutMs) {
        timeoutNs = timeoutMs == 0 ? Waits.FOREVER : TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    }

    private void await(BooleanSupplier condition) throws SocketTimeoutException {
        if (condition.getAsBoolean()) {
            return;
        }
        process.awaitDevice(
                timeoutNs,
                wait -> socket.whenChanged(() -> {
                    if (condition.getAsBoolean()) {
                        wait.end();
                    }
                }));
        socket.whenChanged(() -> {});
        if (!condition.getAsBoolean()) {
            throw new SocketTimeoutException("timed out");
        }
    }

    private boolean isBroken() {
        return socket.state() != TcpSocket.State.OPEN;
    }

    public InputStream input() {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                byte[] one = new byte[1];
                return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
            }

            @Override
            public int read(byte[] into, int offset, int length) throws IOException {
                await(() -> socket.hasInput() || socket.isAtEnd() || isBroken());
                if (socket.hasInput()) {
                    ByteBuffer buffer = ByteBuffer.wrap(into, offset, length);
                    socket.read(buffer);
                    return buffer.position() - offset;
                } else if (socket.isAtEnd()) {
                    return -1;
                }
                throw new SocketException("Connection reset");
            }
        };
    }

    public OutputStream output() {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                for (int at = offset; at < offset + length; ) {
                    await(() -> socket.room() > 0 || isBroken());
                    int end = at + Math.min(offset + length - at, socket.room());
                    socket.write(Arrays.copyOfRange(bytes, at, end));
                    at = end;
                }
            }
        };
    }

    /** Sends what is written, and then the end. The input stays open. */
    public void shutdownOutput() {
        socket.shutdownOutput();
    }

    @Override
    public void close() {
        socket.close();
    }
}
