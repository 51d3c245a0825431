package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.simulation.scenario.Cluster.isError;
import static dev.rondo.compat.testkit.resp.Reply.integer;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.checks.cluster.Port;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Mode {@code raft}: what a leader does with requests before it learns that it is replaced. */
class DeposedLeaderTest {

    private static final int KEYS = 12;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private Cluster cluster;
    private Machine leader;
    private List<Machine> others;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.RAFT, 3);
        leader = cluster.node(0);
        others = cluster.others(leader);
    }

    @Test
    void aCommandIsNotRedirectedIfTheNextOneTakesEffect() {
        List<String> keys = keysOfLeader("direct");
        RespConnection together = cluster.connect(leader);
        RespConnection silent = cluster.connect(leader);
        RespConnection reader = cluster.connect(leader);

        whileLeaderIsDeaf(keys.subList(0, 3), () -> {
            together.sendRaw("DEL %1$s\r\nSET %1$s v\r\n".formatted(keys.get(0)));
            silent.sendRaw("DEL %1$s\r\nCLIENT REPLY SKIP\r\nSET %1$s v\r\n".formatted(keys.get(1)));
            reader.sendRaw("GET %1$s\r\nDEL %1$s\r\n".formatted(keys.get(2)));
        });

        assertTrue(exists(keys.get(0)), "the new leader has not got the entries");
        assertFalse(invitesRepeat(together.read()));
        assertFalse(invitesRepeat(silent.read()) && exists(keys.get(1)));
        Reply read = reader.read();
        assertTrue(read.isNil() || invitesRepeat(read) && invitesRepeat(reader.read()), read.toString());
    }

    @Test
    void theGatewayRepeatsNoCommandBehindALaterOne() {
        List<String> keys = keysOfLeader("gateway");
        RespConnection writer = cluster.connect(leader, Port.GATEWAY);
        RespConnection worker = cluster.connect(leader, Port.GATEWAY);
        assertEquals(integer(0), writer.command("EXISTS", keys.get(0)));
        assertEquals(integer(1), worker.command("RPUSH", keys.get(1), "job"));

        whileLeaderIsDeaf(keys.subList(0, 2), () -> {
            writer.sendRaw("DEL %1$s\r\nSET %1$s v\r\n".formatted(keys.get(0)));
            worker.sendRaw("LRANGE %1$s 0 -1\r\nDEL %1$s\r\n".formatted(keys.get(1)));
        });

        assertNotEquals(integer(1), writer.read());
        assertTrue(writer.read().isError() || exists(keys.get(0)));
        Reply jobs = worker.read();
        assertTrue(jobs.isError() || jobs.asTexts().equals(List.of("job")), jobs.toString());
    }

    /** The leader stands still until it has lost the group of a watched key. It can still lead others then. */
    @Test
    void aWatchThatANewLeaderHasBrokenNeverWrites() {
        List<String> locks = keysOfLeader("lock");
        Map<String, RespConnection> watchers = new LinkedHashMap<>(); // by the key that they will write
        for (String key : keysOfLeader("data")) {
            RespConnection client = cluster.connect(leader);
            locks.forEach(lock -> assertEquals(OK, client.command("WATCH", lock)));
            client.command("MULTI");
            assertEquals(status("QUEUED"), client.command("SET", key, "1"));
            watchers.put(key, client);
        }
        List<RespConnection> rivals = others.stream().map(cluster::connect).toList();

        Runnable resume = leader.pause();
        assertTrue(cluster.simulation()
                .await(
                        ofSeconds(5),
                        ofMillis(2),
                        () -> locks.stream()
                                .anyMatch(lock -> rivals.stream()
                                        .anyMatch(rival -> rival.command("SET", lock, "other")
                                                .equals(OK)))));
        watchers.values().forEach(client -> client.sendRaw("EXEC\r\n"));
        resume.run();

        watchers.forEach((key, client) -> {
            Reply reply = client.read();
            assertFalse(exists(key), "EXEC has answered " + reply);
        });
    }

    private List<String> keysOfLeader(String prefix) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> cluster.keyOf(prefix + i + ":", leader))
                .toList();
    }

    private boolean exists(String key) {
        return cluster.route("EXISTS", key).asLong() == 1;
    }

    private static boolean invitesRepeat(Reply reply) {
        return isError(reply, "(MOVED|TRYAGAIN|CLUSTERDOWN) ");
    }

    /** The others get the entries of the leader, and elect a new one that commits them. The leader hears nothing. */
    private void whileLeaderIsDeaf(List<String> keys, Runnable sending) {
        Runnable heal = cluster.simulation().impair(others, List.of(leader), Impairment.CUT);
        sending.run();
        for (String key : keys) {
            cluster.eventually(() -> others.stream()
                    .anyMatch(other -> !cluster.ask(other, "EXISTS", key).isError()));
        }
        heal.run();
    }

    /** The node loads its checkpoint to take a write back. That state is older than what it has shown before. */
    @Test
    void aReplicaIsNotReadBeforeItHasReplayedItsLog() {
        String key = cluster.keyOf("", leader);
        String value = "x".repeat(1 << 20);
        for (int i = 0; i < 4; i++) {
            assertEquals(OK, cluster.ask(leader, "SET", "{" + key + "}" + i, value));
        }
        assertEquals(OK, cluster.ask(leader, "SET", key, "committed"));
        Runnable heal = cluster.isolate(leader);
        assertTrue(cluster.ask(leader, "SET", "{" + key + "}", "rolled back").isError());
        cluster.sleep(Duration.ofSeconds(3));
        RespConnection reader = cluster.connect(leader);
        assertEquals(OK, reader.command("READONLY"));

        heal.run();

        Duration end = cluster.simulation().now().plusSeconds(3);
        while (cluster.simulation().now().compareTo(end) < 0) {
            assertFalse(reader.command("GET", key).isNil());
        }
    }
}
