package dev.rondo.compat.chaos.stories;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClusterClient;

/** A limit on the size of files stands for the full disk, because it needs no root. */
class FullDiskIT {
    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "key" + i).toList();
    private static final Duration PATIENCE = Duration.ofSeconds(90);

    @Test
    void aNodeWithAFullDiskHandsOverItsSlotsAndReturnsWhenThereIsRoom() throws Exception {
        try (RondoCluster cluster = RondoCluster.startWithMetrics(3, "--appendonly", "yes");
                RedisClusterClient client = RedisClusterClient.create(
                        new HostAndPort("127.0.0.1", cluster.anyNode().port()))) {
            KEYS.forEach(key -> client.set(key, "before"));
            ServerProcess full = cluster.primaryOf("last");

            try {
                limitFiles(full, "1");
                full.ask("SET", "last", "write");
                await().atMost(PATIENCE)
                        .until(() -> full.ask("INFO", "cluster").asText().contains("cluster_slots_primary:0\r"));

                assertTrue(full.ask("SET", "last", "again").asText().startsWith("MOVED "));
                KEYS.forEach(key -> assertEquals("before", client.setGet(key, "meanwhile")));
                HttpResponse<String> probe = ready(full);
                assertEquals(503, probe.statusCode());
                assertTrue(probe.body().contains("is full or failing"), probe.body());
            } finally {
                limitFiles(full, "unlimited");
            }

            cluster.awaitOk();
            await().atMost(PATIENCE).until(() -> ready(full).statusCode() == 200);
            KEYS.forEach(key -> assertEquals("meanwhile", client.setGet(key, "after")));
        }
    }

    private static void limitFiles(ServerProcess node, String bytes) {
        Program.output(List.of("prlimit", "--pid", Long.toString(node.pid()), "--fsize=" + bytes + ":"), 60);
    }

    private static HttpResponse<String> ready(ServerProcess node) throws IOException, InterruptedException {
        URI probe = URI.create("http://127.0.0.1:" + RondoCluster.metricsPortOf(node) + "/ready");
        return HttpClient.newHttpClient()
                .send(HttpRequest.newBuilder(probe).build(), HttpResponse.BodyHandlers.ofString());
    }
}
