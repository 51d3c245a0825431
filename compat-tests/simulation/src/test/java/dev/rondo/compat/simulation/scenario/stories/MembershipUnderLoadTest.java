package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Slots move while clients write: nothing acknowledged is lost or done twice, and no client sees an error. */
class MembershipUnderLoadTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Counters counters;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.ASYNC, 3);
        counters = Counters.start(cluster);
    }

    @Test
    void aNodeThatJoinsTakesItsShareAndNothingIsLost() {
        Machine newcomer = cluster.join();
        cluster.awaitWhole();

        counters.assertNoClientHasNoticed();
        assertEquals(4096, cluster.figure(newcomer, "cluster_slots_primary"));
    }

    @Test
    void aNodeThatIsKilledAndReturnsIsRefilledAndWritersGoOn() {
        Machine victim = cluster.node(1);
        victim.kill();
        counters.awaitWrites();
        counters.forgive(); // mode async may lose the last milliseconds of the killed node

        victim.start();
        cluster.awaitWhole();

        counters.assertNoClientHasNoticed();
    }

    @Test
    void aNodeThatIsStoppedAndDoesNotReturnLosesNothing() {
        cluster.stop(cluster.node(2));
        assertEquals(0, cluster.node(2).exit().code());
        assertEquals(OK, cluster.ask(cluster.node(0), "CONFIG", "SET", "away-timeout", "0"));
        cluster.awaitWhole();

        counters.assertNoClientHasNoticed();
    }

    @Test
    void aNodeThatIsSentAwayThroughAnotherHandsOverFirst() {
        Machine leaver = cluster.node(1);
        String id = cluster.ask(leaver, "CLUSTER", "MYID").asText();

        assertEquals(OK, cluster.ask(cluster.node(0), "CLUSTER", "LEAVE", id));
        cluster.eventually(() -> !leaver.isAlive());

        assertEquals(0, leaver.exit().code());
        assertTrue(cluster.hasLogged(leaver, "Everything is handed over"));
        cluster.awaitWhole();
        counters.assertNoClientHasNoticed();
    }
}
