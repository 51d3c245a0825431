package dev.rondo.server;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.config.StartException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("slow")
class TestClockTest {
    private static final Duration HOUR = Duration.ofHours(1);

    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "single,       1, cluster-enabled no",
        "replicated,   3, cluster-enabled no",
        "sharded,      2, commit-mode async",
        "sharded raft, 2, commit-mode raft"
    })
    void anAdvanceAgesKeysFieldsAndPendingEntries(String form, int size, String directive) throws StartException {
        try (LocalCluster rondo = startAtRest(size, directive);
                WireClient client = WireClient.to(rondo.primaryOf("{a}").port());
                WireClient events = WireClient.to(rondo.primaryOf("{a}").port());
                WireClient claimer = WireClient.to(rondo.primaryOf("{a}").port())) {
            RondoServer primary = rondo.primaryOf("{a}");
            client.call("SET", "{a}short", "1", "EX", "3000");
            client.call("SET", "{a}long", "1", "EX", "7200");
            client.call("HSET", "{a}hash", "short", "1", "long", "1");
            client.call("HEXPIRE", "{a}hash", "3000", "FIELDS", "1", "short");
            client.call("XADD", "{a}jobs", "1-1", "job", "1");
            client.call("XGROUP", "CREATE", "{a}jobs", "g", "0");
            client.call("XREADGROUP", "GROUP", "g", "dead", "STREAMS", "{a}jobs", ">");
            claimer.send(
                    "XREADGROUP", "GROUP", "g", "new", "BLOCK", "0", "CLAIM", "3000000", "STREAMS", "{a}jobs", ">");
            await().until(() -> client.call("INFO", "clients").toString().contains("blocked_clients:1"));
            events.call("PSUBSCRIBE", "__keyevent@0__:*expired");
            List<String> terms = terms(rondo);
            assertEquals(size == 1, terms.isEmpty());

            rondo.clock().advance(HOUR);

            assertEquals(3L, client.call("DBSIZE"), "without a look at the expired key");
            List<?> firstEvent = (List<?>) events.read();
            List<?> secondEvent = (List<?>) events.read();
            assertEquals(Set.of("{a}short", "{a}hash"), Set.of(firstEvent.get(3), secondEvent.get(3)));
            assertEquals(List.of("long"), client.call("HKEYS", "{a}hash"));
            assertEquals(3600, (double) (long) client.call("TTL", "{a}long"), 60);
            assertTrue(claimer.read().toString().contains("1-1"));
            long serverSeconds = Long.parseLong((String) ((List<?>) client.call("TIME")).get(0));
            assertEquals(0, (double) (rondo.clock().instant().getEpochSecond() - serverSeconds), 60);

            // Longer than the longest election timeout.
            await().during(Duration.ofMillis(size == 1 ? 0 : 2500))
                    .until(() -> terms(rondo).equals(terms));
            assertSame(primary, rondo.primaryOf("{a}"));
        }
    }

    /** A new sharded cluster in mode raft goes on moving leaders until both nodes have half of the groups. */
    private static LocalCluster startAtRest(int size, String directive) throws StartException {
        LocalCluster rondo = LocalCluster.start(size, directive, "notify-keyspace-events Exh");
        if (directive.equals("commit-mode raft")) {
            await().until(() -> fields(rondo, "raft_groups_led"), Collections.nCopies(2, "raft_groups_led:32")::equals);
            rondo.awaitWhole();
        }
        return rondo;
    }

    /** What each election or failover changes. */
    private static List<String> terms(LocalCluster rondo) {
        List<String> ofRaft = fields(rondo, "raft_leaderships_ended");
        return ofRaft.isEmpty() ? fields(rondo, "cluster_current_epoch") : ofRaft;
    }

    private static List<String> fields(LocalCluster rondo, String name) {
        return rondo.nodes().stream()
                .flatMap(node -> {
                    try (WireClient client = WireClient.to(node.port())) {
                        client.call("RONDO", "LOCAL");
                        return (client.call("INFO", "raft") + "\n" + client.call("CLUSTER", "INFO")).lines();
                    }
                })
                .filter(line -> line.startsWith(name + ":"))
                .toList();
    }

    @Test
    void aNewPrimaryHasTheSameTime() throws StartException {
        try (LocalCluster rondo = LocalCluster.start(3, "cluster-enabled no", "commit-mode raft")) {
            try (WireClient client = WireClient.to(rondo.port())) {
                client.call("SET", "key", "1", "EX", "7200");
            }
            rondo.clock().advance(HOUR);
            rondo.kill(rondo.primary());
            try (WireClient client = WireClient.to(rondo.primary().port())) {
                assertEquals(3600, (double) (long) client.call("TTL", "key"), 60);
            }
        }
    }

    @Test
    void theClockOnlyGoesAhead() {
        TestClock clock = new TestClock(List::of);
        clock.advance(HOUR);
        String message = assertThrows(IllegalArgumentException.class, () -> clock.advance(HOUR.negated()))
                .getMessage();
        assertTrue(message.startsWith("The clock can't be set back"), message);
        assertThrows(IllegalArgumentException.class, () -> clock.advance(Duration.ofSeconds(Long.MAX_VALUE)));
        Instant inParis = clock.withZone(ZoneId.of("Europe/Paris")).instant();
        assertEquals(3600, (double) Duration.between(Instant.now(), inParis).toSeconds(), 60);
    }
}
