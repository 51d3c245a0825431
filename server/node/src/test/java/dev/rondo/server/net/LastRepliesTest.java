package dev.rondo.server.net;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.LocalCluster;
import dev.rondo.server.WireClient;
import dev.rondo.server.config.StartException;
import dev.rondo.server.resp.Ascii;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What the clients of a cluster node see at the end of its orderly stop. */
@Timeout(120)
@Tag("slow")
class LastRepliesTest {
    /** A client that gets no reply repeats its request, and then the request runs twice. */
    @Test
    void requestsThatWereReadAreAnswered() throws StartException {
        try (LocalCluster cluster = LocalCluster.start(1, "enable-debug-command yes");
                WireClient client = WireClient.to(cluster.nodes().get(0).port());
                WireClient blocked = WireClient.to(cluster.nodes().get(0).port())) {
            blocked.send("BLPOP", "list", "0");
            await().until(() -> String.valueOf(client.call("INFO", "clients")).contains("blocked_clients:1"));
            client.sendRaw(Ascii.bytes("PING\r\nDEBUG SLEEP 0.3\r\nINCR a\r\n"));
            assertEquals("PONG", client.read());
            cluster.nodes().get(0).close();
            assertEquals("OK", client.read());
            assertEquals(1L, client.read());
            assertTrue(client.isClosedByServer());
            assertTrue(blocked.isClosedByServer());
        }
    }
}
