package dev.rondo.compat.simulation.scenario.stories;

import static dev.rondo.compat.simulation.scenario.Cluster.OK;
import static dev.rondo.compat.testkit.resp.Reply.bulk;
import static dev.rondo.compat.testkit.resp.Reply.status;
import static java.time.Duration.ofMillis;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.compat.simulation.cluster.Machine;
import dev.rondo.compat.simulation.network.Impairment;
import dev.rondo.compat.simulation.scenario.Cluster;
import dev.rondo.compat.simulation.scenario.Scenario;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Transactions over the slots of several nodes, while nodes are killed or out of reach. */
class CrossSlotKillsTest {

    private static final List<String> ACCOUNTS =
            IntStream.range(0, 10).mapToObj(i -> "account" + i).toList();
    private static final int BALANCE = 1000;
    private static final int CLIENTS = 4;

    @RegisterExtension
    final Scenario scenario = new Scenario();

    private final List<Integer> totals = new ArrayList<>();
    private Cluster cluster;
    private int transfers;

    @BeforeEach
    void start() {
        cluster = scenario.sharded(Mode.RAFT, 3, "cross-slot-transactions yes");
    }

    @Test
    void everyNodeRunsATransactionWithAnyKeysAndItIsAtomicWheneverTheNodeDies() {
        List<String> keys = List.of(cluster.keyOf("a", cluster.node(0)), cluster.keyOf("b", cluster.node(1)));
        for (Machine node : cluster.nodes()) {
            assertEquals(
                    List.of(OK, OK),
                    queueWrites(node, keys, node.address()).command("EXEC").asList());
            keys.forEach(key -> assertEquals(bulk(node.address()), cluster.route("GET", key)));
        }

        // Before EXEC has arrived, at several steps of the commit, and after the reply.
        Set<Boolean> outcomes = new HashSet<>();
        for (int delayMicros : new int[] {0, 1500, 3500, 50_000}) {
            outcomes.add(killDuringExec(keys, delayMicros));
        }
        assertEquals(Set.of(false, true), outcomes);
        cluster.assertEqualCopies();
    }

    /** Returns whether the transaction has taken effect. */
    private boolean killDuringExec(List<String> keys, int delayMicros) {
        String value = "after " + delayMicros;
        Machine leader = cluster.primaryOf(keys.get(0));
        RespConnection client = queueWrites(leader, keys, value);

        client.sendRaw("EXEC\r\n");
        cluster.sleep(Duration.ofNanos(delayMicros * 1000L));
        leader.kill();
        boolean isAnswered = !client.isClosedByServer();
        leader.start();
        cluster.awaitWhole();

        List<String> values = cluster.route("MGET", keys.get(0), keys.get(1)).asTexts();
        assertEquals(values.get(0), values.get(1));
        assertTrue(values.contains(value) || !isAnswered, "EXEC was answered");
        return values.contains(value);
    }

    private RespConnection queueWrites(Machine node, List<String> keys, String value) {
        RespConnection client = cluster.connect(node);
        assertEquals(OK, client.command("MULTI"));
        keys.forEach(key -> assertEquals(status("QUEUED"), client.command("SET", key, value)));
        return client;
    }

    /** Clients move money between accounts on all nodes. */
    @Test
    void theTotalIsTheSameInEveryAnswerWhileNodesAreKilled() {
        openBank();

        for (Machine victim : cluster.nodes()) {
            awaitWork();
            victim.kill();
            awaitWork();
            victim.start();
            cluster.awaitWhole();
        }
        awaitWork();

        assertEquals(Set.of(ACCOUNTS.size() * BALANCE), Set.copyOf(totals));
    }

    /** A node that is cut off or frozen still believes that it leads, and its messages arrive long after their time. */
    @Test
    @Tag("slow")
    void theTotalIsTheSameInEveryAnswerWithLateMessagesAndOldLeaders() {
        openBank();
        List<Supplier<Runnable>> faults = List.of(
                () -> cluster.isolate(cluster.node(0)),
                cluster.node(1)::pause,
                () -> cluster.simulation()
                        .impair(List.of(cluster.node(2)), cluster.nodes(), Impairment.slow(1_500_000_000)));

        for (Supplier<Runnable> fault : faults) {
            awaitWork();
            Runnable heal = fault.get();
            cluster.sleep(Duration.ofSeconds(6));
            heal.run();
        }
        awaitWork();

        assertEquals(Set.of(ACCOUNTS.size() * BALANCE), Set.copyOf(totals));
    }

    private void openBank() {
        ACCOUNTS.forEach(key -> assertEquals(OK, cluster.route("SET", key, Integer.toString(BALANCE))));
        for (int i = 0; i < CLIENTS; i++) {
            SplittableRandom random = cluster.simulation().runtime().newRandom();
            cluster.simulation().runtime().spawn("client", () -> work(random));
        }
    }

    private void awaitWork() {
        int transfersBefore = transfers;
        int totalsBefore = totals.size();
        cluster.eventually(() -> transfers > transfersBefore + 10 && totals.size() > totalsBefore + 2);
    }

    private void work(SplittableRandom random) {
        while (true) {
            try (RespConnection client = cluster.connect(cluster.node(random.nextInt(3)))) {
                transact(client, random);
            } catch (UncheckedIOException killed) {
                // the next node answers
            }
            cluster.sleep(ofMillis(random.nextInt(150)));
        }
    }

    private void transact(RespConnection client, SplittableRandom random) {
        boolean isTransfer = random.nextInt(4) > 0;
        client.command("MULTI");
        if (isTransfer) {
            client.command("DECRBY", ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), "7");
            client.command("INCRBY", ACCOUNTS.get(random.nextInt(ACCOUNTS.size())), "7");
        } else {
            ACCOUNTS.forEach(key -> client.command("GET", key));
        }
        Reply reply = client.command("EXEC");
        if (reply.isError()) {
            return;
        }
        if (isTransfer) {
            transfers++;
        } else {
            totals.add(reply.asTexts().stream().mapToInt(Integer::parseInt).sum());
        }
    }
}
