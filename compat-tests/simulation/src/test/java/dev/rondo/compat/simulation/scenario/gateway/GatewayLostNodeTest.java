package dev.rondo.compat.simulation.scenario.gateway;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.integer;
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
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What clients of a gateway see when the other one of two nodes dies. */
class GatewayLostNodeTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aDeadNodeTakesItsSubscribersButNoScriptAlongAndMissesAChangeLoudly() {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 2);
        Machine far = cluster.node(1);
        String key = cluster.keyOf("key", far);
        RespConnection client = cluster.connect(cluster.node(0), Port.GATEWAY);
        String source = "return redis.sha1hex(ARGV[1])";
        Reply sha = client.command("EVAL", source, "1", key, source);
        cluster.connect(far).command("SUBSCRIBE", "news");
        cluster.eventually(
                ofSeconds(1), () -> client.command("PUBLISH", "news", "x").equals(integer(1)));

        far.kill();

        cluster.eventually(
                ofSeconds(3), () -> client.command("PUBLISH", "news", "x").equals(integer(0)));
        client.command("MULTI");
        client.command("EVALSHA", sha.asText(), "1", key, source);
        assertEquals(List.of(sha), client.command("EXEC").asList());
        assertError("PARTIAL.* was not reached", client.command("CONFIG", "RESETSTAT"));
    }

    @Test
    void requestsGetAnErrorIfTheirSlotsFindNoNode() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 2);
        Machine near = cluster.node(0);
        String key = cluster.keyOf("key", cluster.node(1));
        assertEquals(OK, cluster.connect(near, Port.GATEWAY).command("SET", key, "1"));

        cluster.node(1).kill();
        List<RespConnection> waiting = new ArrayList<>();
        for (String command : List.of("GET " + key, "DBSIZE", "KEYS *", "RANDOMKEY")) {
            RespConnection client = cluster.connect(near, Port.GATEWAY);
            client.sendRaw(command + "\r\n");
            waiting.add(client);
        }

        waiting.forEach(client -> assertTrue(client.read().isError()));
        assertTrue(cluster.figure(near, "gateway_given_up") >= waiting.size());
    }
}
