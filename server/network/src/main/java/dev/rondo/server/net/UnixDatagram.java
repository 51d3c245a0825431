package dev.rondo.server.net;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Sends datagrams to services of this machine. The JDK has no such sockets, so this works only on Linux. */
public final class UnixDatagram {
    private UnixDatagram() {}

    /** Never waits. The datagram is lost if the queue of the service is full. */
    public static void send(String address, byte[] bytes) throws IOException {
        if (!Epoll.isAvailable()) {
            throw new IOException("Netty's native library for Linux can't be loaded");
        }
        byte[] path = address.getBytes(StandardCharsets.UTF_8);
        if (path[0] == '@') {
            path[0] = 0; // an abstract address, which has no file
        }
        Socket socket = Socket.newSocketDomainDgram();
        ByteBuf message = Unpooled.directBuffer(bytes.length).writeBytes(bytes);
        try {
            socket.sendToDomainSocket(message.nioBuffer(), 0, bytes.length, path);
        } finally {
            message.release();
            socket.close();
        }
    }
}
