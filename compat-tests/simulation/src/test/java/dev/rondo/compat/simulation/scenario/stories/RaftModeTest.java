package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static java.time.Duration.ofSeconds;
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
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Commit mode {@code raft}: what was acknowledged stays, whatever happens to a minority, or to all nodes for a while.
 */
class RaftModeTest {

    private static final Duration SERVICE_RESUMES = ofSeconds(5);
    private static final List<String> KEYS =
            IntStream.range(0, 100).mapToObj(i -> "key" + i).toList();

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.RAFT, 3);
    }

    @Test
    void acknowledgedWritesSurviveTheLossOfALeaderAndOfAllNodes() {
        KEYS.forEach(key -> assertEquals(OK, insist("SET", key, "first")));
        cluster.node(0).kill();
        List<String> rewritten = KEYS.subList(0, KEYS.size() / 2);
        rewritten.forEach(key -> assertEquals(OK, insist("SET", key, "second")));

        cluster.nodes().forEach(Machine::cutPower);
        cluster.nodes().forEach(Machine::start);
        cluster.awaitWhole();

        KEYS.forEach(key -> assertEquals(bulk(rewritten.contains(key) ? "second" : "first"), insist("GET", key), key));
    }

    /** The leader dies before the entry has left it, while the followers write it, and after its reply. */
    @Test
    void aTransactionIsThereAsAWholeOrNotAtAllWhenItsLeaderIsKilled() {
        assertEquals(OK, insist("MSET", "{t}from", "0", "{t}to", "0"));
        for (int delayMicros : new int[] {100, 700, 20_000}) {
            Machine leader = cluster.primaryOf("{t}");
            Reply before = insist("GET", "{t}from");
            RespConnection client = cluster.connect(leader);
            client.command("MULTI");
            client.command("SET", "{t}from", Integer.toString(delayMicros));
            client.command("SET", "{t}to", Integer.toString(delayMicros));

            client.sendRaw("EXEC\r\n");
            cluster.sleep(Duration.ofNanos(delayMicros * 1000L));
            leader.kill();

            boolean isAnswered = !client.isClosedByServer();
            Reply from = insist("GET", "{t}from");
            assertEquals(from, insist("GET", "{t}to"));
            assertTrue(from.equals(bulk(Integer.toString(delayMicros))) || !isAnswered && from.equals(before));
            leader.start();
            cluster.awaitWhole();
        }
    }

    @Test
    void aNodeThatIsCutOffRefusesAndFollowsTheOthersAfterwards() {
        assertEquals(OK, insist("SET", "cut-off", "before"));
        Machine alone = cluster.primaryOf("cut-off");
        long endedBefore = cluster.figure(alone, "raft_leaderships_ended");

        Runnable heal = cluster.isolate(alone);

        assertTrue(cluster.ask(alone, "SET", "cut-off", "alone").isError());
        cluster.eventually(SERVICE_RESUMES, () -> isError(cluster.ask(alone, "GET", "cut-off"), "CLUSTERDOWN"));
        cluster.eventually(
                SERVICE_RESUMES,
                () -> cluster.others(alone).stream()
                        .anyMatch(node ->
                                cluster.ask(node, "SET", "cut-off", "others").equals(OK)));
        Duration start = cluster.simulation().now();
        KEYS.forEach(key -> assertError("CLUSTERDOWN", cluster.ask(alone, "GET", key)));
        assertTrue(cluster.simulation().now().minus(start).toMillis() < 500, "a request has waited for an election");
        assertTrue(cluster.figure(alone, "raft_leaderships_ended") > endedBefore);

        heal.run();
        cluster.awaitWhole();
        assertEquals(bulk("others"), insist("GET", "cut-off"));
        cluster.assertEqualCopies();
    }

    @Test
    void everySlotIsServedWhenTwoNodesReachEachOtherOnlyThroughTheThird() {
        Runnable heal =
                cluster.simulation().impairBetween(List.of(cluster.node(0)), List.of(cluster.node(1)), Impairment.CUT);
        KEYS.forEach(key -> assertEquals(OK, insist("SET", key, key)));
        cluster.sleep(SERVICE_RESUMES);

        for (Machine first : cluster.nodes()) {
            KEYS.forEach(key -> assertEquals(bulk(key), cluster.route(first, "GET", key)));
        }

        heal.run();
        cluster.awaitWhole();
    }

    /** Asks each node until one serves the key. Repeating a SET does no harm here, because nobody else writes. */
    private Reply insist(String... command) {
        List<Reply> served = new ArrayList<>();
        cluster.eventually(
                SERVICE_RESUMES,
                () -> cluster.others().stream()
                        .map(node -> cluster.ask(node, command))
                        .anyMatch(reply -> !reply.isError() && served.add(reply)));
        return served.get(0);
    }
}
