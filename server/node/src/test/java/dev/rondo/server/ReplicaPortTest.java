package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.StartException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The replica port of one of two nodes. Each serves half of the slots, and has copies of the others. */
@Tag("slow")
class ReplicaPortTest {
    private static PlainNode node;
    private static PlainNode other;
    private static int replicaPort;
    private static String ownKey;
    private static String copiedKey;
    private WireClient client;

    @BeforeAll
    static void start() {
        replicaPort = PlainNode.freePort();
        String[] directives = PlainNode.clusterOfOne(
                "replica-port", Integer.toString(replicaPort), "availability-zone", "east", "rebalance-slots", "16384");
        node = new PlainNode(directives);
        other = new PlainNode(PlainNode.clusterOfOne("join", "127.0.0.1:" + directives[3], "leave-timeout", "0"));
        WireClient atOther = other.connect();
        await().atMost(Duration.ofSeconds(60)).until(() -> {
            String info = String.valueOf(atOther.call("INFO", "cluster"));
            return info.contains("cluster_slots_primary:8192") && node.isWhole() && other.isWhole();
        });
        boolean isHere = atOther.call("SET", "key1", "x") instanceof Err;
        String second = List.of("key2", "key3", "key4", "key5", "key6").stream()
                .filter(key -> atOther.call("SET", key, "x") instanceof Err != isHere)
                .findFirst()
                .orElseThrow();
        ownKey = isHere ? "key1" : second;
        copiedKey = isHere ? second : "key1";
        try (WireClient reader = WireClient.to(replicaPort)) {
            reader.call("READONLY");
            GatewayCluster.eventually(() -> "x".equals(reader.call("GET", copiedKey)));
        }
    }

    @AfterAll
    static void stop() {
        other.close();
        node.close();
    }

    @BeforeEach
    void connect() {
        client = WireClient.to(replicaPort);
    }

    @AfterEach
    void disconnect() {
        client.close();
    }

    private String error(String... command) {
        return assertInstanceOf(Err.class, client.call(command)).text();
    }

    private static String moved(String key, PlainNode to) {
        try (WireClient any = WireClient.to(to.port())) {
            return "MOVED " + any.call("CLUSTER", "KEYSLOT", key) + " 127.0.0.1:" + to.port();
        }
    }

    @Test
    void copiesAreReadAfterReadonly() {
        assertEquals(moved(copiedKey, other), error("GET", copiedKey));
        assertEquals("OK", client.call("READONLY"));
        assertEquals("x", client.call("GET", copiedKey));
        assertEquals(moved(copiedKey, other), error("SET", copiedKey, "y"));
        client.call("MULTI");
        assertEquals("QUEUED", client.call("GET", copiedKey));
        assertEquals(List.of("x"), client.call("EXEC"));
        assertEquals("OK", client.call("READWRITE"));
        assertEquals(moved(copiedKey, other), error("GET", copiedKey));
    }

    @Test
    void whatTheNodeServesIsAtItsOtherPort() {
        client.call("READONLY");
        for (String command : List.of("GET", "INCR", "XREAD BLOCK 0 STREAMS", "WATCH")) {
            String[] words = (command + " " + ownKey + (command.startsWith("XREAD") ? " $" : "")).split(" ", -1);
            assertEquals(moved(ownKey, node), error(words), command);
        }
        client.call("MULTI");
        assertEquals(moved(ownKey, node), error("GET", ownKey));
    }

    @Test
    void nothingIsWrittenHere() {
        client.call("READONLY");
        assertTrue(error("FLUSHALL").startsWith("READONLY"));
        String write = "return redis.call('SET', KEYS[1], '1')";
        assertTrue(error("EVAL", write, "1", copiedKey).contains("READONLY"));
        assertTrue(error("EVAL", "return redis.call('FLUSHALL')", "0").contains("READONLY"));
        assertEquals("x", client.call("EVAL", "return redis.call('GET', KEYS[1])", "1", copiedKey));
    }

    /** Clients that scan one replica of each primary would miss keys. */
    @Test
    void scanIsRefused() {
        assertTrue(error("SCAN", "0").contains("primaries"));
    }

    @Test
    void theNodeSaysThatItIsAReplica() {
        List<?> role = (List<?>) client.call("ROLE");
        assertEquals(List.of("slave", "127.0.0.1", (long) other.port(), "connected", -1L), role);
        String info = String.valueOf(client.call("INFO"));
        assertTrue(info.contains("role:slave") && info.contains("master_port:" + other.port()), info);
        assertTrue(info.contains("availability_zone:east"), info);
        assertTrue(String.valueOf(client.call("HELLO")).contains("replica"));
        assertTrue(error("WAIT", "0", "0").contains("replica"));
        try (WireClient primary = WireClient.to(node.port())) {
            Object id = client.call("CLUSTER", "MYID");
            Object primaryId = primary.call("CLUSTER", "MYID");
            assertNotEquals(primaryId, id);
            assertTrue(line(client, id).contains(":" + replicaPort + "@"));
            assertTrue(line(client, id).contains(" myself,slave "));
            assertTrue(line(primary, id).contains(" slave "));
            assertTrue(line(primary, primaryId).contains(" myself,master "));
            assertTrue(line(client, primaryId).contains(" master "));
            assertTrue(String.valueOf(primary.call("ROLE")).startsWith("[master"));
        }
    }

    private static String line(WireClient from, Object id) {
        return String.valueOf(from.call("CLUSTER", "NODES"))
                .lines()
                .filter(line -> line.startsWith(id + " "))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void aServerWithoutAClusterHasNoCopies() {
        RondoServerBuilder plain =
                RondoServer.builder().set("cluster-enabled", "no").set("replica-port", "" + PlainNode.freePort());
        assertTrue(assertThrows(StartException.class, plain::start).getMessage().contains("--replica-port"));
    }
}
