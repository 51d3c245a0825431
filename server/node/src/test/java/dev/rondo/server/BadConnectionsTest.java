package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.BusConfig;
import dev.rondo.server.net.tls.TestAuthority;
import dev.rondo.server.resp.Ascii;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log does not grow with the number of bad connections, at any port. */
@Tag("slow")
class BadConnectionsTest {
    private static final int ROUNDS = 40;
    private static final List<String> BAD_INPUTS = List.of(
            "",
            "*1\r\n$x\r\n",
            "*1\r\n$99999999999\r\n",
            "\"open\r\n",
            "AUTH wrong\r\n",
            "\0\0\0\4junk",
            "\26\3\1\0\4junk",
            // A hello from a node of the cluster "x". Its answer can meet a reset.
            "RNDO\0\7\10\1\20\1\32\1x",
            "POST /commands?node=%zz HTTP/1.1\r\nHost: localhost\r\nOrigin: http://localhost\r\n\r\n");

    private static final Map<String, Integer> ports = new HashMap<>();
    private static PlainNode node;

    @BeforeAll
    static void start(@TempDir Path folder) {
        TestAuthority authority = new TestAuthority(folder).sign("node");
        List<String> directives =
                new ArrayList<>(List.of(PlainNode.clusterOfOne("cluster-secret", "the-secret-of-the-nodes")));
        directives.addAll(List.of("tls-cert-file", authority.file("node.crt").toString()));
        directives.addAll(List.of("tls-key-file", authority.file("node.key").toString()));
        directives.addAll(List.of("tls-ca-cert-file", authority.file("ca.crt").toString()));
        for (String name :
                List.of("port", "tls-port", "gateway-port", "replica-port", "console-port", "metrics-port")) {
            ports.put(name, PlainNode.freePort());
            directives.addAll(List.of(name, ports.get(name).toString()));
        }
        ports.put("bus", Integer.valueOf(directives.get(directives.indexOf("cluster-port") + 1)));
        ports.put("transport", ports.get("bus") + BusConfig.TRANSPORT_PORT_OFFSET);
        node = new PlainNode(directives.toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "port",
                "tls-port",
                "gateway-port",
                "replica-port",
                "console-port",
                "metrics-port",
                "bus",
                "transport"
            })
    void hundredsOfBadConnectionsLeaveAFewLines(String port) {
        try (CapturedLog log = new CapturedLog()) {
            for (int i = 0; i < ROUNDS; i++) {
                BAD_INPUTS.forEach(input -> sendTwice(ports.get(port), Ascii.bytes(input)));
            }

            List<String> lines = log.lines();
            assertTrue(lines.size() < ROUNDS / 4, () -> lines.size() + " lines, such as " + lines.getLast());
        }
    }

    /** One client resets its connection, and one waits until the node has closed it. */
    private static void sendTwice(int port, byte[] input) {
        try (WireClient hasty = WireClient.to(port);
                WireClient patient = WireClient.to(port)) {
            hasty.sendRaw(input);
            hasty.reset();
            patient.sendRaw(input);
            try {
                patient.shutdownOutput();
            } catch (UncheckedIOException e) {
                return; // the node has reset the connection already
            }
            assertTrue(patient.isClosedByServer());
        }
    }

    @Test
    void theFirstBadConnectionIsLoggedAndAllAreCounted() {
        try (PlainNode fresh = new PlainNode();
                CapturedLog log = new CapturedLog()) {
            List<WireClient> clients = Stream.generate(fresh::connect).limit(3).toList();
            for (WireClient client : clients) {
                client.sendRaw(Ascii.bytes("*1\r\n$x\r\n"));
                assertTrue(client.isClosedByServer());
            }

            List<String> lines = log.lines().stream()
                    .filter(line -> line.contains("invalid bulk length"))
                    .toList();
            assertEquals(1, lines.size());
            assertTrue(lines.get(0).contains(clients.get(0).address()), lines.get(0));
            assertTrue(String.valueOf(fresh.connect().call("INFO", "stats")).contains("protocol_errors:3"));
        }
    }
}
