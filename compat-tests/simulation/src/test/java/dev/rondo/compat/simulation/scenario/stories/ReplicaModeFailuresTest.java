package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.assertError;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.error;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commit mode {@code replica}: what was acknowledged outlives any one node. */
class ReplicaModeFailuresTest {

    @RegisterExtension
    final Scenario scenario = new Scenario();

    @Test
    void noAcknowledgedWriteIsLostWhenOneNodeAfterTheOtherIsKilledUnderPipelinedLoad() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
        Counters counters = Counters.start(cluster);

        for (Machine victim : cluster.nodes()) {
            Runnable heal = cluster.isolate(victim); // its last writes reach no replica
            cluster.sleep(ofMillis(100));
            victim.kill();
            heal.run();
            counters.awaitWrites();
            victim.start();
            cluster.awaitWhole();
            counters.awaitWrites();
        }

        counters.assertNothingIsLost();
    }

    /** The timeout is shorter than failure detection. Otherwise the write would wait for another replica. */
    @Test
    void writesAreRefusedInTimeWhileTheReplicaHangsAndGoOnWithAnother() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3, "commit-timeout 700");
        List<Machine> owners = cluster.ownersOf("a");
        RespConnection client = cluster.connect(owners.get(0));

        Runnable resume = owners.get(1).pause();
        client.sendRaw("SET a 1\r\nGET a\r\nMULTI\r\nINCR a\r\nEXEC\r\n");

        assertFalse(client.hasMore(650));
        assertTrue(client.hasMore(250));
        String refusal = assertError("NOREPLICAS The write was applied here", client.read());
        assertEquals(
                List.of(bulk("1"), OK, status("QUEUED"), error(refusal)),
                Stream.generate(client::read).limit(4).toList());
        assertEquals(2, cluster.figure(owners.get(0), "commit_refused_requests"));
        cluster.eventually(ofSeconds(10), () -> client.command("SET", "a", "0").equals(OK));

        resume.run();
        cluster.awaitWhole();
        assertEquals(OK, client.command("SET", "a", "2"));
    }

    @Test
    void theOperatorMayWantMoreReplicasOrNone() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 2, "commit-timeout 700");
        List<Machine> owners = cluster.ownersOf("wanted");
        RespConnection client = cluster.connect(owners.get(0));

        assertEquals(OK, client.command("CONFIG", "SET", "min-replicas-to-write", "2"));
        String refusal = "NOREPLICAS Not enough good replicas to write.";
        assertEquals(error(refusal), client.command("SET", "wanted", "1"));
        assertTrue(client.command("GET", "wanted").isNil());
        client.command("MULTI");
        client.command("SET", "wanted", "1");
        assertEquals(error("EXECABORT Transaction discarded because of: " + refusal), client.command("EXEC"));
        assertEquals(OK, client.command("CONFIG", "SET", "min-replicas-to-write", "1"));
        assertEquals(OK, client.command("SET", "wanted", "1"));

        assertEquals(OK, client.command("CONFIG", "SET", "commit-without-replicas", "continue"));
        Runnable resume = owners.get(1).pause();
        assertEquals(OK, client.command("SET", "wanted", "2"));
        assertEquals(1, cluster.figure(owners.get(0), "commit_unconfirmed_requests"));
        resume.run();
        cluster.awaitWhole();
    }

    @Test
    void aPrimaryThatHungAndThenDiesHasAcknowledgedNothingThatItsSuccessorDoesNotHave() {
        Cluster cluster = scenario.sharded(Mode.REPLICA, 3);
        List<Machine> owners = cluster.ownersOf("{a}");
        List<String> keys =
                new ArrayList<>(IntStream.range(0, 200).mapToObj(i -> "{a}" + i).toList());
        RespConnection client = cluster.connect(owners.get(0));
        assertEquals(OK, client.command("SET", "{a}", "before"));

        Runnable resume = owners.get(0).pause();
        keys.forEach(key -> client.queue(List.of("SET", key, "late")));
        client.flush();
        cluster.eventually(
                () -> cluster.ask(owners.get(1), "SET", "{a}", "successor").equals(OK));
        resume.run();
        keys.removeIf(key -> !client.read().equals(OK));
        owners.get(0).kill();

        keys.forEach(key -> assertEquals(bulk("late"), cluster.route("GET", key), key));
        owners.get(0).start();
        cluster.awaitWhole();
        assertEquals(bulk("successor"), cluster.route("GET", "{a}"));
        cluster.assertEqualCopies();
    }
}
