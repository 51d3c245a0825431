package dev.rondo.server;

import static dev.rondo.server.RestartingNodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.StartException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements of the manual's page on guarantees that need whole nodes and belong to no other test. */
class GuaranteesTest {
    @ParameterizedTest
    @ValueSource(strings = {"async", "replica", "raft"})
    void compareAndSetAndWaitWorkInEveryMode(String mode) throws StartException {
        try (LocalCluster cluster = LocalCluster.start(2, "commit-mode " + mode)) {
            assertEquals(
                    Arrays.asList("OK", "OK", null, 1L, 1L),
                    askPrimary(cluster, "SET k a", "SET k b IFEQ a", "SET k c IFEQ a", "DELIFEQ k b", "WAIT 1 0"));
        }
    }

    /** Sends commands to the primary of the key {@code k}. Begins again if the primary changes meanwhile. */
    private static List<Object> askPrimary(LocalCluster cluster, String... commands) {
        List<Object> replies = new ArrayList<>();
        eventually(() -> {
            replies.clear();
            try (WireClient client = WireClient.to(cluster.primaryOf("k").port())) {
                Stream.of(commands).forEach(each -> replies.add(client.call(each.split(" "))));
            }
            return replies.stream()
                    .noneMatch(reply ->
                            reply instanceof Err error && error.text().matches("(MOVED|CLUSTERDOWN|NOQUORUM) .*"));
        });
        return replies;
    }

    @Test
    void noWriteComesBetweenCompareAndSet() {
        try (PlainNode node = new PlainNode()) {
            List<WireClient> clients = Stream.generate(node::connect).limit(4).toList();
            for (int key = 0; key < 500; key++) {
                String name = "k" + key;
                clients.forEach(client -> client.send("SET", name, "taken", "IFNE", "taken"));
                assertEquals(
                        1,
                        clients.stream()
                                .filter(client -> "OK".equals(client.read()))
                                .count());
            }
        }
    }

    @Test
    void anIncompleteCopyIsNotRead() {
        String[] slow = PlainNode.clusterOfOne("copy-rate", "1kb", "leave-timeout", "0");
        try (PlainNode primary = new PlainNode(slow)) {
            WireClient writer = primary.connect();
            IntStream.range(0, 1000).forEach(i -> writer.call("SET", "{k}" + i, "x".repeat(10_000)));
            try (PlainNode replica =
                    new PlainNode(PlainNode.clusterOfOne("join", "127.0.0.1:" + slow[3], "leave-timeout", "0"))) {
                WireClient reader = replica.connect();
                reader.call("READONLY");
                assertTrue(assertInstanceOf(Err.class, reader.call("EXISTS", "{k}0"))
                        .text()
                        .startsWith("MOVED"));

                writer.call("CONFIG", "SET", "copy-rate", "0");
                eventually(() -> Long.valueOf(1).equals(reader.call("EXISTS", "{k}0")));
            }
        }
    }

    @Test
    void inModeRaftACopyDoesNotShowAWriteWithoutAMajority() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(2, "commit-mode raft", "enable-admin-command yes")) {
            RondoServer leader = cluster.primaryOf("k");
            int other = cluster.nodes().get(1 - cluster.nodes().indexOf(leader)).port();
            try (WireClient writer = WireClient.to(leader.port());
                    WireClient reader = WireClient.to(leader.port())) {
                assertEquals("OK", writer.call("RONDO", "BREAK-LINK", "127.0.0.1:" + other));
                assertInstanceOf(Err.class, writer.call("SET", "k", "uncommitted"));

                reader.call("READONLY");
                assertNotEquals("uncommitted", reader.call("GET", "k"));
            }
        }
    }

    @Test
    void aClusterWithoutALogStartsEmpty(@TempDir Path folder) throws StartException {
        for (int run = 0; run < 2; run++) {
            try (RondoServer node =
                            RondoServer.builder().set("dir", folder.toString()).start();
                    WireClient client = WireClient.to(node.port())) {
                assertNull(client.call("SET", "k", "v", "GET"));
            }
        }
    }
}
