package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.GatewayCluster.figure;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static dev.rondo.server.GatewayCluster.words;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients of a gateway use the same links to a node, and notice nothing of one another. */
@Tag("slow")
class GatewayLinksTest {
    private static GatewayCluster cluster;
    private final WireClient client = cluster.connect();
    private final String near = keyOf(cluster.near, "ok:");
    private final String far = keyOf(cluster.far, "ok:");

    @BeforeAll
    static void start() {
        cluster = new GatewayCluster();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @AfterEach
    void cleanUp() {
        assertEquals("OK", ask(cluster.far, "CLIENT UNPAUSE"));
        assertEquals("OK", cluster.connect().call("FLUSHALL"));
        cluster.disconnect();
    }

    /** Lets the far node keep the next write, and all that follows it on the same link. */
    private void pauseWrites() {
        assertNull(client.call("GET", keyOf(cluster.far, "none"))); // opens the shared link
        assertEquals("OK", ask(cluster.far, "CLIENT PAUSE 60000 WRITE"));
    }

    private static void awaitPausedWrite() {
        eventually(() -> String.valueOf(ask(cluster.far, "CLIENT LIST")).matches("(?s).* flags=x?b.*"));
    }

    /** GETEX is a write, so the node can't take its first reply back. */
    @ParameterizedTest
    @CsvSource({"GET, 0", "GETEX, 1"})
    void theLargeRepliesOfAClosedClientStayOffTheSharedLink(String command, int crossing) {
        int valueBytes = 5_000_000;
        String small = keyOf(cluster.far, "small");
        client.call("SETRANGE", far, Integer.toString(valueBytes - 1), "x");
        pauseWrites();
        WireClient greedy = cluster.connect();
        Object id = greedy.call("CLIENT", "ID");
        List<String> commands = new ArrayList<>(List.of("SET " + small + " 1"));
        commands.addAll(Collections.nCopies(500, command + " " + far));
        pipeline(greedy, commands);
        awaitPausedWrite();
        assertEquals(1L, client.call("CLIENT", "KILL", "ID", id.toString()));

        long before = figure(cluster.far, "total_net_output_bytes");
        client.send("GET", small);
        ask(cluster.far, "CLIENT UNPAUSE");
        assertEquals("1", client.read());
        assertEquals(crossing, (figure(cluster.far, "total_net_output_bytes") - before) / valueBytes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET %s %s", "MSET %s %s other 1", "MULTI,SET %s %s,EXEC"})
    void aLargeRequestStaysOffTheSharedLink(String commands) {
        String other = keyOf(cluster.near, "other");
        pauseWrites();
        String filled = commands.replace("other", other).formatted(far, "x".repeat(1_000_000));
        pipeline(cluster.connect(), List.of(filled.split(",", -1)));
        awaitPausedWrite();
        assertEquals(0L, client.call("STRLEN", far));
        ask(cluster.far, "CLIENT UNPAUSE");
        eventually(() -> client.call("STRLEN", far).equals(1_000_000L));
    }

    @Test
    void aLongClientNameStaysOffTheSharedLink() {
        int nameBytes = 1_000_000;
        WireClient named = cluster.connect();
        assertEquals("OK", named.call("CLIENT", "SETNAME", "x".repeat(nameBytes)));
        long before = figure(cluster.far, "total_net_input_bytes");
        for (WireClient each : List.of(named, client, named)) {
            assertNull(each.call("GET", far));
        }
        assertEquals(0, (figure(cluster.far, "total_net_input_bytes") - before) / nameBytes);
    }

    @Test
    void aClientThatDoesNotReadDelaysNobody() {
        client.call("SETRANGE", far, "99999", "x");
        WireClient slow = cluster.connect();
        pipeline(slow, Collections.nCopies(500, "GET " + far));
        eventually(() -> String.valueOf(client.call("CLIENT", "LIST"))
                .lines()
                .anyMatch(line -> line.contains(" addr=" + slow.address() + " ") && line.contains("events=rw")));
        assertEquals(100_000L, client.call("STRLEN", far));
        for (int i = 0; i < 500; i++) {
            assertEquals(100_000, String.valueOf(slow.read()).length());
        }
    }

    @Test
    void largeAndSmallCommandsRunOnceAndInOrder() {
        Random random = new Random(1);
        List<String> commands = new ArrayList<>();
        List<Object> expected = new ArrayList<>();
        String value = null;
        for (int i = 0; i < 1500; i++) {
            int kind = random.nextInt(40);
            if (kind == 0) {
                value = "x".repeat(150_000) + i;
                commands.add("MSET " + far + " " + value + " " + near + " 1");
                expected.add("OK");
            } else if (kind == 1) {
                commands.add("MGET " + far + " nothing");
                expected.add(Arrays.asList(value, null));
            } else if (kind < 20) {
                commands.add("GET " + far);
                expected.add(value);
            } else {
                expected.add(value);
                value = Integer.toString(i);
                commands.add("GETSET " + far + " " + value);
            }
        }
        pipeline(client, commands);
        for (int i = 0; i < expected.size(); i++) {
            assertTrue(Objects.equals(expected.get(i), client.read()), "reply " + i);
        }
    }

    @Test
    void laterRequestsAreNotSentBackAfterALargeReply() {
        client.call("SETRANGE", far, "200000", "x");
        client.call("GETDEL", far);
        long repeated = figure(cluster.near, "gateway_repeated");
        for (int i = 0; i < 50; i++) {
            assertNull(client.call("GET", far));
        }
        assertEquals(repeated, figure(cluster.near, "gateway_repeated"));
    }

    @Test
    void clientsShareOneLink() {
        client.call("GET", far);
        long links = figure(cluster.near, "gateway_links");
        long forwarded = figure(cluster.near, "gateway_forwarded");
        List<WireClient> many = Stream.generate(cluster::connect).limit(20).toList();
        many.forEach(each -> pipeline(each, List.of("INCR " + near, "INCR " + far)));
        many.forEach(each -> Stream.of(each.read(), each.read()).forEach(sum -> assertInstanceOf(Long.class, sum)));
        assertTrue(figure(cluster.near, "gateway_links") <= links);
        assertTrue(figure(cluster.near, "gateway_clients") > 20);
        assertEquals(0, figure(cluster.near, "gateway_uncertain") + figure(cluster.near, "gateway_given_up"));
        assertEquals(forwarded + 20, figure(cluster.near, "gateway_forwarded"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI DISCARD", "RESET", "MULTI NONSENSE EXEC"})
    void aWatchDoesNotStayOnAPooledLink(String ending) {
        WireClient limited = cluster.connectAs("limited", "~* +@all -unwatch");
        assertEquals("OK", limited.call("WATCH", far));
        Stream.of(words(ending)).forEach(limited::call);
        client.call("SET", far, "1");

        String own = keyOf(cluster.far, "own");
        client.call("WATCH", own);
        client.call("MULTI");
        client.call("INCR", own);
        assertEquals(List.of(1L), client.call("EXEC"));
    }

    @Test
    void theAclLogNamesTheClient() {
        WireClient limited = cluster.connectAs("limited", "~ok:* +@all");
        String address = " addr=" + limited.address() + " ";
        String forbidden = keyOf(cluster.far, "no");
        expectError("NOPERM", limited.call("GET", forbidden));
        expectIn(ask(cluster.near, "ACL LOG 1"), address);

        expectError("ERR", limited.call("EVAL", "return redis.call('GET', ARGV[1])", "1", far, forbidden));
        expectIn(ask(cluster.far, "ACL LOG 1"), address);
    }

    @Test
    void monitorAndTheSlowLogNameTheClient() {
        client.call("GET", far);
        ask(cluster.far, "CONFIG SET slowlog-log-slower-than 0");
        try (WireClient monitor = cluster.far.connect()) {
            monitor.call("MONITOR");
            for (WireClient each : List.of(client, cluster.connect(), client)) {
                each.call("GET", far);
                expectIn(monitor.read(), each.address() + "] \"GET\"");
            }
        }
        client.call("CLIENT", "SETNAME", "shop");
        client.call("GET", far);
        expectIn(ask(cluster.far, "SLOWLOG GET 1"), client.address() + ", shop]");
    }

    @Test
    void noTouchHoldsOnOtherNodesAndOnlyForItsClient() {
        client.call("SET", far, "1");
        String dump = "redis.call('RESTORE', KEYS[1], 0, redis.call('DUMP', KEYS[1]), 'REPLACE', 'IDLETIME', 1000)";
        assertNull(client.call("EVAL", dump, "1", far));
        client.call("CLIENT", "NO-TOUCH", "ON");
        client.call("GET", far);
        assertTrue((Long) client.call("OBJECT", "IDLETIME", far) > 900);
        cluster.connect().call("GET", far);
        assertTrue((Long) client.call("OBJECT", "IDLETIME", far) < 900);
    }

    @Test
    void moreClientsThanANodeHasHandshakesCanBlockAtOnce() {
        long linksBefore = figure(cluster.near, "gateway_links");
        long failedBefore = figure(cluster.near, "gateway_links_failed");
        List<WireClient> workers = Stream.generate(cluster::connect).limit(300).toList();
        workers.forEach(worker -> worker.send("BLPOP", far, "0"));

        eventually(() -> figure(cluster.far, "blocked_clients") == workers.size());
        assertEquals(failedBefore, figure(cluster.near, "gateway_links_failed"));
        workers.forEach(WireClient::close);
        eventually(() ->
                figure(cluster.far, "blocked_clients") == 0 && figure(cluster.near, "gateway_links") <= linksBefore);
    }

    @Test
    void onlyAGatewayCanSendHeaders() {
        for (String header : List.of("RONDO-FROM 1 10.0.0.1:1 name L", "RONDO-SLOTS x", "RONDO-DB 1")) {
            expectError("ERR unknown command", client.call(words(header)));
            expectError("ERR unknown command", ask(cluster.far, header));
        }
    }

    @Test
    void commandsWithoutKeysWaitForThoseBeforeThem() {
        pipeline(client, List.of("CONFIG SET slowlog-max-len 77", "CONFIG GET slowlog-max-len"));
        assertEquals("OK", client.read());
        assertEquals(List.of("slowlog-max-len", "77"), client.read());
        assertEquals(List.of("slowlog-max-len", "77"), ask(cluster.far, "CONFIG GET slowlog-max-len"));

        WireClient listener = cluster.far.connect();
        listener.call("SUBSCRIBE", "news");
        pauseWrites();
        pipeline(client, List.of("SET " + far + " 1", "PUBLISH news second"));
        awaitPausedWrite();
        ask(cluster.near, "PUBLISH news first");
        assertEquals(List.of("message", "news", "first"), listener.read());
        ask(cluster.far, "CLIENT UNPAUSE");
        assertEquals(List.of("message", "news", "second"), listener.read());
    }

    @Test
    void theGatewayListensOnTheAddressesOfBindUntilItsNodeDies() throws IOException {
        int port = PlainNode.freePort();
        PlainNode node = new PlainNode(
                PlainNode.clusterOfOne("bind", "127.0.0.1 127.0.0.2", "gateway-port", Integer.toString(port)));
        try (WireClient first = WireClient.to(port)) {
            try {
                assertEquals("PONG", first.call("PING"));
                new Socket("127.0.0.2", port).close();
                assertThrows(IOException.class, () -> new Socket("127.0.0.3", port).close());
            } finally {
                node.crash();
            }
            assertTrue(first.isClosedByServer());
        }
    }

    @Test
    void onlySettingsOfOneNodeAreSentToEachNode() {
        ask(cluster.far, "CONFIG RESETSTAT");
        assertEquals("OK", client.call(words("CONFIG SET slowlog-max-len 78")));
        assertFalse(String.valueOf(ask(cluster.far, "INFO commandstats")).contains("config|set"));
        assertEquals("OK", client.call(words("CONFIG SET maxmemory 0")));
        expectIn(ask(cluster.far, "INFO commandstats"), "config|set");
    }

    @Test
    void aLoadedScriptIsOnAllNodes() {
        String sha = String.valueOf(client.call("SCRIPT", "LOAD", "return 7"));
        assertEquals(7L, client.call("EVALSHA", sha, "1", near));
        assertEquals(7L, client.call("EVALSHA", sha, "1", far));
    }

    private static void expectIn(Object reply, String part) {
        assertTrue(String.valueOf(reply).contains(part), () -> part + " is not in " + reply);
    }
}
