package dev.rondo.compat.chaos.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/**
 * Commit mode {@code raft}: what was acknowledged stays, whatever happens to a minority, or to all nodes for a while.
 * Each test leaves a whole cluster to the next one.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RaftModeIT {
    private static final Duration SERVICE_RESUMES = Duration.ofSeconds(10);
    private static final int KEYS = 100;

    private final RondoCluster cluster = RondoCluster.start(3, "--commit-mode", "raft");

    @AfterAll
    void close() {
        cluster.close();
    }

    @Test
    void acknowledgedWritesSurviveTheLossOfALeaderAndOfAllNodes() {
        Map<String, String> acknowledged = new HashMap<>();
        for (int i = 0; i < KEYS; i++) {
            write("key" + i, "first" + i, acknowledged);
        }
        cluster.kill(cluster.node(0));
        for (int i = 0; i < KEYS; i += 2) {
            write("key" + i, "second" + i, acknowledged);
        }
        cluster.node(1).kill();
        cluster.node(2).kill();
        cluster.nodes().parallelStream().forEach(cluster::restart);
        cluster.awaitOk();
        acknowledged.forEach((key, value) -> assertEquals(value, read(key), key));
    }

    @Test
    @Tag("soak")
    void aTransactionIsThereAsAWholeOrNotAtAllWhenItsLeaderIsKilled() throws InterruptedException {
        String slot = "{" + "transfer" + "}";
        for (int round = 0; round < 3; round++) {
            ServerProcess leader = cluster.primaryOf(slot);
            int last = 0;
            Thread killer = new Thread(leader::kill);
            try (RespConnection client = leader.connect()) {
                for (int i = 1; i < 100_000; i++) {
                    if (i == 200) {
                        killer.start();
                    }
                    client.command("MULTI");
                    client.command("SET", slot + "from", round + "-" + i);
                    client.command("SET", slot + "to", round + "-" + i);
                    if (client.command("EXEC").isError()) {
                        break;
                    }
                    last = i;
                }
            } catch (UncheckedIOException killed) {
                // the outcome of the last transaction is unknown
            }
            String from = read(slot + "from");
            assertEquals(from, read(slot + "to"));
            assertTrue(List.of(round + "-" + last, round + "-" + (last + 1)).contains(from), from + " after " + last);
            killer.join(); // the sockets close before this JVM knows that the process has ended
            if (leader.isAlive()) { // it lost an election before the killer was started
                leader.kill();
            }
            cluster.restart(leader);
            cluster.awaitOk();
        }
    }

    @Test
    void aNodeThatIsCutOffRefusesAndFollowsTheOthersAfterwards() {
        String key = "cut-off";
        Map<String, String> acknowledged = new HashMap<>();
        write(key, "before", acknowledged);
        ServerProcess alone = cluster.primaryOf(key);
        List<ServerProcess> others =
                cluster.nodes().stream().filter(node -> node != alone).toList();
        int endedBefore = RondoCluster.endedLeaderships(alone);
        others.forEach(
                node -> assertEquals(Reply.status("OK"), alone.ask("RONDO", "BREAK-LINK", "127.0.0.1:" + node.port())));

        Reply unconfirmed = alone.ask("SET", key, "alone");
        assertTrue(unconfirmed.isError(), unconfirmed::toString);
        Awaitility.await()
                .atMost(SERVICE_RESUMES)
                .until(() -> alone.ask("GET", key).toString().contains("CLUSTERDOWN"));
        Awaitility.await().atMost(SERVICE_RESUMES).until(() -> others.stream()
                .anyMatch(node -> node.ask("SET", key, "others").equals(Reply.status("OK"))));
        // If the first request to each group waited for an election, these would take more than a minute.
        Awaitility.await().atMost(SERVICE_RESUMES).until(() -> IntStream.range(0, KEYS)
                .allMatch(i -> alone.ask("GET", "key" + i).toString().contains("CLUSTERDOWN")));

        assertTrue(RondoCluster.endedLeaderships(alone) > endedBefore);

        alone.ask("RONDO", "HEAL-ALL");
        cluster.awaitOk();
        assertEquals("others", read(key));
    }

    @Test
    void everySlotIsServedWhenTwoNodesReachEachOtherOnlyThroughTheThird() {
        assertEquals(
                Reply.status("OK"),
                cluster.node(0)
                        .ask(
                                "RONDO",
                                "BREAK-LINK",
                                "127.0.0.1:" + cluster.node(1).port()));
        Map<String, String> acknowledged = new HashMap<>();
        for (int i = 0; i < KEYS; i++) {
            write("bridge" + i, "value" + i, acknowledged);
        }
        acknowledged.forEach((key, value) -> assertEquals(value, read(key), key));
        cluster.node(0).ask("RONDO", "HEAL-ALL");
        cluster.awaitOk();
    }

    /** The client must not be sent to the primary: it has asked for the state of a copy. */
    @Test
    void aScriptThatReadsACopyFailsWhenTheCopyChanges() {
        String awaitsChange =
                "local first = redis.call('GET', KEYS[1]); while redis.call('GET', KEYS[1]) == first do end";
        try (RespConnection replica = cluster.replicaOf("copied").connect()) {
            replica.command("READONLY");
            CompletableFuture<Reply> end =
                    CompletableFuture.supplyAsync(() -> replica.command("EVAL_RO", awaitsChange, "1", "copied"));
            for (int i = 0; !end.isDone(); i++) {
                write("copied", "value" + i, new HashMap<>());
            }
            assertTrue(end.join().toString().contains("TRYAGAIN"), end.join()::toString);
        }
    }

    // ---- clients ----

    /** Writes until a node acknowledges it. Repeating a SET does no harm here, because nobody else writes. */
    private void write(String key, String value, Map<String, String> acknowledged) {
        Reply reply = insist("SET", key, value);
        assertEquals(Reply.status("OK"), reply, key);
        acknowledged.put(key, value);
    }

    private String read(String key) {
        return insist("GET", key).asText();
    }

    private Reply insist(String... command) {
        long deadlineNs = System.nanoTime() + SERVICE_RESUMES.toNanos();
        Reply reply = askAny(command);
        while (reply.isError() && System.nanoTime() - deadlineNs < 0) {
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos()); // the elections need the processor
            reply = askAny(command);
        }
        return reply;
    }

    /** Asks each running node until one serves the key. */
    private Reply askAny(String... command) {
        Reply last = Reply.error("nobody answers");
        for (ServerProcess node : cluster.nodes()) {
            if (node.isAlive()) {
                try {
                    last = node.ask(command);
                } catch (UncheckedIOException notNow) {
                    continue;
                }
                if (!last.isError()) {
                    return last;
                }
            }
        }
        return last;
    }
}
