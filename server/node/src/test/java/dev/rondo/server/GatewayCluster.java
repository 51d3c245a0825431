package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.keyspace.KeySlot;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Two nodes inside the test, and a gateway on the first one. It has one event loop, so all its clients share the same
 * links.
 */
final class GatewayCluster implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** The node with the gateway. */
    final PlainNode near;

    final PlainNode far;
    private final int port = PlainNode.freePort();
    private final int farPort;
    private final List<WireClient> clients = new ArrayList<>();
    private final String[] common;
    private final String seed;

    /** Starts the nodes with directives given as name, value, name, value... */
    GatewayCluster(String... common) {
        this(0, common);
    }

    /** The far node has a gateway too. */
    static GatewayCluster withTwoGateways(String... common) {
        return new GatewayCluster(PlainNode.freePort(), common);
    }

    private GatewayCluster(int farPort, String[] common) {
        this.farPort = farPort;
        this.common = common;
        String[] first = directives("gateway-port", Integer.toString(port));
        seed = "127.0.0.1:" + first[3];
        near = new PlainNode(first);
        far = join(farPort);
        if (List.of(common).contains("raft")) { // leaders change one after the other
            eventually(() -> figure(far, "cluster_slots_primary") == KeySlot.SLOTS / 2);
        }
    }

    private String[] directives(String... more) {
        Stream<String> own = Stream.concat(Stream.of("io-threads", "1", "rebalance-slots", "16384"), Stream.of(more));
        return PlainNode.clusterOfOne(Stream.concat(own, Stream.of(common)).toArray(String[]::new));
    }

    /** Starts another node, and waits until it serves slots and none moves. */
    private PlainNode join(int gatewayPort) {
        PlainNode node = new PlainNode(directives("join", seed, "gateway-port", Integer.toString(gatewayPort)));
        eventually(() -> figure(node, "cluster_slots_primary") > 0 && node.isWhole() && near.isWhole());
        return node;
    }

    /** A new client of the gateway. */
    WireClient connect() {
        return connect(port);
    }

    private WireClient connect(int gatewayPort) {
        WireClient client = WireClient.to(gatewayPort);
        clients.add(client);
        return client;
    }

    WireClient connectFar() {
        return connect(farPort);
    }

    /** A new client of the gateway, logged in as a user with these rules on all nodes. */
    WireClient connectAs(String user, String rules) {
        WireClient client = connect();
        assertEquals("OK", client.call(words("ACL SETUSER " + user + " reset on >secret " + rules)));
        assertEquals("OK", client.call("AUTH", user, "secret"));
        return client;
    }

    /** Closes all clients of the gateway. */
    void disconnect() {
        clients.forEach(WireClient::close);
        clients.clear();
    }

    /** A key with this prefix that the node serves. */
    static String keyOf(PlainNode node, String prefix) {
        try (WireClient direct = node.connect()) {
            return IntStream.range(0, 1000)
                    .mapToObj(i -> prefix + i)
                    .filter(key -> direct.call("EXISTS", key) instanceof Long)
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** Runs a command at the main port of a node. */
    static Object ask(PlainNode node, String command) {
        try (WireClient direct = WireClient.to(node.port())) {
            return direct.call(words(command));
        }
    }

    /** A number from INFO. */
    static long figure(PlainNode node, String name) {
        Matcher field = Pattern.compile("(?m)^" + name + ":(\\d+)").matcher(String.valueOf(ask(node, "INFO all")));
        assertTrue(field.find(), name);
        return Long.parseLong(field.group(1));
    }

    /** Sends commands in one piece. */
    static void pipeline(WireClient client, List<String> commands) {
        ByteArrayOutputStream together = new ByteArrayOutputStream();
        commands.forEach(command -> together.writeBytes(WireClient.request(words(command))));
        client.sendRaw(together.toByteArray());
    }

    static String[] words(String command) {
        return command.split(" ", -1);
    }

    /** Checks the beginning of an error, and returns all of its text. */
    static String expectError(String beginning, Object reply) {
        String text = assertInstanceOf(Err.class, reply).text();
        assertTrue(text.startsWith(beginning), text);
        return text;
    }

    static void eventually(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(20)).until(condition);
    }

    @Override
    public void close() {
        disconnect();
        far.crash();
        near.crash();
    }
}
