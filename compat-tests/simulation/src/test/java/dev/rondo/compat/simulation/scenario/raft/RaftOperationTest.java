package dev.rondo.compat.simulation.scenario.raft;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.words;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.simulation.scenario.replay.PlantedBugs;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What operators and clients can rely on in commit mode {@code raft}, besides the safety of their keys. */
class RaftOperationTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void eachSlotHasAtLeastThreeCopiesAndWaitCountsOneOfTheTwoOthers() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3, "replicas 0");
        RaftGroups.awaitBalance(cluster);
        RespConnection client = cluster.connect(cluster.primaryOf("copied"));

        assertEquals(OK, client.command("SET", "copied", "1"));

        assertEquals(integer(1), client.command("WAIT", "1", "0"));
        for (Machine node : cluster.nodes()) {
            cluster.eventually(
                    ofSeconds(1),
                    () -> RaftGroups.readCopy(cluster, node, "copied").equals(bulk("1")));
        }
    }

    @Test
    void infoShowsEachGroup() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);
        String group = "raft_group\\d+:role=\\w+,term=\\d+,index=\\d+,lag=\\d+,log_bytes=\\d+,leader=";

        cluster.eventually(
                ofSeconds(2),
                () -> RaftGroups.linesOf(cluster, cluster.node(0), group).count() == 64);
        assertEquals(0, cluster.figure(cluster.node(0), "raft_checkpoints_failed"));
    }

    @Test
    void neitherTheModeNorAppendonlyCanBeSwitched() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1);

        assertError(
                ".*can't change to commit-mode raft or from it", cluster.route(words("CONFIG SET commit-mode async")));
        assertError(".*leave out appendonly", cluster.route(words("CONFIG SET appendonly yes")));
    }

    @Test
    void aCommandOverSeveralSlotsBelongsToTheNodeOfItsFirstKey() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3, "cross-slot-transactions yes");
        RaftGroups.awaitBalance(cluster);
        Machine leader = cluster.primaryOf("hello");

        for (String command : List.of("MGET hello a b c", "WATCH hello a b c")) {
            assertFalse(cluster.ask(leader, words(command)).isError(), command);
            for (Machine other : cluster.others(leader)) {
                assertEquals(Reply.error("MOVED 866 " + leader.address()), cluster.ask(other, words(command)));
            }
        }
    }

    /** Otherwise a leader with a slower clock could show it again. */
    @Test
    void aRequestOverSeveralSlotsDeletesAKeyThatItFindsExpired() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 1, "cross-slot-transactions yes");
        assertEquals(OK, cluster.route("DEBUG", "SET-ACTIVE-EXPIRE", "0"));
        assertEquals(OK, cluster.route("SET", "a", "1", "PX", "100"));
        cluster.sleep(ofSeconds(1));
        assertEquals(integer(1), cluster.route("DBSIZE"));

        assertEquals(integer(0), cluster.route("EXISTS", "a", "b"));

        cluster.eventually(ofMillis(100), () -> cluster.route("DBSIZE").equals(integer(0)));
    }

    @Test
    void requestsForReservedSlotsWaitAndThenAreRefused() {
        Cluster cluster = PlantedBugs.start(scenario, Form.SHARDED, Mode.RAFT, 1, "cross-slot-transactions yes");
        Machine node = cluster.node(0);
        RespConnection script = cluster.connect(node);
        RespConnection single = cluster.connect(node);
        script.sendRaw("EVAL \"" + PlantedBugs.ENDLESS_LOOP + "\" 2 a b\r\n");
        cluster.sleep(ofMillis(100));
        Duration start = cluster.simulation().now();

        single.sendRaw("SET a 1\r\n");
        Reply several = cluster.ask(node, "MSET", "c", "1", "b", "1");

        assertError("TRYAGAIN Not all slots of this request were free within 4 seconds", several);
        assertEquals(4, cluster.simulation().now().minus(start).toSeconds());
        assertFalse(single.hasMore(500));
        assertTrue(single.hasMore(1000));
        assertError("TRYAGAIN", single.read());
        cluster.eventually(ofSeconds(1), () -> single.command("SCRIPT", "KILL").equals(OK));
        assertError(".*killed", script.read());
        assertEquals(integer(0), script.command("EXISTS", "a", "b", "c"));
    }

    @Test
    void commandsWithoutKeysNeedAMajorityToo() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 3);
        Machine last = cluster.node(2);
        for (int i = 0; i < 10; i++) {
            String code = "#!lua name=l\nredis.register_function('f', function() return " + i + " end)";
            assertEquals(bulk("l"), cluster.ask(cluster.node(0), "FUNCTION", "LOAD", "REPLACE", code));
            assertEquals(integer(i), cluster.ask(last, "FCALL", "f", "0"));
        }

        cluster.others(last).forEach(Machine::kill);

        assertError(".*UNCONFIRMED", cluster.ask(last, "FUNCTION", "FLUSH"));
        assertError("CLUSTERDOWN", cluster.ask(last, "FLUSHALL"));
        assertError("CLUSTERDOWN", cluster.ask(last, "DBSIZE"));
    }

    @Test
    void ofTwoNodesBothMustBeThere() {
        Cluster cluster = scenario.sharded(Mode.RAFT, 2);
        RaftGroups.awaitBalance(cluster);
        Machine left = cluster.primaryOf("k");
        assertEquals(OK, cluster.ask(left, "SET", "k", "committed"));

        cluster.others(left).forEach(Machine::kill);

        assertError("NOQUORUM", cluster.ask(left, "SET", "k", "alone"));
        cluster.always(
                ofSeconds(2), () -> !RaftGroups.readCopy(cluster, left, "k").equals(bulk("alone")));
        assertError("CLUSTERDOWN", cluster.ask(left, "KEYS", "*"));
        assertError("CLUSTERDOWN", cluster.ask(left, "SCAN", "0"));
    }
}
