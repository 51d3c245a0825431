package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.tls.TestAuthority;
import dev.rondo.server.resp.Ascii;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What clients meet at the real ports of a replicated server. All tests share one group. */
@Timeout(120)
@Tag("slow")
class RelayTest {
    private static final String PASSWORD = "s3cret";
    private static final String SENTINEL_PASSWORD = "watchword";

    private record Ports(int replica, int sentinel, int tls, boolean hasSentinelPassword) {}

    @TempDir
    private static Path folder;

    private static final Map<Integer, Ports> ports = new HashMap<>();
    private static TestAuthority authority;
    private static LocalCluster group;
    private final List<WireClient> clients = new ArrayList<>();
    private RondoServer primary;
    private RondoServer replica;

    @BeforeAll
    static void start() throws IOException, StartException {
        authority = new TestAuthority(folder).sign("server");
        group = LocalCluster.start(TestHooks.NONE, 3, RelayTest::directives);
    }

    private static synchronized List<String> directives(int port) {
        Ports own = new Ports(PlainNode.freePort(), PlainNode.freePort(), PlainNode.freePort(), ports.size() % 3 == 0);
        ports.put(port, own);
        return List.of(
                "cluster-enabled no",
                "commit-mode " + System.getProperty("rondo.commit-mode", "raft"),
                "cluster-secret the-links-use-tls-too",
                "enable-admin-command local",
                "primary-wait-timeout 60000",
                "requirepass " + PASSWORD,
                "replica-port " + own.replica,
                "sentinel-port " + own.sentinel,
                "sentinel-password '" + (own.hasSentinelPassword ? SENTINEL_PASSWORD : "") + "'",
                "rename-command LOLWUT art",
                "unixsocket " + folder.resolve(port + ".sock"),
                "tls-port " + own.tls,
                "tls-cert-file " + authority.file("server.crt"),
                "tls-key-file " + authority.file("server.key"),
                "tls-ca-cert-file " + authority.file("ca.crt"));
    }

    @AfterAll
    static void stop() {
        group.close();
    }

    @BeforeEach
    void findRoles() {
        group.awaitWhole();
        primary = group.primary();
        replica = group.replicas().get(0);
        for (RondoServer node : group.nodes()) {
            eventually(() -> primary.group().self().equals(node.group().primary()));
        }
    }

    @AfterEach
    void disconnect() {
        clients.forEach(WireClient::close);
    }

    private static void eventually(Callable<Boolean> condition) {
        await().atMost(Duration.ofSeconds(30))
                .pollInterval(Duration.ofMillis(5))
                .until(condition);
    }

    private WireClient stranger(int port) {
        WireClient client = WireClient.to(port);
        clients.add(client);
        return client;
    }

    private WireClient connect(int port) {
        WireClient client = stranger(port);
        assertEquals("OK", client.call("AUTH", PASSWORD));
        return client;
    }

    private static Ports portsOf(RondoServer node) {
        return ports.get(node.port());
    }

    private static void assertHas(String part, Object reply) {
        assertTrue(String.valueOf(reply).contains(part), () -> "no " + part + " in " + reply);
    }

    private static void assertError(String start, Object reply) {
        assertTrue(reply instanceof Err error && error.text().startsWith(start), () -> String.valueOf(reply));
    }

    private static void assertEndsWithoutReply(WireClient client) {
        assertInstanceOf(
                EOFException.class,
                assertThrows(UncheckedIOException.class, client::read).getCause());
    }

    // ---- any address ----

    @Test
    void thePrimarySeesTheAddressAndUserOfARelayedClient() {
        WireClient direct = connect(primary.port());
        direct.call("ACL", "SETUSER", "reader", "on", ">pw", "~*", "+get");
        WireClient client = stranger(replica.port());
        assertError("NOAUTH", client.call("GET", "a"));
        assertError("NOAUTH", client.call("SHUTDOWN"));
        assertError("ERR", client.call("RONDO", "LINK", "BACKUP"));
        assertEquals("OK", client.call("AUTH", "reader", "pw"));
        assertError("NOPERM", client.call("SHUTDOWN"));
        assertHas("addr=" + client.address() + " laddr=127.0.0.1:" + replica.port(), direct.call("CLIENT", "LIST"));
        assertHas(client.address(), direct.call("ACL", "LOG", "1"));
        assertEquals(1L, direct.call("CLIENT", "KILL", "ADDR", client.address()));
        assertEndsWithoutReply(client);
    }

    @Test
    void aRelayedClientNeedsACertificate() {
        try (WireClient client = new WireClient(portsOf(replica).tls, authority.client("server"))) {
            client.call("AUTH", PASSWORD);
            String large = "x".repeat(1_000_000);
            assertEquals(large, client.call("ECHO", large));
            assertHas("tcp_port:" + primary.port(), client.call("INFO", "server"));
        }
        assertThrows(UncheckedIOException.class, () -> {
            try (WireClient client = new WireClient(portsOf(replica).tls, authority.client())) {
                client.call("AUTH", PASSWORD);
            }
        });
    }

    @Test
    void aCertificateLogsARelayedClientIn() {
        WireClient local = connect(portsOf(replica).replica);
        WireClient direct = connect(primary.port());
        assertEquals("OK", direct.call("ACL", "SETUSER", "server", "on", "+acl", "+lolwut"));
        assertEquals("OK", local.call("CONFIG", "SET", "tls-auth-clients-user", "CN"));
        try (WireClient client = new WireClient(portsOf(replica).tls, authority.client("server"))) {
            assertInstanceOf(String.class, client.call("ART"), "both nodes decode the first request");
            assertError("ERR unknown command", client.call("LOLWUT"));
            assertEquals("server", client.call("ACL", "WHOAMI"));
            assertHas(client.address(), direct.call("CLIENT", "LIST", "USER", "server"));
        } finally {
            local.call("CONFIG", "SET", "tls-auth-clients-user", "off");
        }
    }

    @Test
    void theUnixSocketOfAReplicaLeadsToThePrimary() throws IOException {
        Path socket = folder.resolve(replica.port() + ".sock");
        assertHas("tcp_port:" + primary.port(), AdoptedServerTest.ask(socket, "AUTH " + PASSWORD + "\nINFO server\n"));
    }

    @Test
    void inlineCommandsSuppressedRepliesAndAHalfCloseWork() {
        WireClient client = stranger(replica.port());
        client.sendRaw(Ascii.bytes(
                "AUTH " + PASSWORD + "\nCLIENT REPLY OFF\nINCR n\nRONDO HEAL-ALL\nCLIENT REPLY ON\nINCR n\n"));
        client.shutdownOutput();
        assertEquals(List.of("OK", "OK", 2L), List.of(client.read(), client.read(), client.read()));
        assertEndsWithoutReply(client);
    }

    @Test
    void pushesAndMonitorLinesArrive() {
        WireClient cache = connect(replica.port());
        cache.call("HELLO", "3");
        cache.call("CLIENT", "TRACKING", "ON");
        cache.call("GET", "cached");
        WireClient writer = connect(replica.port());
        WireClient monitor = connect(replica.port());
        monitor.call("MONITOR");
        writer.call("SET", "cached", "1");
        assertHas("invalidate", cache.read());
        assertHas(writer.address() + "] \"SET\"", monitor.read());
    }

    @Test
    void commandsForANodeActOnTheAddressedOne() {
        WireClient client = connect(replica.port());
        assertHas("127.0.0.1:" + primary.port(), client.call("RONDO", "LINKS")); // it lists only the others
        client.call("MULTI");
        assertError("ERR Command not allowed", client.call("RONDO", "HEAL-ALL"));
        assertError("EXECABORT", client.call("EXEC"));
        assertHas("role:master", client.call("INFO", "replication"));
        client.sendTogether("SET before 1", "RONDO LOCAL", "INFO");
        assertEquals(List.of("OK", "OK"), List.of(client.read(), client.read()));
        Object info = client.read();
        assertHas("tcp_port:" + replica.port(), info);
        assertHas("role:slave", info);
        assertError("READONLY", client.call("SET", "after", "1"));
    }

    @Test
    void rondoLocalGivesNoRights() {
        WireClient early = stranger(replica.port());
        WireClient late = stranger(replica.port());
        late.call("PING");
        for (WireClient client : List.of(early, late)) {
            assertEquals("OK", client.call("RONDO", "LOCAL"));
            assertError("NOAUTH", client.call("SHUTDOWN"));
            assertError("ERR", client.call("RONDO", "LINK", "BACKUP"));
        }
    }

    @Test
    void everyNodeIsAReplicaAtItsReplicaPort() {
        WireClient writer = connect(replica.port());
        writer.call("SELECT", "3");
        writer.call("MSET", "a", "1", "b", "2");
        assertHas("port=" + portsOf(replica).replica + ",state=online", writer.call("INFO", "replication"));
        assertHas("[127.0.0.1, " + portsOf(replica).replica, writer.call("ROLE"));
        for (RondoServer node : List.of(primary, replica)) {
            WireClient reader = connect(portsOf(node).replica);
            reader.call("SELECT", "3");
            eventually(() -> List.of("1", "2").equals(reader.call("MGET", "a", "b")));
            assertEquals(List.of("0", List.of("a")), reader.call("SCAN", "0", "MATCH", "a", "COUNT", "100000"));
            assertEquals("1", reader.call("EVAL", "return redis.call('get', 'a')", "0"));
            assertHas("READONLY", reader.call("EVAL", "return redis.call('del', 'a')", "0"));
            for (String write : List.of("SET a 2", "MSET a 2 b 3", "FLUSHALL", "BLPOP list 0")) {
                assertError("READONLY", reader.call(write.split(" ")));
            }
            assertHas("[slave, 127.0.0.1, " + primary.port() + ", connected", reader.call("ROLE"));
            assertHas("master_link_status:up", reader.call("INFO", "replication"));
        }
    }

    // ---- Sentinel ----

    private static List<String> addressOf(RondoServer node) {
        return List.of("127.0.0.1", Integer.toString(node.port()));
    }

    @Test
    void sentinelsNameTheNodes() {
        WireClient client = connect(portsOf(replica).sentinel);
        assertEquals(addressOf(primary), client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "mymaster"));
        assertNull(client.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", "other"));
        assertError("ERR No such master", client.call("SENTINEL", "REPLICAS", "other"));
        assertHas("port, " + portsOf(replica).replica, client.call("SENTINEL", "REPLICAS", "mymaster"));
        assertHas("port, " + portsOf(primary).sentinel, client.call("SENTINEL", "SENTINELS", "mymaster"));
        assertHas("OK 3 usable Sentinels", client.call("SENTINEL", "CKQUORUM", "mymaster"));
        assertEquals(List.of("sentinel", List.of("mymaster")), client.call("ROLE"));
        assertHas("mode=sentinel", client.call("HELLO", "3"));
        assertHas("flags=master,", client.call("SENTINEL", "MASTERS"));
    }

    @Test
    void aSentinelNeedsALoginForAFailoverAndWithItsOwnPasswordForEverything() {
        connect(primary.port()).call("ACL", "SETUSER", "app", "on", ">pw", "+@all", "-@admin");
        connect(primary.port()).call("ACL", "SETUSER", "guest", "on", "nopass");
        for (RondoServer node : group.nodes()) {
            WireClient client = stranger(portsOf(node).sentinel);
            assertError("NOAUTH", client.call("SENTINEL", "FAILOVER", "mymaster"));
            assertError("WRONGPASS", client.call("AUTH", "wrong"));
            if (portsOf(node).hasSentinelPassword) {
                assertError("WRONGPASS", client.call("AUTH", "guest", "any"));
                assertError("NOAUTH", client.call("SENTINEL", "MASTERS"));
                assertEquals("OK", client.call("AUTH", SENTINEL_PASSWORD));
            }
            assertHas("status=ok", client.call("INFO"));
            assertError("ERR unknown command", client.call("GET", "a"));
            assertError("ERR A client of a sentinel", client.call("SUBSCRIBE", "x".repeat(65)));
            assertEquals("OK", client.call("AUTH", "app", "pw"));
            assertError("NOPERM", client.call("SENTINEL", "FAILOVER", "mymaster"));
        }
    }

    @Test
    void theCommandsOfTheManualWork() throws IOException {
        String page = Files.readString(Path.of("../docs/operating/connecting.md"));
        Matcher example =
                Pattern.compile("(?m)^redis-cli -p (\\d+) (.*?) +# (\\S+)").matcher(page);
        int count = 0;
        for (; example.find(); count++) {
            Map<String, Integer> real = Map.of(
                    "7002", replica.port(), "7102", portsOf(replica).replica, "26379", portsOf(replica).sentinel);
            assertHas(
                    example.group(3),
                    connect(real.get(example.group(1))).call(example.group(2).split(" ")));
            if (example.group(2).contains("FAILOVER")) {
                eventually(() -> !primary.group().isPrimary());
                findRoles();
            }
        }
        assertEquals(
                page.lines().filter(line -> line.startsWith("redis-cli -p")).count(), count);
    }
}
