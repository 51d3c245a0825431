package dev.rondo.compat.clients;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Program;
import dev.rondo.compat.testkit.RepositoryRoot;
import dev.rondo.compat.testkit.RondoGroup;
import dev.rondo.compat.testkit.RondoNodes;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tools that know Sentinel or replicas, at a replicated server. */
@Tag("soak")
@Tag("tools")
class ReplicationToolsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    /** A group has no gateway, so that port is free. */
    private static int sidePort(int port) {
        return RondoNodes.gatewayPort(port);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void predisReadsThroughSentinel(boolean hasReplicaPort) {
        try (RondoGroup group = RondoGroup.start(
                3,
                port -> List.of(
                        "--sentinel-port",
                        Integer.toString(sidePort(port)),
                        "--replica-port",
                        Integer.toString(hasReplicaPort ? RondoNodes.freePort() : 0)))) {
            try (RespConnection client = group.primary().connect()) {
                client.command("SET", "greeting", "hello");
                client.command("WAITAOF", "0", "2", "0");
            }
            Path script = RepositoryRoot.find().resolve("compat-tests/clients/src/test/php/predis_sentinel.php");
            String sentinel = Integer.toString(sidePort(group.primary().port()));

            String output = Program.output(List.of("php", "-d", "error_reporting=1", script.toString(), sentinel), 30);

            assertEquals("hello 1", output.strip());
        }
    }

    @Test
    void redisExporterSeesOnePrimaryAndTwoReplicasAtTheLocalPorts() {
        int port = RondoNodes.freePort();
        List<String> commandLine = List.of("prometheus-redis-exporter", "-web.listen-address", "127.0.0.1:" + port);
        try (RondoGroup group = RondoGroup.start(3, own -> List.of("--local-port", Integer.toString(sidePort(own))));
                ServerProcess exporter = new ServerProcess(
                        "exporter", "127.0.0.1", port, ServerProcess.newFolder("exporter"), commandLine)) {
            exporter.launch();
            for (ServerProcess node : group.nodes()) {
                String page = await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> scrape(port, sidePort(node.port())), text -> text.contains("redis_up 1"));
                boolean isPrimary = node.equals(group.primary());

                assertTrue(page.contains(isPrimary ? "role=\"master\"" : "role=\"slave\""), page);
                assertTrue(page.contains(isPrimary ? "redis_connected_slaves 2" : "redis_master_link_up"), page);
            }
        }
    }

    private static String scrape(int exporter, int target) throws IOException {
        URI address = URI.create("http://127.0.0.1:" + exporter + "/scrape?target=127.0.0.1:" + target);
        try (InputStream page = address.toURL().openStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
