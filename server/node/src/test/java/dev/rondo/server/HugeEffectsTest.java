package dev.rondo.server;

import static dev.rondo.server.dispatch.LargeClaims.addPendingEntries;
import static dev.rondo.server.dispatch.LargeClaims.claimAll;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import dev.rondo.server.config.StartException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The cases of {@code LargeEffectsTest} in their real sizes, for each way that an effect can take. */
@Tag("soak")
class HugeEffectsTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** A Raft log gets a claim just below its limit. */
    @ParameterizedTest
    @CsvSource({"no, raft, 32000", "yes, raft, 32000", "yes, async, 70000"})
    void replicasGetThemWithoutAFailover(String isSharded, String mode, int nameBytes) throws StartException {
        try (LocalCluster cluster = LocalCluster.start(3, "cluster-enabled " + isSharded, "commit-mode " + mode)) {
            RondoServer primary = cluster.primaryOf("s");
            Object pending;
            try (WireClient client = WireClient.to(primary.port())) {
                pending = claimAndExpire(client, nameBytes);
            }
            assertEquals(primary, cluster.primaryOf("s"));
            primary.close();
            assertHas(pending, cluster.primaryOf("s"));
        }
    }

    @Test
    void theAofGetsThem(@TempDir Path folder) throws StartException {
        Object pending;
        try (RondoServer server = PlainNode.on(folder, "appendonly", "yes", "auto-aof-rewrite-percentage", "0");
                WireClient client = WireClient.to(server.port())) {
            pending = claimAndExpire(client, 70_000);
        }
        try (RondoServer server = PlainNode.on(folder, "appendonly", "yes")) {
            assertHas(pending, server);
        }
    }

    /**
     * Claims 2,000 entries, counts a million elements, and lets 140 fields with names of 1 MB expire together. Returns
     * the pending entries.
     */
    private static Object claimAndExpire(WireClient client, int nameBytes) {
        addPendingEntries(client);
        Object claimed = claimAll(client, nameBytes);
        assertInstanceOf(List.class, claimed, claimed::toString);
        Stream<String> elements = IntStream.range(0, 1_000_000).mapToObj(Integer::toString);
        client.send(Stream.concat(Stream.of("PFADD", "{s}p"), elements).toArray(String[]::new));
        assertEquals(1L, client.readPatiently());
        String deadline = Long.toString(System.currentTimeMillis() + 20_000);
        IntStream.range(0, 140)
                .forEach(i -> assertEquals(
                        1L,
                        client.call("HSETEX", "{s}h", "PXAT", deadline, "FIELDS", "1", i + "x".repeat(1 << 20), "v")));
        await().atMost(PATIENCE).until(() -> client.call("DBSIZE").equals(2L));
        return client.call("XPENDING", "s", "g");
    }

    private static void assertHas(Object pending, RondoServer server) {
        try (WireClient client = WireClient.to(server.port())) {
            assertEquals(pending, client.call("XPENDING", "s", "g"));
            assertEquals(1e6, (Long) client.call("PFCOUNT", "{s}p"), 3e4);
            assertEquals(2L, client.call("DBSIZE"));
        }
    }
}
