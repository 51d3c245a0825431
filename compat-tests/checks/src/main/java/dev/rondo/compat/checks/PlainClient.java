package dev.rondo.compat.checks;

import dev.rondo.compat.checks.cluster.Request;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One client: it runs operations and checks their replies. For one thread. */
public final class PlainClient implements AutoCloseable {
    /** The keys with this beginning that end in ":a" and ":b" are always written together. */
    public static final String PAIR_PREFIX = "{pair:";

    private static final int REGISTERS = 6;
    private static final int COUNTERS = 4;
    private static final int TAGS = 4;
    private static final int MAX_TOKENS = 300;
    /** A client has at most so many resting registers for each one that it has sown. */
    private static final int MAX_RESTING_PER_SOWN = 5;

    /** The number of an operation is a multiple of this, plus the number of its client. */
    static final int MAX_CLIENTS = 1000;

    private final int client;
    private final int sown;
    private final History history;
    private final SharedLogs shared;
    private final SplittableRandom random;
    private final CheckedClient connection;
    private final List<KeyLog> registers = new ArrayList<>();
    private final List<KeyLog> counters = new ArrayList<>();
    /** Registers that were written once. */
    private final List<KeyLog> resting = new ArrayList<>();
    /** Registers that were written once and deleted once. */
    private final List<KeyLog> deleted = new ArrayList<>();

    private final KeyLog[] transactions = new KeyLog[TAGS];
    private final Map<String, Sight> sights = new HashMap<>();
    private int generation;
    private long sequence;

    /** The newest value of a register that one node has returned, and when the read began and ended. */
    private record Sight(long number, long fromNs, long atNs) {}

    /**
     * Prepares a client with a number that no other client has.
     *
     * @param sown the number of resting registers with which it begins
     */
    PlainClient(
            int client,
            CheckedClient connection,
            History history,
            SharedLogs shared,
            SplittableRandom random,
            int sown) {
        this.client = client;
        this.connection = connection;
        this.history = history;
        this.shared = shared;
        this.random = random;
        this.sown = sown;
        for (int i = 0; i < REGISTERS; i++) {
            registers.add(history.newLog(KeyLog.Kind.REGISTER, "register:" + client + ":" + i));
        }
        for (int i = 0; i < COUNTERS; i++) {
            counters.add(history.newLog(KeyLog.Kind.COUNTER, "counter:" + client + ":" + i));
        }
        for (int i = 0; i < TAGS; i++) {
            transactions[i] = newTransactionLog(i);
        }
    }

    /**
     * Writes the first resting registers, which are left alone from then on. Later writes to a busy key would hide a
     * loss.
     */
    void sow() {
        for (int i = 0; i < sown; i++) {
            plant();
        }
    }

    /** Runs one random operation. */
    void step() {
        int dice = random.nextInt(100);
        if (dice < 24) {
            append();
        } else if (dice < 46) {
            writeRegister(pick(registers), random.nextInt(6) == 0);
        } else if (dice < 54) {
            visitResting();
        } else if (dice < 64) {
            readRegister(pick(registers));
        } else if (dice < 72) {
            readRegisterAtAnyNode(pick(registers));
        } else if (dice < 82) {
            count(pick(counters));
        } else if (dice < 95) {
            transact(random.nextInt(TAGS));
        } else {
            readTransaction(transactions[random.nextInt(TAGS)]);
        }
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }

    private Op begin(KeyLog log, boolean deletes) {
        return log.begin(++sequence * MAX_CLIENTS + client, deletes, history.nowNs());
    }

    private void end(Op op, Answer answer) {
        op.endNs = history.nowNs();
        op.node = answer.node();
        op.status = answer.status();
        op.trouble = answer.trouble();
        if (!answer.isAcknowledged()) {
            history.trouble(answer.trouble());
        }
    }

    private void append() {
        KeyLog log = shared.pick(random);
        Op op = begin(log, false);
        end(op, connection.ask(log.key(), "APPEND", log.key(), op.number + ";"));
    }

    private void transact(int tag) {
        KeyLog log = transactions[tag];
        Op op = begin(log, false);
        List<List<String>> commands = log.keys.stream()
                .map(key -> List.of("APPEND", key, op.number + ";"))
                .toList();
        end(op, connection.transaction(log.key(), commands));
        if (log.size() >= MAX_TOKENS) {
            transactions[tag] = newTransactionLog(tag);
        }
    }

    private KeyLog newTransactionLog(int tag) {
        String hashTag = PAIR_PREFIX + client + ":" + tag + ":" + generation++ + "}";
        return history.newLog(KeyLog.Kind.TRANSACTIONS, hashTag + ":a", hashTag + ":b");
    }

    private void readTransaction(KeyLog log) {
        long fromNs = history.nowNs();
        String[] command = {"MGET", log.keys.get(0), log.keys.get(1)};
        Answer answer = random.nextBoolean() ? connection.ask(log.key(), command) : connection.readAnyCopy(command);
        if (!answer.isAcknowledged()) {
            return;
        }
        history.reads.increment();
        List<Reply> pair = answer.acknowledged().asList();
        if (!Objects.equals(pair.get(0).text(), pair.get(1).text())) {
            suspect(Suspicion.What.TORN, log, List.of(), fromNs, readOf(log, answer, fromNs), "MGET answered " + pair);
        }
    }

    private void count(KeyLog log) {
        Op op = begin(log, false);
        Answer answer = connection.ask(log.key(), "INCR", log.key());
        if (answer.isAcknowledged()) {
            counted(log, op, answer.acknowledged().asLong(), readOf(log, answer, op.startNs));
        } else if (answer.status() == Op.Status.UNKNOWN) {
            log.uncertain++;
        }
        end(op, answer);
    }

    private void counted(KeyLog log, Op op, long value, Request read) {
        long missing = log.counted + 1 - value;
        String words = "INCR answered " + value + " after " + log.counted + " and " + log.uncertain + " uncertain";
        if (missing > 0) {
            suspect(Suspicion.What.LOST, log, log.countedBeyond(value - 1), log.countedNs, read, words);
        } else if (missing < -log.uncertain) {
            suspect(Suspicion.What.DOUBLED, log, List.of(), log.countedNs, read, words);
        }
        log.uncertain += Math.min(0, Math.max(missing, -log.uncertain)); // without those that have happened
        op.count = value;
        log.counted = value;
        log.countedNs = op.startNs;
    }

    /** Sets the register to the operation's number, or deletes it. */
    void writeRegister(KeyLog log, boolean deletes) {
        Op op = begin(log, deletes);
        end(
                op,
                deletes
                        ? connection.ask(log.key(), "DEL", log.key())
                        : connection.ask(log.key(), "SET", log.key(), Long.toString(op.number)));
    }

    private void plant() {
        KeyLog log = history.newLog(KeyLog.Kind.RESTING, "resting:" + client + ":" + (resting.size() + deleted.size()));
        writeRegister(log, false);
        resting.add(log);
    }

    /** Adds a resting register, deletes one for good, or reads one. */
    private void visitResting() {
        int dice = random.nextInt(4);
        if (dice == 0 && resting.size() + deleted.size() < MAX_RESTING_PER_SOWN * sown) {
            plant();
        } else if (dice == 1 && resting.size() > sown / 2) {
            int index = random.nextInt(resting.size());
            KeyLog log = resting.set(index, resting.getLast());
            resting.removeLast();
            deleted.add(log);
            writeRegister(log, true);
        } else {
            KeyLog log = pick(deleted.isEmpty() || random.nextBoolean() ? resting : deleted);
            if (random.nextBoolean()) {
                readRegister(log);
            } else {
                readRegisterAtAnyNode(log);
            }
        }
    }

    private void readRegister(KeyLog log) {
        long fromNs = history.nowNs();
        Answer answer = connection.ask(log.key(), "GET", log.key());
        if (!answer.isAcknowledged()) {
            history.trouble(answer.trouble());
            return;
        }
        history.reads.increment();
        Reply reply = answer.acknowledged();
        Request read = readOf(log, answer, fromNs);
        List<Op> missing = log.overwriting(valueOf(reply));
        if (!missing.isEmpty()) {
            Op last = missing.getLast();
            String words =
                    "GET answered " + reply + outcome(reply.isNil() ? log.lastDeletion() : log.find(reply.asLong()))
                            + " after " + last.number + outcome(last) + " was acknowledged by node " + last.node;
            suspect(Suspicion.What.STALE, log, missing, last.endNs, read, words);
        }
        see(log, read, reply);
    }

    /** With this, a reader of the report can tell a stale read from an unanswered write that came late. */
    private String outcome(@Nullable Op op) {
        return op == null ? "" : " (" + op.status + ", sent " + (history.nowNs() - op.startNs) / 1_000_000 + " ms ago)";
    }

    private static @Nullable Long valueOf(Reply reply) {
        return reply.isNil() ? null : reply.asLong();
    }

    private void readRegisterAtAnyNode(KeyLog log) {
        long fromNs = history.nowNs();
        Answer answer = connection.readAnyCopy("GET", log.key());
        if (answer.isAcknowledged()) {
            history.reads.increment();
            see(log, readOf(log, answer, fromNs), answer.acknowledged());
        }
    }

    /**
     * Checks that the values from one node never get older. A missing value may come from any later deletion. If the
     * node has shown no value yet, it may also lag behind the first write.
     */
    private void see(KeyLog log, Request read, Reply reply) {
        String place = log.key() + "@" + read.node();
        Sight before = sights.get(place);
        long known = before == null ? 0 : before.number;
        Op deletion = reply.isNil() && known > 0 ? log.firstDeletionFrom(known) : null;
        long shown = reply.isNil() ? deletion == null ? 0 : deletion.number : reply.asLong();
        if (shown > sequence * MAX_CLIENTS + client) {
            suspect(Suspicion.What.PHANTOM, log, List.of(), read.fromNs(), read, "GET answered " + reply);
        }
        if (before != null && shown < known && !log.mayComeLate(valueOf(reply), before.atNs)) {
            List<Op> undone = Stream.ofNullable(log.find(known)).toList();
            suspect(
                    Suspicion.What.BACK_IN_TIME,
                    log,
                    undone,
                    before.fromNs,
                    read,
                    "GET answered " + reply + " after " + known);
        }
        sights.put(place, new Sight(shown, read.fromNs(), read.toNs()));
    }

    private Request readOf(KeyLog log, Answer answer, long fromNs) {
        return log.request(answer.node(), fromNs, history.nowNs());
    }

    private void suspect(Suspicion.What what, KeyLog log, List<Op> ops, long knownNs, Request read, String words) {
        history.suspicions.add(new Suspicion(what, log, ops, knownNs, read, words));
    }

    @Override
    public void close() {
        connection.close();
    }
}
