package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A node that got SIGSTOP learns whether it was replaced before it serves anybody. */
class FreezeIT {
    private static final Duration NOTICED = Duration.ofSeconds(60);
    private static final Duration AGREED = Duration.ofSeconds(60);
    private static final int BUFFERED = 500;

    @Test
    void anOldPrimaryThatWakesUpAcknowledgesNothingBeforeItKnowsItsNewOwner() {
        try (RondoCluster cluster = RondoCluster.start(3)) {
            ServerProcess old = cluster.primaryOf("{k}");
            ServerProcess newOwner = cluster.replicaOf("{k}");
            List<RespConnection> clients = new ArrayList<>();
            for (int i = 0; i < 8; i++) {
                clients.add(old.connect(60_000));
                assertEquals(
                        "OK",
                        clients.get(i).command("SET", "{k}:" + i, "before").asText());
            }
            old.pause();
            try {
                awaitOk(newOwner, "{k}:heir", "written while the old primary stood still");
                for (RespConnection client : clients) {
                    for (int i = 0; i < BUFFERED; i++) {
                        client.queue(List.of("SET", "{k}:" + i, "late"));
                        client.queue(List.of("GET", "{k}:heir"));
                    }
                    client.flush();
                }
            } finally {
                old.resume();
            }
            for (RespConnection client : clients) {
                for (int i = 0; i < 2 * BUFFERED; i++) {
                    assertMoved(client.read());
                }
                client.close();
            }
            cluster.awaitOk();
            assertEquals("before", everywhere(cluster, "{k}:7"));
        }
    }

    // ---- the story's words ----

    private static void assertMoved(Reply reply) {
        assertTrue(reply.asText().startsWith("MOVED "), reply::asText);
    }

    private static void awaitOk(ServerProcess node, String key, String value) {
        Awaitility.await()
                .atMost(NOTICED)
                .until(() -> node.ask("SET", key, value).asText().equals("OK"));
    }

    private static String everywhere(RondoCluster cluster, String key) {
        Awaitility.await().atMost(AGREED).until(() -> {
            List<ServerProcess> owners = cluster.ownersOf(key);
            return owners.size() == 2 && valueOn(owners.get(0), key).equals(valueOn(owners.get(1), key));
        });
        return valueOn(cluster.primaryOf(key), key);
    }

    private static String valueOn(ServerProcess owner, String key) {
        try (RespConnection connection = owner.connect()) {
            connection.command("READONLY");
            return connection.command("GET", key).asText();
        }
    }
}
