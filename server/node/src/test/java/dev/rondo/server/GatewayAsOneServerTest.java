package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.expectError;
import static dev.rondo.server.GatewayCluster.figure;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command through the gateway does not silently stop at one node, or begin again on the next. */
@Tag("slow")
class GatewayAsOneServerTest {
    private final GatewayCluster cluster = new GatewayCluster();
    private final WireClient client = cluster.connect();
    private final String near = keyOf(cluster.near, "key");
    private final String far = keyOf(cluster.far, "key");

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aUserWhoDeletesItselfIsDeletedOnAllNodes() {
        ask(cluster.near, "ACL SETUSER setup on >secret ~* +@all");
        ask(cluster.far, "ACL SETUSER setup on >secret ~* +@all");
        assertEquals("OK", client.call("AUTH", "setup", "secret"));
        client.call("EVAL", "return 1", "1", near); // now only the link to the near node is ready
        pipeline(client, List.of("ACL DELUSER setup"));
        eventually(() -> ask(cluster.near, "ACL GETUSER setup") == null);
        eventually(() -> ask(cluster.far, "ACL GETUSER setup") == null);
    }

    @Test
    void aDeadNodeTakesItsSubscribersButNoScriptAlongAndMissesAChangeLoudly() {
        String source = "return redis.sha1hex(ARGV[1])";
        Object sha = client.call("EVAL", source, "1", far, source);
        try (WireClient listener = WireClient.to(cluster.far.port())) {
            listener.call("SUBSCRIBE", "news");
            eventually(() -> client.call("PUBLISH", "news", "x").equals(1L));
            cluster.far.crash();
            eventually(() -> client.call("PUBLISH", "news", "x").equals(0L));
        }
        client.call("MULTI");
        client.call("EVALSHA", sha.toString(), "1", far, source);
        assertEquals(List.of(sha), client.call("EXEC"));
        String error = expectError("PARTIAL", client.call("CONFIG", "RESETSTAT"));
        assertTrue(error.contains(" was not reached"), error);
    }

    @Test
    void aTimeoutDoesNotBeginAgainWhenItsSlotMoves() {
        pipeline(client, List.of("BLPOP " + far + " 1000"));
        eventually(() -> figure(cluster.far, "blocked_clients") == 1);
        try (WireClient monitor = cluster.near.connect()) {
            monitor.call("MONITOR");
            cluster.far.close();
            String line;
            do {
                line = String.valueOf(monitor.read());
            } while (!line.contains("BLPOP"));
            assertTrue(line.matches(".* \"9\\d\\d\\.\\d+\""), line);
        }
    }
}
