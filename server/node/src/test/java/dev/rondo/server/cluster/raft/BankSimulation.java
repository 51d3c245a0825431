package dev.rondo.server.cluster.raft;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.cluster.raft.TransactionClient.Outcome;
import dev.rondo.server.cluster.raft.TransactionCluster.Node;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Clients move money between accounts on all nodes. Meanwhile, nodes crash, messages get lost, doubled and late, and
 * old leaders go on. Every total that a client sees must be the same. Everything depends only on the seed.
 */
final class BankSimulation {
    private static final String[] ACCOUNTS = {"a", "b", "c", "{a}2", "{b}2", "{c}2"};
    private static final int BALANCE = 100;
    private static final int ROUNDS = 300;
    /** More clients would only queue up behind a lost message, until nearly all of their requests time out. */
    private static final int MAX_WAITING_READERS = 2;

    private final Random random;
    private final TransactionCluster cluster;
    private final List<TransactionClient> readers = new ArrayList<>();

    BankSimulation(Path folder, int seed) {
        random = new Random(seed);
        cluster = new TransactionCluster(folder, 3, ACCOUNTS);
        for (int i = 0; i < cluster.nodes().size(); i++) {
            cluster.lead(ACCOUNTS[i], cluster.nodes().get(i));
        }
    }

    /** Returns the number of totals that clients have seen. */
    int run() {
        TransactionClient opening = send(cluster.leaderOf("a"), commands -> {
            Stream.of(ACCOUNTS).forEach(account -> commands.run("SET", account, Integer.toString(BALANCE)));
            return "";
        });
        cluster.runUntil("the accounts", opening::isOver);
        assertEquals(Outcome.DONE, opening.outcome(), opening.error());
        cluster.disturb(random);
        for (int round = 0; round < ROUNDS; round++) {
            disturb();
            List<Node> serving = cluster.serving();
            if (!serving.isEmpty()) {
                request(any(serving));
            }
            if (random.nextBoolean()) {
                cluster.pass();
            }
            cluster.runUntil("replies", () -> waitingReaders() <= MAX_WAITING_READERS);
        }
        return end();
    }

    private long waitingReaders() {
        return readers.stream().filter(reader -> !reader.isOver()).count();
    }

    private <T> T any(List<T> some) {
        return some.get(random.nextInt(some.size()));
    }

    private void disturb() {
        Node victim = any(cluster.nodes());
        switch (random.nextInt(60)) {
            case 0 -> cluster.after(random.nextInt(200), victim::crash);
            case 1 -> cluster.cutOff(victim);
            case 2, 3, 4, 5 -> {
                cluster.cutOff(null);
                cluster.nodes().forEach(Node::start);
            }
            default -> {}
        }
    }

    private TransactionClient send(Node to, Function<TransactionClient.Runner, String> body) {
        return TransactionClient.send(cluster, to, List.of(ACCOUNTS), body);
    }

    private void request(Node to) {
        for (int i = random.nextInt(4); i > 0; i--) {
            String from = any(List.of(ACCOUNTS));
            String target = any(List.of(ACCOUNTS));
            TransactionClient.send(cluster, to, List.of(from, target), commands -> {
                commands.run("DECRBY", from, "7");
                return commands.run("INCRBY", target, "7");
            });
        }
        String[] words = Stream.concat(Stream.of("MGET"), Stream.of(ACCOUNTS)).toArray(String[]::new);
        readers.add(send(to, commands -> commands.run(words)));
    }

    private int end() {
        cluster.cancelEvent();
        cluster.calm();
        cluster.nodes().forEach(Node::start);
        cluster.runUntil("the end of all requests", () -> readers.stream().allMatch(TransactionClient::isOver));
        cluster.runUntil("the end of all transactions", cluster::isSettled);
        checkTotal(List.copyOf(cluster.nodes().get(0).keys().values()));
        List<TransactionClient> answered = readers.stream()
                .filter(reader -> reader.outcome() == Outcome.DONE)
                .toList();
        answered.forEach(reader -> checkTotal(TransactionClient.strings(reader.reply())));
        return answered.size();
    }

    private static void checkTotal(List<String> balances) {
        int total = balances.stream().mapToInt(Integer::parseInt).sum();
        assertEquals(ACCOUNTS.length * BALANCE, total, balances.toString());
    }
}
