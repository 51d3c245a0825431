package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Partial connectivity in mode async: every key is served, and after healing all owners of a key agree. */
class BrokenLinksTest {

    private static final List<String> KEYS =
            IntStream.range(0, 40).mapToObj(i -> "key" + i).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine coordinator;
    private List<Machine> others;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.ASYNC, 3);
        findCoordinator();
        writeAll(coordinator, "before");
    }

    private void findCoordinator() {
        coordinator = cluster.coordinator();
        others = cluster.others(coordinator);
    }

    @Test
    void anIsolatedNodeAndTheOthersBothGoOnAndAgreeAfterHealing() {
        String aloneLast = cluster.keyOf("first", others.get(0), coordinator);
        String pairLast = cluster.keyOf("second", coordinator);
        Runnable heal = cluster.isolate(coordinator);
        cluster.eventually(
                ofSeconds(4), () -> members(coordinator) == 1 && others.stream().allMatch(this::seesTwo));

        writeAll(others.get(0), "pair");
        assertEquals(OK, cluster.route(others.get(0), "SET", aloneLast, "pair"));
        cluster.sleep(ofMillis(10));
        cluster.eventually(
                () -> cluster.ask(coordinator, "SET", aloneLast, "alone").equals(OK));
        assertEquals(OK, cluster.ask(coordinator, "SET", pairLast, "alone"));
        cluster.sleep(ofMillis(10));
        assertEquals(OK, cluster.route(others.get(0), "SET", pairLast, "pair"));

        healAndExpect(heal, "pair");
        assertEquals(bulk("alone"), cluster.route("GET", aloneLast));
        assertEquals(bulk("pair"), cluster.route("GET", pairLast));
    }

    @Test
    void aBridgeWhoseMiddleCoordinatesStaysOneCluster() {
        Runnable heal = cluster.cut(others.get(0), others.get(1));
        cluster.sleep(ofSeconds(5));

        cluster.nodes().forEach(node -> assertEquals(3, members(node)));
        writeAll(coordinator, "during");
        healAndExpect(heal, "during");
    }

    @Test
    void aBridgeWhoseEndCoordinatesServesEveryKeyAndHeals() {
        Runnable heal = cluster.cut(coordinator, others.get(0));
        cluster.eventually(() -> seesTwo(coordinator) || seesTwo(others.get(0)));

        writeAll(coordinator, "during");
        healAndExpect(heal, "during");
    }

    @Test
    void theOthersGoOnWithoutANodeThatHearsNobody() {
        Runnable heal = cluster.simulation().impair(others, List.of(coordinator), Impairment.CUT);
        cluster.eventually(ofSeconds(13), () -> others.stream().allMatch(this::seesTwo));

        writeAll(others.get(0), "during");
        healAndExpect(heal, "during");
    }

    /**
     * A node that is cut off loses the coordinator first. So it plans a table in which the third node has the
     * coordinator's slots. That table waits in a socket until the links heal. Chance decides which side has the higher
     * epoch, so the story is played several times.
     */
    @Test
    @Tag("slow")
    void aLateTableOfTheOtherSideTakesNoSlotFromItsPrimary() {
        for (int round = 0; round < 12; round++) {
            Machine alone = others.get(round % 2);
            Machine replica = others.get(1 - round % 2);
            String key = cluster.keyOf("", coordinator, replica);
            Runnable healFirst = cluster.cut(alone, coordinator);
            cluster.sleep(ofMillis(1600)); // too short for an exclusion
            Runnable healSecond = cluster.cut(alone, replica);
            cluster.eventually(() -> members(alone) == 1 && seesTwo(coordinator) && seesTwo(replica));

            healFirst.run();
            healSecond.run();

            cluster.always(ofSeconds(3), () -> Cluster.isError(cluster.ask(replica, "SET", key, "second"), "MOVED"));
            cluster.awaitWhole();
            findCoordinator();
        }
    }

    private long members(Machine node) {
        return cluster.figure(node, "cluster_known_nodes");
    }

    private boolean seesTwo(Machine node) {
        return members(node) == 2;
    }

    private void writeAll(Machine first, String value) {
        KEYS.forEach(key -> assertEquals(OK, cluster.route(first, "SET", key, value), key));
    }

    private void healAndExpect(Runnable heal, String value) {
        heal.run();
        cluster.awaitWhole();
        cluster.assertEqualCopies();
        KEYS.forEach(key -> assertEquals(bulk(value), cluster.route("GET", key), key));
    }
}
