package dev.rondo.server;

import static dev.rondo.server.GatewayCluster.ask;
import static dev.rondo.server.GatewayCluster.eventually;
import static dev.rondo.server.GatewayCluster.keyOf;
import static dev.rondo.server.GatewayCluster.pipeline;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A command through the gateway does not silently stop at one node. */
@Tag("slow")
class GatewayAsOneServerTest {
    private final GatewayCluster cluster = new GatewayCluster();
    private final WireClient client = cluster.connect();
    private final String near = keyOf(cluster.near, "key");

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
}
