package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.group.BusConfig;
import dev.rondo.server.bootstrap.TestHooks;
import dev.rondo.server.bootstrap.process.FreePorts;
import dev.rondo.server.config.StartException;
import dev.rondo.server.transport.FaultyProxy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Three nodes reach one another through proxies, which stall large messages or make them slow. */
@Timeout(240)
@Tag("slow")
class StalledLinksTest {
    /** Heartbeats stay below this size, even if a busy machine delivers many together. */
    private static final int PASSING_BYTES = 16_000;

    private static final int TRANSPORT_OFFSET = FreePorts.BUS_OFFSET + BusConfig.TRANSPORT_PORT_OFFSET;
    private static final String LARGE = "x".repeat(100_000);

    private record Ports(FaultyProxy transport, int metrics, int replica) {}

    private final Map<Integer, Ports> ports = new ConcurrentHashMap<>();
    private final HttpClient http = HttpClient.newHttpClient();
    private LocalCluster cluster;

    /** Returns the primary of the key. */
    private RondoServer start(String... directives) throws StartException {
        TestHooks hooks = TestHooks.NONE.withRoutes(
                to -> ports.get(to.getPort() - TRANSPORT_OFFSET).transport.address());
        cluster = LocalCluster.start(hooks, 3, port -> behindProxy(port, directives));
        RondoServer primary = cluster.primaryOf("key");
        eventually(() -> page(primary, "/safe").statusCode() == 200);
        return cluster.primaryOf("key");
    }

    private List<String> behindProxy(int port, String... directives) {
        Ports own = new Ports(proxy(port + TRANSPORT_OFFSET), PlainNode.freePort(), PlainNode.freePort());
        ports.put(port, own);
        List<String> all = new ArrayList<>(List.of(directives));
        all.addAll(List.of("metrics-port " + own.metrics, "replica-port " + own.replica));
        return all;
    }

    private static FaultyProxy proxy(int target) {
        try {
            return new FaultyProxy(new InetSocketAddress(InetAddress.getLoopbackAddress(), target));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @AfterEach
    void stop() {
        if (cluster != null) {
            cluster.close();
        }
        ports.values().forEach(each -> each.transport.close());
    }

    private List<RondoServer> others(RondoServer node) {
        return cluster.nodes().stream().filter(each -> !each.equals(node)).toList();
    }

    private void narrow(RondoServer node, int maxBytes) {
        String id = node.group() == null
                ? ask(node, "CLUSTER", "MYID")
                : node.group().self().id().hex();
        others(node).forEach(other -> ports.get(other.port()).transport.narrow(id, maxBytes));
    }

    private void heal(RondoServer node) {
        ports.values().forEach(each -> each.transport.widen());
        eventually(() ->
                page(node, "/ready").statusCode() == 200 && page(node, "/safe").statusCode() == 200);
    }

    private HttpResponse<String> page(RondoServer node, String path) throws IOException, InterruptedException {
        URI uri = URI.create("http://127.0.0.1:" + ports.get(node.port()).metrics + path);
        return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    }

    private static String ask(RondoServer node, String... command) {
        try (WireClient client = WireClient.to(node.port())) {
            client.send(command);
            return Objects.toString(client.readPatiently());
        }
    }

    /** Returns the new primary. */
    private RondoServer assertIsReplaced(RondoServer old, String value) throws Exception {
        eventually(() -> !cluster.primaryOf("key").equals(old));
        RondoServer next = cluster.primaryOf("key");
        assertEquals("OK", ask(next, "SET", "key", value));
        assertEquals("1", ask(next, "EXISTS", "key"));
        assertEquals(503, page(next, "/safe").statusCode());
        return next;
    }

    @Test
    void aPrimaryThatCannotReplicateGivesWayAndIsNotReady() throws Exception {
        RondoServer old = start("cluster-enabled no", "commit-mode raft");
        narrow(old, PASSING_BYTES);
        try (WireClient writer = WireClient.to(old.port());
                WireClient reader = WireClient.to(ports.get(old.port()).replica)) {
            writer.send("SET", "key", LARGE);
            eventually(() -> reader.call("INFO", "keyspace").toString().contains("keys=1"));
            reader.send("EXISTS", "key");
            assertNotEquals(1L, reader.readPatiently(), "this write is never committed");
        }
        RondoServer next = assertIsReplaced(old, LARGE);
        eventually(() -> page(old, "/ready").body().contains("large messages"));
        assertEquals("Ready.\n", page(next, "/ready").body());
        eventually(() -> page(old, "/stoppable").statusCode() == 200);
        assertEquals(503, page(next, "/stoppable").statusCode());
    }

    /** A value of 20 KB shares the connection of the heartbeats, and one of 100 KB has another one. */
    @Tag("soak")
    @ParameterizedTest
    @CsvSource({
        "no, async, 1400, 100000",
        "no, replica, 1400, 100000",
        "no, raft, 1400, 2000",
        "yes, raft, 1400, 2000",
        "yes, raft, 16000, 20000",
        "yes, raft, 16000, 100000"
    })
    void itDoesNotLeadAgainWhileTheFaultLasts(String isSharded, String mode, int maxBytes, int valueBytes)
            throws Exception {
        RondoServer old = start("cluster-enabled " + isSharded, "commit-mode " + mode);
        String value = "x".repeat(valueBytes);
        narrow(old, maxBytes);
        ask(old, "SET", "key", value);
        assertIsReplaced(old, value);
        await().during(Duration.ofSeconds(12))
                .atMost(Duration.ofSeconds(20))
                .failFast(() -> assertNotEquals(old, cluster.primaryOf("key")))
                .until(() -> true);
        heal(old);
    }

    @Tag("soak")
    @Test
    void noNodeIsReadyIfNobodyCanTakeOver() throws Exception {
        RondoServer primary = start("cluster-enabled no", "commit-mode async");
        cluster.kill(others(primary).get(0));
        narrow(primary, PASSING_BYTES);
        ask(primary, "SET", "key", LARGE);
        for (RondoServer node : cluster.nodes()) {
            eventually(() -> page(node, "/ready").body().contains("reach no majority"));
            assertTrue(ask(node, "SET", "key", "small").contains("NOREPLICAS"));
        }
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(strings = {"no", "yes"})
    void aLargeEntryOnSlowLinksIsNoReasonToGiveWay(String isSharded) throws Exception {
        RondoServer primary = start("cluster-enabled " + isSharded, "commit-mode raft", "commit-timeout 120000");
        ports.values().forEach(each -> each.transport.throttle(3 << 20));
        assertEquals("OK", ask(primary, "SET", "key", "x".repeat(60 << 20)));
        assertEquals("OK", ask(primary, "SET", "key", LARGE));
        assertTrue(ask(primary, "INFO", "raft").contains("raft_leaderships_blocked:0"));
    }

    @Test
    void withStreamsThePrimaryGoesOnServingButIsNotSafe() throws Exception {
        RondoServer primary = start("commit-mode async");
        narrow(primary, PASSING_BYTES);
        assertEquals("OK", ask(primary, "SET", "key", LARGE));
        eventually(() -> page(primary, "/safe").body().contains("would lose their last copy"));
        assertEquals(503, page(primary, "/stoppable").statusCode());
        assertEquals(200, page(primary, "/ready").statusCode());
        assertEquals("OK", ask(primary, "SET", "key", "small"));

        assertEquals("OK", ask(primary, "CONFIG", "SET", "min-replicas-to-write", "1"));
        assertTrue(ask(primary, "SET", "key", "small").contains("NOREPLICAS"));
    }

    @Tag("soak")
    @Test
    void aLaggingVoterOfAShardDoesNotCountForMinReplicas() throws Exception {
        RondoServer primary = start("commit-mode raft", "min-replicas-to-write 2");
        narrow(primary, PASSING_BYTES);
        ports.get(others(primary).get(0).port()).transport.widen();
        assertEquals("OK", ask(primary, "SET", "key", LARGE));
        eventually(() -> ask(primary, "SET", "key", "small").contains("NOREPLICAS"));
        assertEquals(503, page(primary, "/safe").statusCode());
        heal(primary);
        assertEquals("OK", ask(primary, "SET", "key", "small"));
    }
}
