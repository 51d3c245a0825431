package dev.rondo.server.command.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** No connection of MIGRATE stays open for ever. */
class IdleTargetsTest {
    @Test
    void aConnectionThatIsNotUsedIsClosed() throws IOException {
        assertCloses(new IdleTargets(NodeRuntime.system(), 1, Duration.ofMillis(20), more -> {}));
    }

    @Test
    void aConnectionBeyondTheMaximumIsClosed() throws IOException {
        assertCloses(new IdleTargets(NodeRuntime.system(), 0, Duration.ofHours(1), more -> {}));
    }

    private static void assertCloses(IdleTargets idle) throws IOException {
        try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            IdleTargets.Route route = new IdleTargets.Route("127.0.0.1", listener.getLocalPort(), 10_000, false, null);
            for (int i = 0; i < 2; i++) { // the timer must start again
                RespClient connection =
                        RespClient.connect(Sockets.system(), route.host(), route.port(), route.timeoutMs());
                try (Socket accepted = listener.accept()) {
                    idle.keep(route, connection);
                    accepted.setSoTimeout(route.timeoutMs());
                    assertEquals(-1, accepted.getInputStream().read());
                    assertNull(idle.take(route));
                }
            }
        }
    }
}
