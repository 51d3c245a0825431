package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.tls.TestAuthority;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The directive tls-cluster. These nodes have no port without TLS, and demand certificates. */
@Timeout(120)
@Tag("slow")
class TlsBetweenNodesTest {
    private static final String SECRET = "5f1c0b7e9a3d48c6b2e7f0a19d84c35e";
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    private static Path folder;

    private static TestAuthority authority;
    private static TestAuthority stranger;

    @BeforeAll
    static void sign() throws IOException {
        authority = new TestAuthority(folder).sign("node").sign("client").sign("expired", -1);
        stranger = new TestAuthority(Files.createDirectory(folder.resolve("stranger"))).sign("node");
    }

    private static String[] directives(String... more) {
        Stream<String> usual = Stream.of(
                "port", "0",
                "tls-port", Integer.toString(PlainNode.freePort()),
                "tls-cluster", "yes",
                "tls-cert-file", authority.file("node.crt").toString(),
                "tls-key-file", authority.file("node.key").toString(),
                "tls-ca-cert-file", authority.file("ca.crt").toString());
        return Stream.concat(usual, Stream.of(more)).toArray(String[]::new);
    }

    private static WireClient connect(int port) {
        return new WireClient(port, authority.client("client"));
    }

    @Test
    void theGatewayServesTheKeysOfAllNodes() {
        int port = PlainNode.freePort();
        String[] first = PlainNode.clusterOfOne(
                "cluster-secret", SECRET, "gateway-port", Integer.toString(port), "rebalance-slots", "16384");
        try (PlainNode node = new PlainNode(directives(first));
                PlainNode other = new PlainNode(
                        directives(PlainNode.clusterOfOne("cluster-secret", SECRET, "join", "127.0.0.1:" + first[3])));
                WireClient own = connect(node.port());
                WireClient direct = connect(other.port());
                WireClient client = connect(port)) {
            await().atMost(PATIENCE)
                    .until(() -> ((String) direct.call("INFO", "cluster")).contains("cluster_slots_primary:8192"));
            String large = "x".repeat(500_000);
            for (int i = 0; i < 400; i++) {
                client.send("SET", "key" + i, i % 50 == 0 ? large : "value" + i);
                client.send("GET", "key" + i);
                assertEquals("OK", client.read());
                assertEquals(i % 50 == 0 ? large : "value" + i, client.read());
            }
            assertEquals(400L, client.call("DBSIZE"));
            assertTrue((Long) direct.call("DBSIZE") > 100);
            assertTrue((Long) own.call("DBSIZE") > 100);
        }
    }

    @Test
    void theGatewayTellsWhyANodeRefusesItsLinksAndSeldomTriesAgain() {
        int port = PlainNode.freePort();
        String[] first = PlainNode.clusterOfOne(
                "cluster-secret", SECRET, "gateway-port", Integer.toString(port), "rebalance-slots", "16384");
        String[] second =
                PlainNode.clusterOfOne("cluster-secret", SECRET, "join", "127.0.0.1:" + first[3], "maxclients", "1");
        try (PlainNode node = new PlainNode(directives(first));
                PlainNode full = new PlainNode(directives(second));
                WireClient own = connect(node.port());
                WireClient there = connect(full.port());
                WireClient client = connect(port)) {
            await().atMost(PATIENCE)
                    .until(() -> ((String) own.call("INFO", "cluster")).contains("cluster_slots_primary:8192"));
            Stream<String> keys = IntStream.range(0, 100)
                    .mapToObj(i -> "key" + i)
                    .filter(each -> own.call("GET", each) instanceof Err);
            // The gateway tries for 10 s, but not that long for each slot.
            client.send(Stream.concat(Stream.of("MGET"), keys).toArray(String[]::new));
            Object reply = client.readPatiently();
            String reason = assertInstanceOf(Err.class, reply).text();
            assertTrue(reason.contains("max number of clients"), reason);
            long attempts = ((String) there.call("INFO", "stats"))
                    .lines()
                    .filter(line -> line.startsWith("total_connections_received:"))
                    .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
                    .sum();
            assertTrue(attempts > 3 && attempts < 30, attempts + " attempts in 10 s");
            assertFalse(((String) own.call("INFO", "gateway")).contains("gateway_links_failed:0"));
        }
    }

    @Test
    void theCertificateOfANodeDoesNotMakeALink() {
        try (PlainNode node = new PlainNode(directives(PlainNode.clusterOfOne("cluster-secret", SECRET)));
                WireClient client = new WireClient(node.port(), authority.client("node"))) {
            GatewayCluster.expectError("ERR Only the gateway", client.call("RONDO", "LINK", "SHARED"));
            GatewayCluster.expectError("ERR Only the gateway", client.call("RONDO", "ACT", "default", "2"));
        }
    }

    @Test
    void anExpiredCertificateIsNamedAndCountedAndDoesNotStopLinks() throws IOException {
        int console = PlainNode.freePort();
        int gateway = PlainNode.freePort();
        String[] more = PlainNode.clusterOfOne(
                "cluster-secret", SECRET, "console-port", "" + console, "gateway-port", "" + gateway);
        try (PlainNode node = new PlainNode(directives(more));
                WireClient admin = connect(node.port());
                WireClient client = connect(gateway)) {
            assertEquals("PONG", client.call("PING"));
            String session = logIn(console, admin);
            String crt = authority.file("expired.crt").toString();
            String key = authority.file("expired.key").toString();
            assertEquals("OK", admin.call("CONFIG", "SET", "tls-cert-file", crt, "tls-key-file", key));

            String answer = ping(console, node, session);
            assertTrue(answer.contains("its certificate has expired"), answer);
            await().atMost(PATIENCE)
                    .until(() -> ((String) admin.call("INFO", "stats")).contains("tls_handshakes_failed:1"));
            assertEquals(0L, client.call("DBSIZE")); // over a new link
        }
    }

    @Test
    void migrateNeedsCertificatesOfTheAuthorityOnBothSides() {
        String crt = stranger.file("node.crt").toString();
        String key = stranger.file("node.key").toString();
        try (PlainNode source = new PlainNode(directives());
                PlainNode target = new PlainNode(directives());
                PlainNode impostor = new PlainNode(directives("tls-cert-file", crt, "tls-key-file", key));
                WireClient client = connect(source.port());
                WireClient there = connect(target.port())) {
            assertEquals("OK", client.call("MSET", "first", "1", "second", "2"));
            assertEquals("OK", migrate(client, target, "first"));
            assertEquals("1", there.call("GET", "first"));

            assertInstanceOf(Err.class, migrate(client, impostor, "second"));
            assertEquals("OK", there.call("CONFIG", "SET", "tls-protocols", "TLSv1.2"));
            assertEquals("OK", client.call("CONFIG", "SET", "tls-protocols", "TLSv1.3"));
            assertInstanceOf(Err.class, migrate(client, target, "second"));
            assertEquals("OK", there.call("CONFIG", "SET", "tls-protocols", "TLSv1.3"));
            assertEquals("OK", client.call("CONFIG", "SET", "tls-client-cert-file", crt, "tls-client-key-file", key));
            assertInstanceOf(Err.class, migrate(client, target, "second"));
            assertEquals(List.of("second"), client.call("KEYS", "*"));
        }
    }

    private static Object migrate(WireClient client, PlainNode to, String key) {
        return client.call("MIGRATE", "127.0.0.1", Integer.toString(to.port()), key, "0", "20000");
    }

    @Test
    void theConsoleRunsCommandsIfItTrustsTheNode() throws IOException {
        int port = PlainNode.freePort();
        try (PlainNode node = new PlainNode(directives("console-port", Integer.toString(port)));
                WireClient client = connect(node.port())) {
            String session = logIn(port, client);
            String answer = ping(port, node, session);
            assertTrue(answer.endsWith("+PONG\r\n"), answer);

            assertEquals(
                    "OK",
                    client.call(
                            "CONFIG",
                            "SET",
                            "tls-ca-cert-file",
                            stranger.file("ca.crt").toString()));
            answer = ping(port, node, session);
            assertTrue(answer.contains("the TLS handshake has failed"), answer);
        }
    }

    @Test
    void theConsolePresentsTheCertificateOfItsNodeOnlyForThoseWhoKnowAPassword() throws IOException {
        int port = PlainNode.freePort();
        try (PlainNode node = new PlainNode(directives("console-port", Integer.toString(port)));
                WireClient client = connect(node.port())) {
            assertUnauthorized(ping(port, node, ""));
            assertUnauthorized(askConsole(port, "GET /events", "", ""));
            assertUnauthorized(askConsole(port, "POST /login", "", "default anything\r\n"));

            String session = logIn(port, client);
            assertEquals("OK", client.call("ACL", "SETUSER", "admin", "nopass"));
            assertUnauthorized(ping(port, node, session));

            assertEquals("OK", client.call("CONFIG", "SET", "tls-auth-clients", "no"));
            assertTrue(ping(port, node, "").endsWith("+PONG\r\n"));

            assertEquals("OK", client.call("ACL", "SETUSER", "node", "on", "+@all"));
            assertEquals(
                    "OK", client.call("CONFIG", "SET", "tls-auth-clients", "optional", "tls-auth-clients-user", "CN"));
            assertEquals("OK", client.call("ACL", "SETUSER", "default", "-ping"));
            String answer = ping(port, node, "");
            assertTrue(answer.contains("NOPERM User default"), answer);
        }
    }

    private static void assertUnauthorized(String answer) {
        assertTrue(answer.startsWith("HTTP/1.1 401 ") && answer.contains("need a certificate"), answer);
    }

    /** Creates the user "admin" with a password, and returns a session of this user. */
    private static String logIn(int consolePort, WireClient client) throws IOException {
        assertEquals("OK", client.call("ACL", "SETUSER", "admin", "on", ">secret", "+@all"));
        String answer = askConsole(consolePort, "POST /login", "", "admin secret\r\n");
        assertTrue(answer.startsWith("HTTP/1.1 200 "), answer);
        return answer.substring(answer.indexOf("\r\n\r\n") + 4);
    }

    private static String ping(int consolePort, PlainNode node, String session) throws IOException {
        return askConsole(consolePort, "POST /commands?node=127.0.0.1:" + node.port(), session, "PING\r\n");
    }

    private static String askConsole(int port, String methodAndPath, String session, String body) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            String host = "127.0.0.1:" + port;
            String request = methodAndPath + " HTTP/1.1\r\nHost: " + host + "\r\nOrigin: http://" + host
                    + "\r\nAuthorization: Bearer " + session + "\r\nContent-Length: " + body.length() + "\r\n\r\n"
                    + body;
            socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
            return new String(socket.getInputStream().readNBytes(64 * 1024), StandardCharsets.US_ASCII);
        }
    }

    @Test
    void aNodeSaysWhatIsMissing() {
        String console = Integer.toString(PlainNode.freePort());
        assertRefused("tls-cluster needs tls-port", "port", console, "tls-port", "0");
        assertRefused("tls-cluster needs cluster-secret", PlainNode.clusterOfOne());
        assertRefused("nothing says who signs them", "tls-auth-clients", "no", "tls-ca-cert-file", "");
        assertRefused("console-port needs port, or tls-cluster yes", "tls-cluster", "no", "console-port", console);
        assertRefused(
                "must be set together",
                "tls-client-cert-file",
                authority.file("client.crt").toString());
        assertRefused(
                "does not belong to the certificate",
                "tls-client-cert-file",
                authority.file("client.crt").toString(),
                "tls-client-key-file",
                authority.file("node.key").toString());
    }

    private static void assertRefused(String words, String... more) {
        String reason = assertThrows(StartException.class, () -> PlainNode.on(folder.resolve("data"), directives(more)))
                .getMessage();
        assertTrue(reason.contains(words), reason);
    }
}
