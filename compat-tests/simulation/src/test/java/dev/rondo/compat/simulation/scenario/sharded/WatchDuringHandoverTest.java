package dev.rondo.compat.simulation.scenario.sharded;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that stops hands over the slot of a watched key. The answer of the new primary is slow. */
class WatchDuringHandoverTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @ParameterizedTest
    @ValueSource(strings = {"SET %s 1", "GET %s"})
    void aChangeAtTheNewPrimaryAbortsATransactionOnAnotherSlot(String command) {
        Cluster cluster = scenario.sharded(Mode.ASYNC, 3);
        Machine old = cluster.node(0);
        List<String> keys = IntStream.range(0, 30)
                .mapToObj(number -> cluster.keyOf(number + ":", old))
                .sorted(Comparator.comparingInt(Cluster::slotOf))
                .toList();
        String watched = keys.get(0);
        String other = keys.getLast();
        Machine next = cluster.ownersOf(watched).get(1);
        RespConnection client = cluster.connect(old);
        assertEquals(OK, client.command("WATCH", watched));
        cluster.simulation()
                .impair(
                        cluster.others(old),
                        List.of(old),
                        Impairment.slow(Duration.ofMillis(300).toNanos()));

        old.stop();
        assertTrue(cluster.simulation()
                .await(
                        Duration.ofSeconds(20),
                        Duration.ofMillis(5),
                        () -> cluster.ask(next, "SET", watched, "changed").equals(OK)));

        client.command("MULTI");
        client.command(Cluster.words(command.formatted(other)));
        Reply result = client.command("EXEC");
        assertTrue(result.isNil(), result::toString);
    }
}
