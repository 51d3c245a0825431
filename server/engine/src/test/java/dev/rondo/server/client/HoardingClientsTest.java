package dev.rondo.server.client;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.PlainEngine;
import dev.rondo.server.WireClient;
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
        try (PlainEngine engine = new PlainEngine()) {
            WireClient admin = engine.connect();
            WireClient hoarder = engine.connect();
            hoarder.send(request.formatted(LONG).split(" "));
            if (request.contains("BLOCK")) {
                await().until(() -> text(admin, "INFO clients").contains("blocked_clients:1"));
            } else {
                hoarder.read();
            }
            assertEquals("OK", text(admin, "CONFIG SET maxmemory-clients 500kb"));
            assertTrue(hoarder.isClosedByServer());
        }
    }

    @Test
    void memoryThatIsGivenBackCountsNoLonger() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient client = engine.connect();
            client.call("CLIENT", "TRACKING", "ON", "BCAST", "PREFIX", LONG);
            client.call("CLIENT", "TRACKING", "OFF");
            client.call("BLPOP", LONG, "0.01");
            String bytes = text(client, "CLIENT INFO").split("tot-mem=")[1].split(" ")[0];
            assertTrue(Long.parseLong(bytes) < LONG.length(), bytes);
        }
    }

    @Test
    void listsAndLogsCutLongNames() {
        try (PlainEngine engine = new PlainEngine()) {
            WireClient client = engine.connect();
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
