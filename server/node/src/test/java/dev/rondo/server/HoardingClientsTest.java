package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Memory that a client keeps without writing a key is bounded too. */
class HoardingClientsTest {
    private static final String LONG = "x".repeat(1_000_000);

    @ParameterizedTest
    @ValueSource(
            strings = {
                "CLIENT SETNAME %s",
                "HELLO 2 SETNAME %s",
                "CLIENT SETINFO LIB-NAME %s",
                "CLIENT SETINFO LIB-VER %s",
                "CLIENT TRACKING ON BCAST PREFIX %s",
                "XREAD BLOCK 0 STREAMS %s $"
            })
    void whatAClientLeavesOnTheNodeCountsAsItsMemory(String request) {
        try (PlainNode node = new PlainNode()) {
            WireClient admin = node.connect();
            WireClient hoarder = node.connect();
            hoarder.send(request.formatted(LONG).split(" "));
            if (request.contains("BLOCK")) {
                GatewayCluster.eventually(() -> text(admin, "INFO clients").contains("blocked_clients:1"));
            } else {
                hoarder.read();
            }
            assertEquals("OK", text(admin, "CONFIG SET maxmemory-clients 500kb"));
            assertTrue(hoarder.isClosedByServer());
        }
    }

    @Test
    void memoryThatIsGivenBackCountsNoLonger() {
        try (PlainNode node = new PlainNode()) {
            WireClient client = node.connect();
            client.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", LONG);
            client.call("CLIENT", "TRACKING", "OFF");
            client.call("BLPOP", LONG, "0.01");
            String bytes = text(client, "CLIENT INFO").split("tot-mem=")[1].split(" ")[0];
            assertTrue(Long.parseLong(bytes) < LONG.length(), bytes);
        }
    }

    @Test
    void listsAndLogsCutLongNames() {
        try (PlainNode node = new PlainNode()) {
            WireClient client = node.connect();
            client.call("CONFIG", "SET", "slowlog-log-slower-than", "0");
            client.call("CLIENT", "SETNAME", LONG);
            client.call("CLIENT", "SETINFO", "LIB-NAME", LONG);
            client.call("AUTH", "nobody", "wrong");
            for (String request : List.of("CLIENT LIST", "SLOWLOG GET", "ACL LOG")) {
                assertTrue(text(client, request).length() < LONG.length(), request);
            }
            assertEquals(LONG, text(client, "CLIENT GETNAME"));
        }
    }

    private static String text(WireClient client, String request) {
        return String.valueOf(client.call(request.split(" ")));
    }
}
