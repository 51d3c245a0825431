package dev.rondo.compat.simulation.scenario.replicated;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.replicated.ReplicatedServer.run;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.Audience;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subscribers get through orderly switches with slow links. {@code ./rondo simulate --switches} tries other timing. */
class SlowSwitchTest {
    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster group;
    private Machine primary;
    private List<Machine> replicas;

    @BeforeEach
    void start() {
        group = scenario.replicated(Mode.ASYNC, 3);
        primary = group.primary();
        replicas = group.others(primary);
    }

    private Runnable delay(List<Machine> from, List<Machine> to, Duration delay) {
        return group.simulation().impair(from, to, Impairment.slow(delay.toNanos()));
    }

    /** Returns as soon as the old primary knows its successor. */
    private void failOver(Machine old) {
        assertEquals(OK, group.askLocally(old, "FAILOVER"));
        group.eventually(() -> group.others(old).stream()
                .anyMatch(node -> group.info(old, "raft_primary").equals(node.address())));
    }

    private void assertExactAndConnected(Audience audience) {
        group.sleep(ofMillis(1500));
        assertEquals(List.of(), audience.end());
        assertFalse(audience.hasClosedClients());
    }

    /** Without writes, the slow replica has the whole log too, so Raft would take either one. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aReplicaThatHasNotHeardOfTheSwitchDoesNotTakeOver(int slow) {
        Audience audience = new Audience(group.simulation(), group.nodes(), Audience.Kind.CHANNEL, false);
        Runnable cure = delay(List.of(primary), List.of(replicas.get(slow)), ofMillis(700));

        failOver(primary);
        cure.run();

        assertExactAndConnected(audience);
        assertEquals(replicas.get(1 - slow), group.primary());
    }

    /** The notice needs a new link, and so several round trips. */
    @Test
    void theSwitchWaitsUntilAReplicaHasHeardOfIt() {
        Audience audience = new Audience(group.simulation(), group.nodes(), Audience.Kind.CHANNEL, false);
        Runnable cure = delay(replicas, List.of(primary), ofMillis(900));

        assertEquals(OK, group.askLocally(primary, "FAILOVER"));
        group.sleep(ofMillis(1100));
        cure.run();

        assertExactAndConnected(audience);
        assertNotEquals(primary, group.primary());
    }

    @Test
    void aLateCopyOfAMessageOfAnEarlierPrimaryReachesNoSubscriberAgain() {
        Machine next = replicas.get(0);
        Machine last = replicas.get(1);
        RespConnection subscriber = run(group.connect(next), "SUBSCRIBE news", "SSUBSCRIBE news");
        RespConnection atLast = run(group.connect(last, Port.REPLICA), "SSUBSCRIBE news");
        String large = "x".repeat(5000);
        Runnable cure = group.simulation().impair(List.of(primary), List.of(last), Impairment.LOSES_LARGE_PACKETS);
        RespConnection publisher = run(group.connect(next), "PUBLISH news " + large, "SPUBLISH news " + large);
        assertEquals(List.of("message", "news", large), subscriber.read().asTexts());
        assertEquals(List.of("smessage", "news", large), subscriber.read().asTexts());

        switchTo(next, last);
        switchTo(last, primary);
        assertFalse(atLast.hasMore(1));
        cure.run();

        assertEquals(List.of("smessage", "news", large), atLast.read().asTexts());
        run(publisher, "PUBLISH news new");
        assertEquals("new", subscriber.read().asTexts().get(2));
    }

    /** Leaves the primary no choice. */
    private void switchTo(Machine successor, Machine other) {
        Machine old = group.others(successor, other).getFirst();
        Runnable thaw = other.pause();
        failOver(old);
        thaw.run();
        assertEquals(successor, group.primary());
    }
}
