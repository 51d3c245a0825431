package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.run;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.text;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What commands on the whole keyspace answer while slots change their primary. */
class WholeKeyspaceTest {
    private static final int KEYS = 10;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void noCommandPassesOverTheKeysOfADeadNodeThatThisNodeIsAboutToServe() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3, "rebalance-slots 16384");
        Machine coordinator = cluster.nodes().stream()
                .filter(node -> isCoordinator(cluster, node))
                .findFirst()
                .orElseThrow();
        Machine node = cluster.others(coordinator).get(0);
        Machine dying = cluster.others(coordinator).get(1);
        String own = cluster.keyOf("own", node);
        String tag = "{" + cluster.keyOf("", dying, node) + "}";
        assertEquals(OK, cluster.route("SET", own, "x"));
        IntStream.range(1, KEYS).forEach(i -> assertEquals(OK, cluster.route("SET", tag + i, "x")));

        // The node hears of the death a round trip before it gets its new slots.
        Runnable heal = cluster.simulation()
                .impairBetween(
                        List.of(node),
                        List.of(coordinator),
                        Impairment.slow(ofMillis(150).toNanos()));
        List<RespConnection> clients =
                Stream.generate(() -> cluster.connect(node)).limit(5).toList();
        run(clients.get(3), "MULTI; DBSIZE");
        dying.kill();
        assertTrue(cluster.simulation()
                .await(ofSeconds(3), ofMillis(5), () -> cluster.hasLogged(node, "can't be reached")));

        send(clients.get(0), "KEYS *");
        send(clients.get(1), "SCAN 0 COUNT 1000");
        send(clients.get(2), "DBSIZE");
        send(clients.get(3), "EXEC");
        send(clients.get(4), "EVAL return{redis.call('APPEND','" + own + "','x'),redis.call('DBSIZE')} 0");

        clients.forEach(client -> assertFalse(client.hasMore(10)));
        heal.run();
        assertTrue(clients.get(2).hasMore(500));
        assertEquals(KEYS, clients.get(0).read().asList().size());
        assertEquals(KEYS, scanToEnd(clients.get(1)));
        assertEquals(integer(KEYS), clients.get(2).read());
        assertEquals("[" + KEYS + "]", text(clients.get(3).read()));
        assertEquals("[2, " + KEYS + "]", text(clients.get(4).read()));
    }

    /** Counts the keys of a scan whose first command was sent. */
    private static int scanToEnd(RespConnection client) {
        List<Reply> page = client.read().asList();
        int keys = page.get(1).asList().size();
        while (!page.get(0).asText().equals("0")) {
            page = client.command("SCAN", page.get(0).asText(), "COUNT", "1000").asList();
            keys += page.get(1).asList().size();
        }
        return keys;
    }

    private static boolean isCoordinator(Cluster cluster, Machine node) {
        return cluster.ask(node, "RONDO", "NODES").asList().stream()
                .map(Dialogue::text)
                .anyMatch(line -> line.contains(node.address()) && line.contains("coordinator, 1"));
    }
}
