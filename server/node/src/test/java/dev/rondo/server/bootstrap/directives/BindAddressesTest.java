package dev.rondo.server.bootstrap.directives;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.Config;
import dev.rondo.server.config.ConfigException;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.FreePorts;
import dev.rondo.server.net.Sockets;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The directive bind in Redis's forms. 192.0.2.1 is reserved for documentation: no machine has it. */
class BindAddressesTest {
    private static BindAddresses of(String bind, int port) throws StartException, ConfigException {
        return BindAddresses.of(
                Sockets.system(),
                new Config().set("cluster-enabled", "no").set("bind", bind).set("port", Integer.toString(port)));
    }

    @Test
    void anAddressBehindAHyphenMayBeMissing() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            int port = taken.getLocalPort();
            assertEquals(List.of("127.0.0.2"), of("-192.0.2.1 127.0.0.2", port).all());
            assertTrue(refusal("127.0.0.2 192.0.2.1", port).startsWith("cannot listen on 192.0.2.1:" + port));
            assertTrue(refusal("127.0.0.2 -127.0.0.1", port).startsWith("cannot listen on 127.0.0.1:" + port));
            assertEquals("--bind: a node must listen on one address at least", refusal("-192.0.2.1", port));
        }
    }

    @Test
    void aPortInUseIsRefusedWithWhatToDo() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            String refusal = refusal("127.0.0.1", taken.getLocalPort());
            assertTrue(refusal.endsWith("; choose another --port, or stop the program that has this port"), refusal);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "port, 60000, choose a lower --port",
        "join, nowhere, not an address host:port",
        "bind, 0.0.0.0, --cluster-announce-ip",
        "tls-cluster, yes, needs cluster-secret"
    })
    void aWrongDirectiveIsRefusedBeforeAPortIsTried(String name, String value, String expected) throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Config config = new Config()
                    .set("port", Integer.toString(FreePorts.takeOne()))
                    .set("metrics-port", Integer.toString(taken.getLocalPort()))
                    .set(name, value);
            String refusal = assertThrows(StartException.class, () -> BindAddresses.of(Sockets.system(), config))
                    .getMessage();
            assertTrue(refusal.contains(expected), refusal);
        }
    }

    @Test
    void noClientCanConnectWhileThePortIsChecked() throws Exception {
        int port = FreePorts.takeOne();
        Config config = new Config().set("bind", "127.0.0.1").set("port", Integer.toString(port));
        FutureTask<Void> client = new FutureTask<>(
                () -> {
                    for (int i = 0; i < 2000; i++) {
                        String message = assertThrows(
                                        IOException.class,
                                        () -> new Socket(InetAddress.getLoopbackAddress(), port).close())
                                .getMessage();
                        assertTrue(message.contains("refused"), message);
                    }
                },
                null);
        new Thread(client).start();
        while (!client.isDone()) {
            BindAddresses.of(Sockets.system(), config);
        }
        client.get();
    }

    private static String refusal(String bind, int port) {
        return assertThrows(StartException.class, () -> of(bind, port)).getMessage();
    }

    @Test
    void anAsteriskIsEveryAddress() {
        BindAddresses every = new BindAddresses(List.of(BindAddresses.address("*")));
        assertEquals("0.0.0.0", every.first());
        assertTrue(every.isEvery());
    }

    @Test
    void localClientsUseLoopbackIfTheNodeListensThere() {
        assertEquals("127.0.0.2", new BindAddresses(List.of("192.0.2.1", "127.0.0.2")).forLocalClients());
        assertEquals("127.0.0.1", new BindAddresses(List.of("0.0.0.0")).forLocalClients());
        assertEquals("::1", new BindAddresses(List.of("192.0.2.1", "::")).forLocalClients());
        assertEquals("192.0.2.1", new BindAddresses(List.of("192.0.2.1", "192.0.2.2")).forLocalClients());
    }
}
