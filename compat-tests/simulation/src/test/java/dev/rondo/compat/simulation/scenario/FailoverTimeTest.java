package dev.rondo.compat.simulation.scenario;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Conditions;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The times of the README, with the timeouts that a node has by default. */
class FailoverTimeTest {

    private static final int CLIENT_TIMEOUT_MS = 100;

    /** Now and then, a thread waits for a processor. */
    @RegisterExtension
    final Scenario scenario = new Scenario(new Conditions(200_000, 1 << 20, 2_000, 1_000_000, false));

    @ParameterizedTest
    @CsvSource({"SHARDED,ASYNC", "SHARDED,RAFT", "REPLICATED,ASYNC", "REPLICATED,RAFT"})
    void writesGoOnASecondAfterAKillAndThreeAfterAHang(Form form, Mode mode) {
        Cluster cluster = scenario.start(form, mode, 3);
        Machine killed = cluster.primary();
        assertServedWithin(ofSeconds(1), cluster, killed, killed::kill);

        killed.start();
        cluster.awaitWhole();
        Machine frozen = cluster.primary();
        assertServedWithin(ofSeconds(3), cluster, frozen, frozen::pause);
    }

    private static void assertServedWithin(Duration bound, Cluster cluster, Machine victim, Runnable fault) {
        List<String> keys = IntStream.range(0, 8)
                .mapToObj(i -> cluster.keyOf(i + ":", victim))
                .toList();
        List<Machine> others = cluster.others(victim);
        Duration start = cluster.simulation().now();
        fault.run();
        keys.forEach(key -> cluster.eventually(() -> others.stream().anyMatch(node -> accepts(cluster, node, key))));
        Duration time = cluster.simulation().now().minus(start);
        assertTrue(time.compareTo(bound) <= 0, time.toString());
    }

    private static boolean accepts(Cluster cluster, Machine node, String key) {
        try (RespConnection client = cluster.simulation().connect(node, Machine.PORT, CLIENT_TIMEOUT_MS)) {
            return client.command("SET", key, "v").equals(OK);
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SHARDED", "REPLICATED"})
    void aPauseOf300MillisecondsCausesNoElection(Form form) {
        Cluster cluster = scenario.start(form, Mode.RAFT, 3);
        cluster.sleep(ofSeconds(5)); // leaders move for balance
        List<Long> before = endedLeaderships(cluster);
        for (int victims = 1; victims < 1 << 3; victims++) {
            for (int offsetMs : List.of(0, 35, 70)) {
                cluster.sleep(ofMillis(200 + offsetMs));
                int chosen = victims;
                pause(
                        cluster,
                        ofMillis(300),
                        IntStream.range(0, 3)
                                .filter(i -> (chosen >> i & 1) != 0)
                                .toArray());
            }
        }
        cluster.sleep(ofSeconds(2));
        assertEquals(before, endedLeaderships(cluster));
    }

    @Test
    void aLongerElectionTimeoutBearsALongerPause() {
        Cluster cluster = scenario.replicated(Mode.RAFT, 3, "election-timeout 5000");
        int primary = cluster.nodes().indexOf(cluster.primary());
        List<Long> before = endedLeaderships(cluster);
        pause(cluster, ofMillis(4500), primary);
        cluster.awaitWhole();
        assertEquals(before, endedLeaderships(cluster));

        pause(cluster, ofSeconds(11), primary);
        cluster.awaitWhole();
        assertTrue(cluster.primary() != cluster.node(primary));
    }

    /** A closed connection hurries the election, so the leader must be heard in time over the next one. */
    @Test
    void connectionsThatAreResetCauseNoElection() {
        Cluster cluster = scenario.replicated(Mode.RAFT, 3);
        Machine primary = cluster.primary();
        List<Long> before = endedLeaderships(cluster);
        for (int round = 0; round < 5; round++) {
            cluster.others(primary).forEach(other -> primary.host().resetConnectionsWith(other.host()));
            cluster.sleep(ofSeconds(2));
        }
        assertEquals(before, endedLeaderships(cluster));
    }

    private static void pause(Cluster cluster, Duration duration, int... places) {
        List<Runnable> resumptions = IntStream.of(places)
                .mapToObj(place -> cluster.node(place).pause())
                .toList();
        cluster.sleep(duration);
        resumptions.forEach(Runnable::run);
    }

    private static List<Long> endedLeaderships(Cluster cluster) {
        List<Long> counts = cluster.nodes().stream()
                .map(node -> cluster.figure(node, "raft_leaderships_ended"))
                .toList();
        assertTrue(counts.stream().allMatch(count -> count >= 0), counts::toString);
        return counts;
    }
}
