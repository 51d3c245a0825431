package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.Config;
import dev.rondo.server.config.StartException;
import dev.rondo.server.net.tls.ClientTls;
import dev.rondo.server.net.tls.TestAuthority;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Clients with TLS, and those that a port with TLS refuses. */
@Tag("slow")
class TlsTest {
    @TempDir
    private static Path folder;

    private static TestAuthority authority;
    private static int port;
    private static PlainNode node;

    @BeforeAll
    static void start() throws IOException {
        authority = new TestAuthority(folder)
                .sign("server")
                .sign("next")
                .sign("client")
                .sign("late", -1);
        String trusted = authority.text("ca.crt") + authority.text("late.crt"); // trusted, and yet too late
        Files.writeString(folder.resolve("trusted.crt"), trusted);
        port = PlainNode.freePort();
        node = new PlainNode(directives("server", "tls-port", Integer.toString(port)));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String[] directives(String certificate, String... more) {
        Stream<String> files = Stream.of(
                "tls-cert-file",
                authority.file(certificate + ".crt").toString(),
                "tls-key-file",
                authority.file(certificate + ".key").toString(),
                "tls-ca-cert-file",
                authority.file("trusted.crt").toString());
        return Stream.concat(files, Stream.of(more)).toArray(String[]::new);
    }

    private static WireClient connect() {
        return new WireClient(port, authority.client("client"));
    }

    private static long failures() {
        String info = (String) node.connect().call("INFO", "stats");
        return info.lines()
                .filter(line -> line.startsWith("tls_handshakes_failed:"))
                .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1)))
                .sum();
    }

    @Test
    void clientsWithTlsAreServedLikeOthers() {
        String large = "x".repeat(3_000_000);
        try (WireClient client = connect()) {
            assertEquals("OK", client.call("SET", "large", large));
            for (int i = 0; i < 100; i++) {
                client.send("INCR", "count");
            }
            client.send("GET", "large");
            for (long i = 1; i <= 100; i++) {
                assertEquals(i, client.read());
            }
            assertEquals(large, client.read());
        }
        assertEquals("100", node.connect().call("GET", "count"));
    }

    @Test
    void withoutAPortWithoutTlsTheReplicaPortHasTlsToo() {
        String tlsPort = Integer.toString(PlainNode.freePort());
        int replicaPort = PlainNode.freePort();
        String[] ports = {"port", "0", "tls-port", tlsPort, "replica-port", Integer.toString(replicaPort)};
        try (PlainNode alone = new PlainNode(directives("server", PlainNode.clusterOfOne(ports)));
                WireClient client = new WireClient(replicaPort, authority.client("client"))) {
            assertEquals(Integer.parseInt(tlsPort), alone.port());
            assertEquals(new Err("MOVED 12182 127.0.0.1:" + tlsPort), client.call("GET", "foo"));
        }
    }

    @Test
    void aClientThatClosesItsSendingSideGetsLateReplies() {
        try (WireClient client = connect()) {
            assertEquals("PONG", client.call("PING"));
            client.send("INFO", "all");
            client.send("PING");
            client.shutdownOutput();
            assertTrue(String.valueOf(client.read()).startsWith("# Server"));
            assertEquals("PONG", client.read());
            assertTrue(client.isClosedByServer());
        }
    }

    @Test
    void aClientThatLeavesIsForgotten() {
        WireClient client = connect();
        assertEquals("OK", client.call("CLIENT", "SETNAME", "leaving"));
        client.close();
        Awaitility.await().until(() -> !((String) node.connect().call("CLIENT", "LIST")).contains("name=leaving"));
    }

    @Test
    void whoIsRefusedIsCountedAndLoggedWithTheReason() {
        assertIsRefused(null, "the client does not use TLS");
        assertIsRefused(authority.client(), "Empty client certificate chain");
        assertIsRefused(authority.client("late"), "NotAfter");
        try (WireClient client = connect()) {
            assertEquals("PONG", client.call("PING"));
        }
    }

    /** The log has one reason a second at most. So the client tries until its reason is there. */
    private static void assertIsRefused(@Nullable ClientTls tls, String reason) {
        Queue<String> logged = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                logged.add(event.getFormattedMessage());
            }
        };
        appender.start();
        Logger log = (Logger) LoggerFactory.getLogger("dev.rondo.server.net.TlsAcceptor");
        log.addAppender(appender);
        log.setLevel(Level.DEBUG); // only the first failure of a minute is a warning
        try {
            assertIsRefusedAndCounted(tls);
            Awaitility.await().until(() -> !logged.isEmpty());
        } finally {
            log.setLevel(null);
            log.detachAppender(appender);
        }
        String line = logged.remove();
        assertTrue(line.contains(reason) && !line.contains("s3cret"), line);
    }

    private static void assertIsRefusedAndCounted(@Nullable ClientTls tls) {
        long before = failures();
        assertThrows(UncheckedIOException.class, () -> {
            try (WireClient client = new WireClient(port, tls)) {
                client.call("AUTH", "s3cret"); // with TLS 1.3, the client learns of its refusal only here
            }
        });
        Awaitility.await().until(() -> failures() == before + 1);
    }

    @Test
    void newCertificatesApplyToNewConnections() {
        WireClient admin = node.connect();
        try (WireClient old = connect()) {
            String[] wrong = {
                "CONFIG",
                "SET",
                "timeout",
                "77",
                "tls-cert-file",
                folder.resolve("none").toString()
            };
            assertEquals(
                    new Err("ERR CONFIG SET failed (possibly related to argument 'tls-cert-file') - tls-cert-file: "
                            + folder.resolve("none") + " can't be read: there is no such file"),
                    admin.call(wrong));
            assertEquals(List.of("timeout", "0"), admin.call("CONFIG", "GET", "timeout"));
            connect().close();

            assertEquals("OK", admin.call("CONFIG", "SET", "tls-auth-clients", "no"));
            try (WireClient client = new WireClient(port, authority.client())) {
                assertEquals("PONG", client.call("PING"));
            }
            String[] next = Stream.concat(Stream.of("CONFIG", "SET"), Stream.of(directives("next")))
                    .toArray(String[]::new);
            assertEquals("OK", admin.call(next));
            assertEquals("OK", admin.call("CONFIG", "SET", "tls-auth-clients", "yes"));
            assertEquals("PONG", old.call("PING"));
            connect().close();
        }
    }

    @Test
    void aNodeMayHaveNoOtherPort() throws Exception {
        Path data = Files.createDirectory(folder.resolve("data"));
        Config config = new Config().set("dir", data.toString()).set("cluster-enabled", "no");
        config.set("save", "").set("port", "0");
        assertEquals(
                "port and tls-port are both 0, so no client could connect; set one of them",
                assertThrows(StartException.class, () -> RondoServer.start(config))
                        .getMessage());
        int onlyPort = PlainNode.freePort();
        config.set("tls-port", Integer.toString(onlyPort));
        assertEquals(
                "tls-port needs a certificate and its key; set tls-cert-file",
                assertThrows(StartException.class, () -> RondoServer.start(config))
                        .getMessage());
        String[] directives = directives("server");
        for (int i = 0; i < directives.length; i += 2) {
            config.set(directives[i], directives[i + 1]);
        }
        try (RondoServer server = RondoServer.start(config);
                WireClient client = new WireClient(onlyPort, authority.client("client"))) {
            assertEquals(onlyPort, server.port());
            assertNull(client.call("GET", "key"));
            String info = (String) client.call("INFO", "server");
            assertTrue(info.contains("listener0:name=tls,bind=127.0.0.1,port=" + onlyPort), info);
        }
    }

    @Test
    void aCertificateDoesNotReplaceThePassword() {
        int tlsPort = PlainNode.freePort();
        try (PlainNode guarded = new PlainNode(directives(
                        "server", "port", "0", "tls-port", Integer.toString(tlsPort), "requirepass", "s3cret"));
                WireClient client = new WireClient(guarded.port(), authority.client("client"))) {
            assertEquals(new Err("NOAUTH Authentication required."), client.call("GET", "key"));
            assertEquals("OK", client.call("AUTH", "s3cret"));
        }
    }

    @Test
    void aCertificateCanNameItsUser() {
        WireClient admin = node.connect();
        admin.call("ACL", "SETUSER", "client", "on", ">secret", "+acl");
        assertEquals("default", userOfNewClient());
        admin.call("CONFIG", "SET", "tls-auth-clients-user", "cn");
        assertEquals("client", userOfNewClient());
        admin.call("ACL", "SETUSER", "client", "off");
        assertEquals("default", userOfNewClient());
        assertTrue(String.valueOf(admin.call("ACL", "LOG")).contains("tls-cert"));
        admin.call("CONFIG", "SET", "tls-auth-clients-user", "off");
    }

    private static String userOfNewClient() {
        try (WireClient client = connect()) {
            return String.valueOf(client.call("ACL", "WHOAMI"));
        }
    }
}
