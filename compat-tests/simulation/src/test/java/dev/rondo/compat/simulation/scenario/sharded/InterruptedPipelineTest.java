package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.simulation.scenario.sharded.Dialogue.send;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A fault hits a pipeline. The client must be able to repeat what it is told to repeat. */
class InterruptedPipelineTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void noCommandOvertakesOneThatTheGatewayHasGivenUp() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2, "replicas 0", "lost-slots wait", "rebalance-slots 16384");
        String served = cluster.keyOf("key", cluster.node(0));
        String lost = cluster.keyOf("key", cluster.node(1));
        cluster.node(1).kill();
        cluster.eventually(() -> isError(cluster.ask(cluster.node(0), "GET", lost), "CLUSTERDOWN"));
        RespConnection client = cluster.connect(cluster.node(0), Port.GATEWAY);

        send(client, "MGET " + served + " " + lost + "; SET " + served + " v");

        assertError("CLUSTERDOWN", client.read());
        assertError("CLUSTERDOWN", client.read());
        assertTrue(client.command("GET", served).isNil());
    }

    @Test
    void aReadInvitesNoRepeatIfTheWriteBehindItMayLast() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 2);
        Machine leader = cluster.primaryOf("key");
        RespConnection client = cluster.connect(leader);
        cluster.isolate(leader);

        send(client, "GET key; SET key v");

        assertError("NOQUORUM", client.read());
        assertError("NOQUORUM", client.read());
    }
}
