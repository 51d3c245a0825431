package dev.rondo.compat.simulation.scenario.replay;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** All nodes of mode {@code raft} crash in the middle of transactions over several slots. */
class RecoveryTest {

    private static final int CLIENTS = 8;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final long[] acknowledged = new long[CLIENTS];

    @Test
    void twoFoldersHaveEveryAcknowledgedTransactionAndNoHalfOfOne() throws IOException {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3, "cross-slot-transactions yes", "cluster-databases 2");
        for (int i = 0; i < CLIENTS; i++) {
            int number = i;
            RespConnection client = cluster.connect(cluster.node(number % 3));
            Replays.run(client, "SELECT " + number % 2);
            cluster.simulation().runtime().spawn("client", () -> countUntilTheCrash(number, client));
        }
        cluster.eventually(() -> Arrays.stream(acknowledged).allMatch(count -> count > 10));

        cluster.nodes().forEach(Machine::kill);
        RespConnection client =
                Replays.recover(scenario, cluster.node(0), cluster.node(1)).client();

        for (int i = 0; i < CLIENTS; i++) {
            Replays.run(client, "SELECT " + i % 2);
            Reply left = client.command("GET", "left" + i);
            assertEquals(left, client.command("GET", "right" + i));
            assertTrue(left.asLong() >= acknowledged[i], left + " of " + acknowledged[i]);
        }
    }

    private void countUntilTheCrash(int number, RespConnection client) {
        try {
            while (client.command("MULTI").equals(OK)) {
                client.command("INCR", "left" + number);
                client.command("INCR", "right" + number);
                Reply counts = client.command("EXEC");
                if (!counts.isError()) {
                    acknowledged[number] = counts.asList().get(0).asLong();
                }
            }
        } catch (UncheckedIOException expected) {
            // the node has crashed
        }
    }
}
