package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Clients take a closed connection for a failure, and wait. So a node that stops first tells them the way. */
class LastRedirectsTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @EnumSource(names = {"ASYNC", "RAFT"})
    void aNodeThatHasHandedOverRedirectsUntilItsClientsAreQuiet(Mode mode) {
        Cluster cluster = scenario.sharded(mode, 3);
        Machine leaver = cluster.primaryOf("key");
        RespConnection client = cluster.connect(leaver);
        assertEquals(OK, client.command("SET", "key", "value"));

        leaver.stop();
        String field = mode == Mode.RAFT ? "raft_groups_led" : "cluster_slots_primary";
        cluster.eventually(() -> cluster.figure(leaver, field) == 0);
        for (int request = 0; request < 5; request++) { // the first one comes after the whole handover
            cluster.sleep(ofMillis(400));
            assertError("MOVED", client.command("GET", "key"));
        }

        cluster.eventually(ofSeconds(1), () -> !leaver.isAlive());
    }

    /** Lettuce can be that long without a new map. Its requests would then wait for a node that never returns. */
    @Test
    void aNodeThatLeavesForGoodRedirectsForMoreThanFiveSeconds() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        Machine leaver = cluster.primaryOf("key");
        RespConnection client = cluster.connect(leaver);
        assertEquals(OK, client.command("CLUSTER", "LEAVE", "FORCE"));
        cluster.eventually(() -> Cluster.isError(client.command("GET", "key"), "MOVED"));
        cluster.always(ofSeconds(6), () -> Cluster.isError(client.command("GET", "key"), "MOVED"));
        cluster.eventually(ofSeconds(1), () -> !leaver.isAlive());
    }
}
