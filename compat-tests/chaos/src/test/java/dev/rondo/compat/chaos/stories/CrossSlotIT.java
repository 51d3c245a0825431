package dev.rondo.compat.chaos.stories;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.ChildProcessBuilder;
import dev.rondo.compat.testkit.RondoCluster;
import dev.rondo.compat.testkit.ServerProcess;
import dev.rondo.compat.testkit.resp.Reply;
import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Transactions over the slots of several nodes, while nodes are killed. */
class CrossSlotIT {
    private static final int ACCOUNTS = 10;
    private static final int BALANCE = 1000;
    private static final int CLIENTS = 4;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final RondoCluster cluster =
            RondoCluster.startSmallest("--commit-mode", "raft", "--cross-slot-transactions", "yes");

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    @Timeout(value = 180, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void everyNodeRunsATransactionWithAnyKeysAndItIsAtomicWheneverTheNodeDies() throws IOException {
        runATransactionOnEveryNode();
        for (int steps = 1; steps <= 4; steps++) {
            killAfter(steps, true);
        }
        killAfter(4, false);
    }

    /** Types the first steps of a transaction into redis-cli, and kills the leader of the first key. */
    private void killAfter(int steps, boolean awaitsLastReply) throws IOException {
        String suffix = "-" + steps + "-" + awaitsLastReply;
        List<String> keys = List.of("{key1}" + suffix, "{key2}" + suffix);
        List<String> lines = List.of("MULTI", "SET " + keys.get(0) + " a", "SET " + keys.get(1) + " a", "EXEC");
        List<String> replies = List.of("OK", "QUEUED", "QUEUED", "OK");
        ServerProcess leader = cluster.primaryOf("key1");
        Process cli = new ChildProcessBuilder("redis-cli", "-h", "127.0.0.1", "-p", Integer.toString(leader.port()))
                .redirectErrorStream(true)
                .start();
        boolean isAnswered = false;
        try (BufferedWriter keyboard = cli.outputWriter(UTF_8);
                BufferedReader screen = cli.inputReader(UTF_8)) {
            for (int step = 1; step <= steps; step++) {
                keyboard.write(lines.get(step - 1) + "\n");
                keyboard.flush();
                if (step < steps || awaitsLastReply) {
                    assertEquals(replies.get(step - 1), screen.readLine());
                    isAnswered = step == lines.size();
                }
            }
            leader.kill();
            isAnswered |= !awaitsLastReply && "OK".equals(screen.readLine());
        } finally {
            cli.destroyForcibly();
        }
        cluster.restart(leader);
        cluster.awaitOk();
        boolean isThere = assertBothOrNeither(keys);
        assertTrue(isThere || !isAnswered, "EXEC was answered");
        assertTrue(!isThere || steps == lines.size(), "EXEC was not sent");
    }

    /** Returns whether the keys exist. The leaders decide that, and the copies on all nodes must follow. */
    private boolean assertBothOrNeither(List<String> keys) {
        List<Reply> values = Awaitility.await()
                .atMost(Duration.ofSeconds(60))
                .until(
                        () -> cluster.primaryOf(keys.get(0)).ask("MGET", keys.get(0), keys.get(1)),
                        reply -> !reply.isError())
                .asList();
        assertEquals(values.get(0), values.get(1));
        for (ServerProcess node : cluster.nodes()) {
            try (RespConnection client = node.connect()) {
                client.command("READONLY");
                Awaitility.await()
                        .atMost(Duration.ofSeconds(60))
                        .pollDelay(Duration.ZERO)
                        .untilAsserted(() -> assertEquals(
                                values,
                                List.of(client.command("GET", keys.get(0)), client.command("GET", keys.get(1)))));
            }
        }
        return !values.get(0).isNil();
    }

    private void runATransactionOnEveryNode() {
        for (int i = 0; i < 3; i++) {
            String value = "from node " + i;
            try (RespConnection client = cluster.node(i).connect()) {
                client.command("MULTI");
                assertEquals(Reply.status("QUEUED"), client.command("SET", "key1", value));
                assertEquals(Reply.status("QUEUED"), client.command("SET", "key2", value));
                assertEquals(List.of("OK", "OK"), client.command("EXEC").asTexts());
            }
            assertEquals(value, cluster.primaryOf("key1").ask("GET", "key1").asText());
            assertEquals(value, cluster.primaryOf("key2").ask("GET", "key2").asText());
        }
    }

    /** Clients move money between accounts on all nodes. Every answer shows the same total. */
    @Test
    @Tag("soak")
    void theTotalIsTheSameInEveryAnswerWhileNodesAreKilled() throws InterruptedException {
        AtomicBoolean isOver = new AtomicBoolean();
        AtomicInteger transfers = new AtomicInteger();
        AtomicInteger totals = new AtomicInteger();
        List<String> errors = new ArrayList<>();
        open();
        List<Thread> clients = IntStream.range(0, CLIENTS)
                .mapToObj(number -> new Thread(() -> {
                    while (!isOver.get()) {
                        ServerProcess node =
                                cluster.node(ThreadLocalRandom.current().nextInt(3));
                        try (RespConnection client = node.connect()) {
                            work(client, isOver, transfers, totals, errors);
                        } catch (UncheckedIOException killed) {
                            // the next node answers
                        }
                        LockSupport.parkNanos(PAUSE_NS); // the servers need the processor too
                    }
                }))
                .toList();
        clients.forEach(Thread::start);
        for (int round = 0; round < 3; round++) {
            int before = transfers.get();
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> transfers.get() > before + 50);
            ServerProcess victim = cluster.node(round);
            victim.kill();
            int after = transfers.get();
            Awaitility.await().atMost(Duration.ofSeconds(60)).until(() -> transfers.get() > after + 50);
            cluster.restart(victim);
            cluster.awaitOk();
        }
        isOver.set(true);
        for (Thread client : clients) {
            client.join();
        }
        assertEquals(List.of(), errors);
        assertTrue(totals.get() > 10, "only " + totals + " totals");
    }

    private void open() {
        List<String> command = new ArrayList<>(List.of("MSET"));
        for (int i = 0; i < ACCOUNTS; i++) {
            command.addAll(List.of("account" + i, Integer.toString(BALANCE)));
        }
        Reply reply = cluster.primaryOf("account0").ask(command.toArray(String[]::new));
        assertEquals(Reply.status("OK"), reply);
    }

    private static void work(
            RespConnection client,
            AtomicBoolean isOver,
            AtomicInteger transfers,
            AtomicInteger totals,
            List<String> errors) {
        while (!isOver.get()) {
            ThreadLocalRandom random = ThreadLocalRandom.current();
            client.command("MULTI");
            boolean isTransfer = random.nextInt(10) > 0;
            if (isTransfer) {
                client.command("DECRBY", "account" + random.nextInt(ACCOUNTS), "7");
                client.command("INCRBY", "account" + random.nextInt(ACCOUNTS), "7");
            } else {
                for (int i = 0; i < ACCOUNTS; i++) {
                    client.command("GET", "account" + i);
                }
            }
            Reply reply = client.command("EXEC");
            if (reply.isError()) {
                return; // perhaps another node can do it
            } else if (isTransfer) {
                transfers.incrementAndGet();
            } else {
                totals.incrementAndGet();
                int total = reply.asTexts().stream().mapToInt(Integer::parseInt).sum();
                if (total != ACCOUNTS * BALANCE) {
                    synchronized (errors) {
                        errors.add(reply.toString());
                    }
                }
            }
        }
    }
}
