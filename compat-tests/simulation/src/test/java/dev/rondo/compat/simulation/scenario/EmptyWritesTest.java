package dev.rondo.compat.simulation.scenario;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A write that changes nothing tells its client that the data is as it should be. That must last like any write. */
class EmptyWritesTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aNodeThatHasRestartedEmptyAndAloneAcknowledgesNoDeletion() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3, "restart-timeout 5");
        Machine alone = cluster.node(1);
        String key = cluster.keyOf("", alone);
        assertEquals(OK, cluster.route("SET", key, "1"));

        alone.kill();
        cluster.isolate(alone);
        alone.start();
        cluster.eventually(alone::hasStarted);

        assertEquals(integer(0), cluster.ask(alone, "EXISTS", key));
        assertError("NOREPLICAS", cluster.ask(alone, "DEL", key));
        assertError("NOREPLICAS", cluster.ask(alone, "FLUSHALL"));
    }

    @Test
    void aRefusedWriteIsRefusedAgainWhenItIsRepeated() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
        Machine alone = cluster.node(0);
        String key = cluster.keyOf("", alone);
        cluster.isolate(alone);

        assertError("NOREPLICAS", cluster.ask(alone, "SADD", key, "member"));
        assertError("NOREPLICAS", cluster.ask(alone, "SADD", key, "member"));
    }

    /** Its replica has acknowledged all that was sent, but the node can't know who serves the slot by now. */
    @Test
    void aPrimaryAsksItsReplicaAlthoughItHasNothingToSend() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
        Machine alone = cluster.node(0);
        String key = cluster.keyOf("", alone);
        assertEquals(integer(0), cluster.ask(alone, "DEL", key));

        cluster.isolate(alone);

        assertError("NOREPLICAS", cluster.ask(alone, "DEL", key));
    }

    @Test
    void aPipelineOfThemSharesItsRoundTrips() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3, "appendonly yes", "appendfsync always");
        String key = cluster.keyOf("", cluster.node(0));
        RespConnection client = cluster.connect(cluster.node(0));
        Duration start = cluster.simulation().now();

        for (int i = 0; i < 200; i++) {
            client.queue(List.of("DEL", key));
        }
        client.flush();
        for (int i = 0; i < 200; i++) {
            assertEquals(integer(0), client.read());
        }

        Duration taken = cluster.simulation().now().minus(start);
        assertTrue(taken.compareTo(ofMillis(10)) < 0, taken::toString);
    }

    @Test
    void aSecondDeletionWaitsUntilTheFirstOneIsOnDisk() {
        Cluster cluster = scenario.single("appendonly yes", "appendfsync always");
        Machine node = cluster.node(0);
        assertEquals(OK, cluster.ask(node, "SET", "key", "1"));
        Runnable cure = node.slowDisk(ofSeconds(1).toNanos());
        RespConnection first = cluster.connect(node);
        first.queue(List.of("DEL", "key"));
        first.flush();
        cluster.sleep(ofMillis(10));

        assertEquals(integer(0), cluster.ask(node, "DEL", "key"));
        node.kill();
        node.disk().loseAllUnsynced();
        cure.run();
        node.start();
        cluster.eventually(node::hasStarted);

        assertEquals(integer(0), cluster.ask(node, "EXISTS", "key"));
    }
}
