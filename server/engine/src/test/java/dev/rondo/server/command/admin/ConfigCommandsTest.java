package dev.rondo.server.command.admin;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
import dev.rondo.server.WireClient.Err;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** CONFIG, and what its directives do while the node runs. */
class ConfigCommandsTest {
    private PlainEngine engine;
    private WireClient client;

    @BeforeEach
    void start() {
        engine = PlainEngine.shadowed();
        client = engine.connect();
    }

    @AfterEach
    void stop() {
        engine.close();
    }

    private static Err failed(String directive, String why) {
        return new Err("ERR CONFIG SET failed (possibly related to argument '" + directive + "') - " + why);
    }

    @Test
    void getTakesPatternsAndNamesInAnyCase() {
        assertEquals(List.of("maxclients", "10000"), client.call("CONFIG", "GET", "maxcl*"));
        assertEquals(List.of("TIMEOUT", "0"), client.call("CONFIG", "GET", "TIMEOUT"));
        assertEquals(List.of(), client.call("CONFIG", "GET", "nothing-like-this"));
        client.call("HELLO", "3");
        Map<?, ?> all = (Map<?, ?>) client.call("CONFIG", "GET", "*", "hz");
        assertEquals("10", all.get("hz"));
        assertEquals(Integer.toString(engine.port()), all.get("port"));
    }

    @Test
    void setChangesAllDirectivesOrNone() {
        assertEquals("OK", client.call("CONFIG", "SET", "timeout", "7", "hz", "20"));
        assertEquals(
                failed("hz", "argument couldn't be parsed into an integer"),
                client.call("CONFIG", "SET", "timeout", "9", "hz", "often"));
        assertEquals(
                failed("TIMEOUT", "duplicate parameter"), client.call("CONFIG", "SET", "timeout", "8", "TIMEOUT", "9"));
        assertEquals(
                new Err("ERR Unknown option or number of arguments for CONFIG SET - 'nope'"),
                client.call("CONFIG", "SET", "timeout", "9", "nope", "1"));
        assertEquals(
                failed("databases", "can't set immutable config"),
                client.call("CONFIG", "SET", "timeout", "9", "databases", "1"));
        assertEquals(new Err("ERR syntax error"), client.call("CONFIG", "SET", "timeout", "9", "hz"));
        assertEquals(List.of("timeout", "7"), client.call("CONFIG", "GET", "timeout"));
    }

    /** What set-up scripts of tools and tests send to every Redis. */
    @Test
    void whatIsTrueAnywayCanBeSet() {
        for (String[] wish : new String[][] {
            {"save", ""}, {"appendonly", "no"}, {"stop-writes-on-bgsave-error", "no"}, {"slave-read-only", "yes"}
        }) {
            assertEquals("OK", client.call("CONFIG", "SET", wish[0], wish[1]));
            assertEquals(List.of(wish[0], wish[1]), client.call("CONFIG", "GET", wish[0]));
        }
        Err refused = (Err) client.call("CONFIG", "SET", "timeout", "5", "cluster-replica-no-failover", "yes");
        assertTrue(refused.text()
                .startsWith(
                        failed("cluster-replica-no-failover", "replicas always").text()));
        assertEquals(List.of("timeout", "0"), client.call("CONFIG", "GET", "timeout"));
    }

    @Test
    void protectedDirectivesNeedAPermission() {
        assertEquals(
                failed("dbfilename", "can't set protected config"), client.call("CONFIG", "SET", "dbfilename", "x"));
        assertEquals(failed("dir", "can't set protected config"), client.call("CONFIG", "SET", "dir", "/tmp"));
        try (PlainEngine open = new PlainEngine("enable-protected-configs", "local")) {
            WireClient local = open.connect();
            assertEquals("OK", local.call("CONFIG", "SET", "dbfilename", "x"));
            assertEquals(failed("dir", "can't set immutable config"), local.call("CONFIG", "SET", "dir", "/tmp"));
        }
    }

    @Test
    void moreClientsThanTheSystemAllowsAreRefused() {
        Err refused = (Err) client.call("CONFIG", "SET", "maxclients", "2147483647");
        assertTrue(refused.text().contains("not able to handle the specified number of clients, try with "));
        assertEquals(List.of("maxclients", "10000"), client.call("CONFIG", "GET", "maxclients"));
    }

    @Test
    void anOlderNameMeansTheSameDirective() {
        assertEquals("OK", client.call("CONFIG", "SET", "hash-max-ziplist-value", "32"));
        assertEquals(
                List.of("hash-max-listpack-value", "32", "hash-max-ziplist-value", "32"),
                client.call("CONFIG", "GET", "hash-max-*-value"));
        assertEquals(List.of("hash-max-ziplist-value", "32"), client.call("CONFIG", "GET", "hash-max-ziplist-value"));
        assertEquals(
                failed("hash-max-listpack-value", "argument must be a memory value"),
                client.call("CONFIG", "SET", "hash-max-listpack-value", "-1"));
    }

    @Test
    void maxclientsHoldsForTheNextConnection() {
        assertEquals("OK", client.call("CONFIG", "SET", "maxclients", "1"));
        for (int i = 0; i < 4; i++) { // the reserve for loopback
            assertEquals("PONG", engine.connect().call("PING"));
        }
        WireClient refused = engine.connect();
        assertEquals(new Err("ERR max number of clients reached"), refused.read());
        assertTrue(refused.isClosedByServer());
        client.call("CONFIG", "SET", "maxclients", "2");
        WireClient welcome = engine.connect();
        assertEquals("PONG", welcome.call("PING"));
        welcome.close();
        // A client that is still refused can get a reset instead of the error.
        await().ignoreException(UncheckedIOException.class).until(() -> {
            try (WireClient again = engine.connect()) { // a client that went makes room
                return "PONG".equals(again.call("PING"));
            }
        });
    }

    @Test
    void aConnectionOfTheReserveForLoopbackNeedsALogin() {
        assertEquals("OK", client.call("CONFIG", "SET", "maxclients", "1", "requirepass", "secret"));
        WireClient reserved = engine.connect();
        assertEquals(new Err("NOAUTH Authentication required."), reserved.call("PING"));
        assertEquals("OK", reserved.call("AUTH", "secret"));
        assertEquals("PONG", reserved.call("PING"));
    }

    @Test
    void requirepassHoldsForTheNextConnection() {
        assertEquals("OK", client.call("CONFIG", "SET", "requirepass", "secret"));
        assertEquals("PONG", client.call("PING"), "who is in stays in");
        WireClient next = engine.connect();
        assertEquals(new Err("NOAUTH Authentication required."), next.call("PING"));
        assertEquals("OK", next.call("AUTH", "secret"));
    }

    @Test
    void timeoutClosesIdleClientsButNotListeners() {
        WireClient idle = engine.connect();
        idle.call("PING");
        WireClient listener = engine.connect();
        listener.call("SUBSCRIBE", "news");
        client.call("CONFIG", "SET", "timeout", "1");
        assertTrue(idle.isClosedByServer());
        assertEquals(List.of("pong", ""), listener.call("PING"));
    }

    @Test
    void outputLimitsAreSetClassByClass() {
        client.call("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb 512kb 30");
        assertEquals(
                List.of(
                        "client-output-buffer-limit",
                        "normal 0 0 0 slave 268435456 67108864 60 pubsub 1048576 524288 30"),
                client.call("CONFIG", "GET", "client-output-buffer-limit"));
        assertEquals(
                failed("client-output-buffer-limit", "Wrong number of arguments in buffer limit configuration."),
                client.call("CONFIG", "SET", "client-output-buffer-limit", "pubsub 1mb"));
    }

    @Test
    void resetstatStartsCountingAgain() {
        client.call("GET", "missing");
        client.call("NOSUCHCOMMAND");
        assertEquals("OK", client.call("CONFIG", "RESETSTAT"));
        String info = (String) client.call("INFO", "stats");
        assertTrue(info.contains("keyspace_misses:0\r\n"), info);
        assertTrue(info.contains("total_error_replies:0\r\n"), info);
    }

    @Test
    void thereIsNoFileToRewrite() {
        assertEquals(new Err("ERR The server is running without a config file"), client.call("CONFIG", "REWRITE"));
    }

    @Test
    void theFileThatTheNodeWasStartedWithIsRewritten(@TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("rondo.conf"), "# mine\nhz 20\n");
        try (PlainEngine configured = PlainEngine.withFile(file)) {
            WireClient admin = configured.connect();
            assertTrue(((String) admin.call("INFO", "server")).contains("config_file:" + file + "\r\n"));
            assertEquals("OK", admin.call("CONFIG", "SET", "hz", "30"));
            assertEquals("OK", admin.call("CONFIG", "REWRITE"));
            assertTrue(Files.readAllLines(file).containsAll(List.of("# mine", "hz 30")));
            Files.delete(file);
            Files.createDirectory(file);
            Files.createFile(file.resolve("in-the-way"));
            assertTrue(((Err) admin.call("CONFIG", "REWRITE")).text().startsWith("ERR Rewriting config file: "));
        }
    }
}
