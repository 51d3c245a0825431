package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.Config;
import dev.rondo.server.resp.Ascii;
import java.io.IOException;
import java.io.InputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a stranger gets at each port of a node with a password. */
@Tag("slow")
class PortAccessTest {
    private static final String SECOND_ADDRESS = "127.0.0.2";
    private static final Map<String, Integer> ports = new HashMap<>();
    private static PlainNode node;

    @BeforeAll
    static void start() {
        List<String> directives =
                new ArrayList<>(List.of("requirepass", "s3cret", "bind", "127.0.0.1 " + SECOND_ADDRESS));
        for (String name : List.of("port", "gateway-port", "replica-port", "console-port", "metrics-port")) {
            ports.put(name, PlainNode.freePort());
            directives.addAll(List.of(name, ports.get(name).toString()));
        }
        node = new PlainNode(PlainNode.clusterOfOne(directives.toArray(String[]::new)));
        WireClient admin = node.connect();
        admin.call("AUTH", "s3cret");
        assertEquals("OK", admin.call("SET", "s3cret-key", "s3cret-value"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @Test
    void byDefaultANodeIsProtectedAndHasNoFurtherPorts() {
        Config config = new Config();

        assertTrue(config.get(Config.PROTECTED_MODE));
        Stream.of(Config.TLS_PORT, Config.GATEWAY_PORT, Config.REPLICA_PORT, Config.CONSOLE_PORT, Config.METRICS_PORT)
                .forEach(port -> assertEquals(0, config.get(port), port.name()));
    }

    @ParameterizedTest
    @ValueSource(strings = {"port", "gateway-port", "replica-port"})
    void everyPortForClientsNeedsThePassword(String port) {
        try (WireClient client = WireClient.to(ports.get(port))) {
            for (String login : List.of("AUTH wrong", "RONDO LINK SHARED", "RONDO ACT default 2", "RONDO EVENTS")) {
                assertInstanceOf(Err.class, client.call(login.split(" ")), login);
            }
            for (String request : List.of("GET a", "MSET a 1 b 1", "KEYS *", "SCAN 0", "WATCH a", "MULTI", "MONITOR")) {
                assertEquals(new Err("NOAUTH Authentication required."), client.call(request.split(" ")), request);
            }
            assertEquals("OK", client.call("AUTH", "s3cret"));
        }
    }

    @Test
    void theConsoleIgnoresTheAddressesOfBind() throws IOException {
        InetAddress second = InetAddress.getByName(SECOND_ADDRESS);
        new Socket(second, ports.get("port")).close();

        assertThrows(ConnectException.class, () -> new Socket(second, ports.get("console-port")).close());
    }

    @Test
    void metricsNeedNoPasswordAndShowNoKey() throws IOException {
        try (InputStream page = URI.create("http://127.0.0.1:" + ports.get("metrics-port") + "/metrics")
                .toURL()
                .openStream()) {
            String metrics = Ascii.string(page.readAllBytes());

            assertTrue(metrics.contains("rondo_commands_total{command=\"set\"}"));
            assertFalse(metrics.contains("s3cret"));
        }
    }
}
