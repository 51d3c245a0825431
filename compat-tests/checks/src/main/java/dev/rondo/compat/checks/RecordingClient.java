package dev.rondo.compat.checks;

import dev.rondo.compat.checks.history.Access;
import dev.rondo.compat.checks.history.Action;
import dev.rondo.compat.checks.history.Operation;
import dev.rondo.compat.checks.history.Transaction;
import dev.rondo.compat.testkit.resp.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A client that runs random operations and transactions on the keys of a {@link Recording}, and adds all of them to it.
 * It never writes the same value twice. For one thread.
 */
final class RecordingClient implements AutoCloseable {
    private static final int MAX_ACCESSES = 4;

    private final int number;
    private final Recording recording;
    private final History history;
    private final SplittableRandom random;
    private final CheckedClient connection;
    private final List<TransactionForm> forms;
    private long sequence;

    RecordingClient(
            int number,
            Recording recording,
            History history,
            SplittableRandom random,
            CheckedClient connection,
            List<TransactionForm> forms) {
        this.number = number;
        this.recording = recording;
        this.history = history;
        this.random = random;
        this.connection = connection;
        this.forms = forms;
    }

    /** Runs one random operation or transaction. */
    void step() {
        int dice = random.nextInt(100);
        if (dice < 40) {
            useRegister(recording.registers.pick(random), dice);
        } else if (dice < 52) {
            append(recording.lists.pick(random));
        } else if (dice < 65) {
            readList(recording.lists.pick(random));
        } else {
            transact(recording.pairs.pick(random));
        }
    }

    // ---- registers ----

    private void useRegister(String key, int dice) {
        if (dice < 12) {
            readRegister(key);
        } else if (dice < 24) {
            long value = newValue();
            Action write = new Action.Write(value);
            ask(key, write, reply -> write, "SET", key, Long.toString(value));
        } else if (dice < 28) {
            ask(key, new Action.Delete(), reply -> new Action.Delete(reply.asLong() == 1), "DEL", key);
        } else {
            replace(key);
        }
    }

    /** Returns null if there was no reply. */
    @Nullable Reply readRegister(String key) {
        return ask(key, null, reply -> new Action.Read(value(reply)), "GET", key);
    }

    /** Reads a register, and writes it if it still has the same value. */
    private void replace(String key) {
        Reply old = readRegister(key);
        if (old == null) {
            return;
        }
        long expected = value(old);
        long value = newValue();
        String text = Long.toString(value);
        String[] command = old.isNil()
                ? new String[] {"SET", key, text, "NX"}
                : new String[] {"SET", key, text, "IFEQ", old.asText()};
        ask(
                key,
                new Action.CompareAndSet(expected, value),
                reply -> new Action.CompareAndSet(expected, value, !reply.isNil()),
                command);
    }

    private static long value(Reply reply) {
        return reply.isNil() ? Action.MISSING : reply.asLong();
    }

    // ---- lists ----

    private void append(String key) {
        long token = newValue();
        ask(
                key,
                new Action.Append(token),
                reply -> new Action.Append(token, Math.toIntExact(reply.asLong())),
                "RPUSH",
                key,
                Long.toString(token));
    }

    /** Returns null if there was no reply. */
    @Nullable Reply readList(String key) {
        return ask(key, null, reply -> new Action.ReadList(tokens(reply)), "LRANGE", key, "0", "-1");
    }

    private static long[] tokens(Reply reply) {
        return reply.asTexts().stream().mapToLong(Long::parseLong).toArray();
    }

    // ---- transactions ----

    private void transact(String pair) {
        TransactionForm form = forms.get(random.nextInt(forms.size()));
        List<Access> accesses = new ArrayList<>();
        for (int left = 1 + random.nextInt(MAX_ACCESSES); left > 0; left--) {
            List<String> lists = form.lists(form == TransactionForm.ONE_SLOT ? pair : recording.pairs.pick(random));
            String key = lists.get(random.nextInt(lists.size()));
            accesses.add(random.nextBoolean() ? new Access.Append(key, newValue()) : new Access.Read(key));
        }
        transact(form, accesses);
    }

    /** Reads both lists of a pair in a transaction. Returns whether there was a reply. */
    boolean readPair(String pair) {
        TransactionForm form = forms.get(0);
        return transact(
                form, form.lists(pair).stream().<Access>map(Access.Read::new).toList());
    }

    private boolean transact(TransactionForm form, List<Access> accesses) {
        long callNs = history.nowNs();
        Answer answer = form.send(connection, accesses);
        long returnNs = history.nowNs();
        if (answer.isAcknowledged()) {
            List<Access> seen = seen(accesses, form.replies(answer));
            recording.transactions.add(new Transaction(number, callNs, returnNs, Transaction.Outcome.COMMITTED, seen));
            return true;
        }
        history.trouble(answer.trouble());
        recording.transactions.add(
                answer.status() == Op.Status.UNKNOWN
                        ? new Transaction(number, callNs, Operation.NO_REPLY, Transaction.Outcome.UNKNOWN, accesses)
                        : new Transaction(number, callNs, returnNs, Transaction.Outcome.ABORTED, accesses));
        return false;
    }

    /** Adds what the reads have found. */
    private static List<Access> seen(List<Access> accesses, List<Reply> replies) {
        List<Access> seen = new ArrayList<>();
        for (int i = 0; i < accesses.size(); i++) {
            Access access = accesses.get(i);
            Reply reply = replies.get(i);
            if (reply.isError()) {
                throw new IllegalStateException("a transaction ran, but could not " + access.words() + ": " + reply);
            }
            seen.add(access instanceof Access.Read ? new Access.Read(access.key(), tokens(reply)) : access);
        }
        return seen;
    }

    // ---- requests ----

    private long newValue() {
        return ++sequence * PlainClient.MAX_CLIENTS + number;
    }

    /**
     * Sends a command about one key, and records it if it may have had an effect.
     *
     * @param unanswered the action if no reply comes; null for a read, which does not count then
     * @param answered finds the action with its result in the reply
     * @return the reply; null if there was none, or if the command was refused
     */
    private @Nullable Reply ask(
            String key, @Nullable Action unanswered, Function<Reply, Action> answered, String... command) {
        long callNs = history.nowNs();
        Answer answer = connection.ask(key, command);
        long returnNs = history.nowNs();
        if (answer.isAcknowledged()) {
            Reply reply = answer.acknowledged();
            recording.operations.add(new Operation(number, key, callNs, returnNs, answered.apply(reply)));
            return reply;
        }
        history.trouble(answer.trouble());
        if (answer.status() == Op.Status.UNKNOWN && unanswered != null) {
            recording.operations.add(Operation.unanswered(number, key, callNs, unanswered));
        }
        return null;
    }

    @Override
    public void close() {
        connection.close();
    }
}
