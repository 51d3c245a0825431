package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofHours;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One node in commit mode {@code raft} has a clock that is an hour ahead. */
class WrongClockTest {

    private static final long HOUR_NS = ofHours(1).toNanos();
    private static final List<String> NEED_THE_TIME = List.of(
            "SET key0 w EX 60",
            "SET key0 w GET PX 60",
            "SETEX key0 60 w",
            "GETEX key0 EX 60",
            "EXPIRE key0 60",
            "TTL key0",
            "HEXPIRE {key0} 60 FIELDS 1 f",
            "HTTL {key0} FIELDS 1 f",
            "TIME");

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void aNodeWithAClockAnHourAheadReplacesAnotherOneAndNoKeyExpires() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3);
        Machine leaving = cluster.node(0);
        RaftGroups.KEYS.forEach(key -> assertEquals(OK, cluster.route("SET", key, key, "EX", "600")));
        Machine ahead = cluster.machines().addMachine();
        ahead.moveClock(HOUR_NS);
        ahead.start();
        cluster.eventually(() -> RaftGroups.ledBy(cluster, ahead) > 0);

        assertEquals(OK, cluster.ask(leaving, "CLUSTER", "LEAVE"));
        cluster.eventually(() -> !leaving.isAlive());
        assertEquals(new Machine.Exit(0, ""), leaving.exit());
        cluster.node(1).kill(); // the groups have three other members now

        RaftGroups.assertAllKeysAreServed(cluster);
    }

    @Test
    void nothingExpiresUntilMostClocksAgree() {
        Cluster cluster = scenario.prepare(Form.SHARDED, Mode.RAFT, 3);
        Machine ahead = cluster.node(0);
        ahead.moveClock(HOUR_NS);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();
        String deadline = Long.toString(cluster.simulation().runtime().wallMs() + 1_800_000);
        for (String key : RaftGroups.KEYS) {
            assertEquals(OK, cluster.route("SET", key, key, "PXAT", deadline));
            assertEquals(integer(1), cluster.route("HSETEX", hashOf(key), "PXAT", deadline, "FIELDS", "1", "f", "v"));
        }

        cluster.nodes().forEach(Machine::kill);
        ahead.start();
        cluster.node(1).start();
        cluster.eventually(() -> RaftGroups.ledBy(cluster, ahead) > 0);
        assertAllAreThere(cluster);
        cluster.eventually(() -> cluster.ask(ahead, "RONDO", "CHECK").toString().contains("clocks"));
        assertEquals(503, cluster.page(ahead, "/ready").status());
        NEED_THE_TIME.forEach(command -> assertError(".*agree on the time", cluster.route(words(command))));
        assertEquals(OK, cluster.route("SET", "key0", "key0", "PXAT", deadline));

        cluster.node(2).start();
        cluster.awaitWhole();
        for (String key : RaftGroups.KEYS) {
            long leftS = cluster.route("TTL", key).asLong();
            assertTrue(leftS > 1700 && leftS <= 1800, key + " has " + leftS + " s left");
        }
        assertAllAreThere(cluster);
    }

    private static String hashOf(String key) {
        return "{" + key + "}";
    }

    private static void assertAllAreThere(Cluster cluster) {
        RaftGroups.assertAllKeysAreServed(cluster);
        RaftGroups.KEYS.forEach(key -> assertEquals(bulk("v"), cluster.route("HGET", hashOf(key), "f"), key));
    }
}
