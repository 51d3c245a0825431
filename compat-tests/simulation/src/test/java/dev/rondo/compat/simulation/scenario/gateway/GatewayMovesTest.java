package dev.rondo.compat.simulation.scenario.gateway;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import dev.rondo.runtime.Worker;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients of a gateway do not notice that slots move. */
class GatewayMovesTest {

    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "key" + i).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private RespConnection client;

    private void start(Mode mode) {
        cluster = scenario.sharded(mode, 2, "away-timeout 0");
        client = cluster.connect(cluster.node(0), Port.GATEWAY);
        KEYS.forEach(key -> assertEquals(OK, client.command("SET", key, "1")));
    }

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    @Tag("slow")
    void eachKeyCountsOnceWhileANodeJoinsAndLeaves(Mode mode) {
        start(mode);
        List<String> sorted = KEYS.stream().sorted().toList();

        repeatWhileANodeJoinsAndLeaves(() -> {
            assertEquals(integer(KEYS.size()), client.command("DBSIZE"));
            assertEquals(
                    sorted,
                    client.command("KEYS", "*").asTexts().stream().sorted().toList());
        });
    }

    @Test
    void aScanMissesNoKeyWhileSlotsMove() {
        start(Mode.ASYNC);

        repeatWhileANodeJoinsAndLeaves(() -> {
            Set<String> scanned = new HashSet<>();
            String cursor = "0";
            do {
                List<Reply> step = client.command("SCAN", cursor, "COUNT", "7").asList();
                cursor = step.get(0).asText();
                scanned.addAll(step.get(1).asTexts());
            } while (!cursor.equals("0"));
            assertEquals(Set.copyOf(KEYS), scanned);
        });
    }

    @Test
    void writesKeepTheirOrderWhileSlotsMove() {
        start(Mode.ASYNC);

        repeatWhileANodeJoinsAndLeaves(() -> {
            String value = cluster.simulation().now().toString();
            for (String key : KEYS) {
                client.queue(List.of("SET", key, value));
                client.queue(List.of("GET", key));
            }
            client.flush();
            KEYS.forEach(key -> assertEquals(List.of(OK, bulk(value)), List.of(client.read(), client.read()), key));
        });
    }

    private void repeatWhileANodeJoinsAndLeaves(Runnable check) {
        Worker moves = cluster.simulation().runtime().spawn("moves", () -> {
            Machine third = cluster.join();
            cluster.awaitWhole();
            cluster.stop(third);
        });
        while (moves.isAlive()) {
            check.run();
            cluster.sleep(ofMillis(10));
        }
        check.run();
    }

    /** If such a write were in flight when the node closes, the client would lose its connection. */
    @Test
    void noWriteGoesToAStoppingNodeThatHasHandedItsSlotsOver() {
        start(Mode.ASYNC);
        Machine near = cluster.node(0);
        Machine far = cluster.node(1);
        Worker stop = cluster.simulation().runtime().spawn("stop", () -> cluster.stop(far));
        cluster.eventually(() -> cluster.hasLogged(far, "Everything is handed over"));

        KEYS.forEach(key -> assertEquals(OK, client.command("SET", key, "2")));

        assertEquals(0, cluster.figure(near, "gateway_repeated"));
        assertTrue(stop.isAlive());
    }

    @Test
    void flushallFollowsSlotsThatMoveAndEmptiesNoneTwice() {
        start(Mode.ASYNC);
        Machine near = cluster.node(0);
        Machine far = cluster.node(1);
        assertEquals(OK, cluster.ask(far, "CLIENT", "PAUSE", "60000", "WRITE"));
        client.sendRaw("FLUSHALL\r\n");
        cluster.eventually(() -> cluster.ask(near, "DBSIZE").equals(integer(0)));
        Set<String> later = IntStream.range(0, 50)
                .mapToObj(i -> "later" + i)
                .filter(key -> cluster.ask(near, "SET", key, "1").equals(OK))
                .collect(Collectors.toSet());

        cluster.join();
        cluster.awaitWhole();
        assertEquals(OK, cluster.ask(far, "CLIENT", "UNPAUSE"));

        assertEquals(OK, client.read());
        assertEquals(later, Set.copyOf(client.command("KEYS", "*").asTexts()));
    }

    @Test
    void aTimeoutDoesNotBeginAgainWhenItsSlotMoves() {
        start(Mode.ASYNC);
        Machine far = cluster.node(1);
        client.sendRaw("BLPOP " + cluster.keyOf("list", far) + " 10\r\n");
        Duration start = cluster.simulation().now();
        cluster.sleep(ofSeconds(3));
        assertEquals(1, cluster.figure(far, "blocked_clients"));

        cluster.stop(far);

        assertEquals(1, cluster.figure(cluster.node(0), "cluster_known_nodes"));
        assertTrue(client.read().isNil());
        assertEquals(10_000, (double) cluster.simulation().now().minus(start).toMillis(), 200);
    }
}
