package dev.rondo.server;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.WireClient.Err;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nothing that an observer of a node sees lets it log in as another user, or join as a node. */
@Tag("slow")
class ObservedSecretsTest {
    private static final String SECRET = "s3cret";
    private static PlainNode node;
    private static int gatewayPort;

    @BeforeAll
    static void start() {
        gatewayPort = PlainNode.freePort();
        node = new PlainNode(PlainNode.clusterOfOne(
                "gateway-port",
                Integer.toString(gatewayPort),
                "requirepass",
                SECRET,
                "cluster-secret",
                SECRET + "-of-this-year",
                "cluster-old-secret",
                SECRET + "-of-last-year"));
        assertEquals("OK", admin().call("CONFIG", "SET", "slowlog-log-slower-than", "0", "masterauth", SECRET));
        assertEquals("OK", admin().call("CONFIG", "SET", "commandlog-request-larger-than", "0"));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static WireClient admin() {
        WireClient client = node.connect();
        assertEquals("OK", client.call("AUTH", SECRET));
        return client;
    }

    /** All that observers see of an action. */
    private static String observe(Runnable action) {
        try (WireClient monitor = admin();
                WireClient observer = admin();
                CapturedLog log = new CapturedLog()) {
            assertEquals("OK", observer.call("SLOWLOG", "RESET"));
            assertEquals("OK", observer.call("COMMANDLOG", "RESET", "large-request"));
            assertEquals("OK", monitor.call("MONITOR"));
            action.run();
            observer.call("ECHO", "the end");
            StringBuilder seen = new StringBuilder();
            while (seen.indexOf("the end") < 0) {
                seen.append(monitor.read()).append('\n');
            }
            for (String request : List.of(
                    "SLOWLOG GET -1",
                    "COMMANDLOG GET -1 large-request",
                    "ACL LOG",
                    "ACL LIST",
                    "CLIENT LIST",
                    "INFO everything")) {
                Object reply = observer.call(request.split(" "));
                assertFalse(reply instanceof Err, request);
                seen.append(reply).append('\n');
            }
            return seen.append(log.lines()).toString();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "AUTH s3cret",
                "AUTH nobody s3cret",
                "AUTH default s3cret more",
                "HELLO AUTH default s3cret",
                "HELLO 2 SETNAME auth AUTH default s3cret",
                "HELLO 2 AUTH a b AUTH default s3cret",
                "MIGRATE 127.0.0.1 1 auth 0 1 AUTH s3cret",
                "MIGRATE 127.0.0.1 1 k 0 1 AUTH a AUTH2 default s3cret",
                "COMMAND GETKEYS MIGRATE 127.0.0.1 1 k 0 1 AUTH s3cret",
                "COMMAND GETKEYSANDFLAGS MIGRATE 127.0.0.1 1 k 0 1 AUTH2 default s3cret",
                "ACL DRYRUN default CONFIG SET requirepass s3cret",
                "ACL SETUSER alice >s3cret",
                "CONFIG SET cluster-secret s3cret",
                "CONFIG SET hz requirepass s3cret"
            })
    void noObserverSeesTheSecretOfARequest(String request) {
        String seen = observe(() -> admin().call(request.split(" ")));

        assertEquals(
                List.of(), seen.lines().filter(line -> line.contains(SECRET)).toList());
    }

    @Test
    void noObserverSeesASecretWhenAGatewayOpensALink() {
        String seen = observe(() -> {
            try (WireClient client = WireClient.to(gatewayPort)) {
                client.call("AUTH", SECRET);
                assertEquals(0L, client.call("DBSIZE"));
            }
        });

        assertTrue(seen.contains("\"RONDO\" \"LINK\""), seen);
        assertFalse(seen.contains(SECRET), seen);
    }

    @Test
    void configGetShowsTheSecretsOfTheClusterToNobody() {
        assertEquals(
                List.of("cluster-old-secret", "(redacted)", "cluster-secret", "(redacted)"),
                admin().call("CONFIG", "GET", "cluster-secret", "*old-secret"));
    }

    @Test
    void configGetShowsAPasswordOnlyToAUserWhoCouldReplaceIt() {
        WireClient client = admin();
        assertEquals(List.of("requirepass", SECRET), client.call("CONFIG", "GET", "requirepass"));
        client.call("ACL", "SETUSER", "exporter", "on", "nopass", "+config|get");
        assertEquals("OK", client.call("AUTH", "exporter", ""));

        assertEquals(List.of("requirepass", "(redacted)"), client.call("CONFIG", "GET", "requirepass"));
        assertFalse(String.valueOf(client.call("CONFIG", "GET", "*")).contains(SECRET));
    }
}
