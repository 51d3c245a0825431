package dev.rondo.compat.testkit.resp;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;

/** The streams of a real socket. */
record SocketStreams(Socket socket) implements Streams {
    @Override
    public InputStream input() throws IOException {
        return socket.getInputStream();
    }

    @Override
    public OutputStream output() throws IOException {
        return socket.getOutputStream();
    }

    @Override
    public void readTimeoutMs(int timeoutMs) throws IOException {
        socket.setSoTimeout(timeoutMs);
    }

    /** Closes with a reset, which leaves no TIME_WAIT behind. */
    @Override
    public void close() throws IOException {
        if (!socket.isClosed()) { // setSoLinger would fail
            socket.setSoLinger(true, 0);
            socket.close();
        }
    }
}
