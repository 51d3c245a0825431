package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.WireClient.Err;
import dev.rondo.server.config.StartException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Statements of the manual's page on guarantees that need whole nodes and belong to no other test. */
@Tag("slow")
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
}
