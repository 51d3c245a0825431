package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.DomainSocketAddress;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SystemdTest {
    @TempDir
    private Path folder;

    @Test
    void itIsTold() throws IOException {
        assumeTrue(Epoll.isAvailable());
        String path = folder.resolve("notify").toString();
        assertThrows(IOException.class, () -> new Systemd(path).tell("READY=1"), "nobody listens");
        Socket socket = Socket.newSocketDomainDgram();
        try {
            socket.bind(new DomainSocketAddress(path));
            new Systemd(path).tell("READY=1");
            ByteBuffer received = ByteBuffer.allocateDirect(100);
            int length = socket.recvFromDomainSocket(received, 0, 100).receivedAmount();
            assertEquals(
                    "READY=1",
                    StandardCharsets.US_ASCII.decode(received.limit(length)).toString());
        } finally {
            socket.close();
        }
    }

    @Test
    void nobodyIsToldWhoDoesNotAsk() {
        assertNull(Systemd.of("no"));
    }
}
