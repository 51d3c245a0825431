package dev.rondo.server.psync;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.Endpoint;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

/** How a link logs in to its source. */
class ReplicaLinkTest {
    @Test
    void thePasswordTravelsAsBytesAndStaysOutOfErrors() throws Exception {
        String password = "s3cr\u00e9t";
        String request = "*2\r\n$4\r\nAUTH\r\n$6\r\n" + password + "\r\n";
        try (ServerSocket source = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ReplicaLink link = new ReplicaLink(NodeRuntime.system())) {
            FutureTask<String> received = new FutureTask<>(() -> {
                try (Socket socket = source.accept()) {
                    byte[] bytes = socket.getInputStream().readNBytes(request.length());
                    String error = "-ERR unknown command 'AUTH', with args beginning with: '" + password + "' \r\n";
                    socket.getOutputStream().write(Ascii.bytes(error));
                    return Ascii.string(bytes);
                }
            });
            Thread.ofVirtual().start(received);
            Endpoint address = new Endpoint(source.getInetAddress().getHostAddress(), source.getLocalPort(), null);
            IOException refusal = assertThrows(
                    IOException.class, () -> link.connect(address, new byte[0], Ascii.bytes(password), 0, 30_000));
            assertEquals("the source answers AUTH with: ERR unknown command 'AUTH'", refusal.getMessage());
            assertEquals(request, received.get());
        }
    }
}
