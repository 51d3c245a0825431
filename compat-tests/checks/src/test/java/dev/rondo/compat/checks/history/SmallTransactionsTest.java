package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.history.Transaction.Outcome;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/**
 * Compares the check with {@link SerialOrders} on small histories. They come from a store without any isolation: the
 * accesses of all transactions are mixed at random, and some get lost.
 */
class SmallTransactionsTest {
    private static final int HISTORIES = Integer.getInteger("rondo.schedules", 10_000);
    private static final int MAX_TRANSACTIONS = 5;
    private static final int MAX_ACCESSES = 3;
    private static final int STEP_NS = 10;

    @Test
    void theCheckAgreesWithAllSerialOrders() {
        int good = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<Transaction> history = history(new SplittableRandom(seed));
            boolean expected = SerialOrders.explain(history);
            Verdict verdict = StrictSerializability.check(history);
            assertEquals(expected, verdict.holds(), "history " + seed + ": " + verdict);
            good += expected ? 1 : 0;
        }
        int share = 100 * good / HISTORIES;
        assertTrue(share > 10 && share < 90, share + " percent of the histories are strictly serializable");
    }

    @Test
    void nothingIsBlamedWithoutReason() {
        for (int seed = 0; seed < HISTORIES; seed++) {
            List<Transaction> history = history(new SplittableRandom(seed));
            history.removeLast(); // now the order of some appends is unknown
            Verdict verdict = StrictSerializability.check(history);
            assertTrue(verdict.holds() || !SerialOrders.explain(history), "history " + seed + ": " + verdict);
        }
    }

    /** The last transaction reads all lists. */
    private static List<Transaction> history(SplittableRandom random) {
        int transactions = 1 + random.nextInt(MAX_TRANSACTIONS);
        boolean isMixed = random.nextBoolean();
        Map<String, List<Long>> lists = new HashMap<>(Map.of("x", new ArrayList<>(), "y", new ArrayList<>()));
        List<Running> running = new ArrayList<>();
        for (int i = 0; i < transactions; i++) {
            running.add(new Running(i, random));
        }
        List<Running> left = new ArrayList<>(running);
        int nowNs = 0;
        while (!left.isEmpty()) {
            nowNs += STEP_NS;
            Running next = left.get(isMixed ? random.nextInt(left.size()) : 0);
            if (!next.step(nowNs, lists, random)) {
                left.remove(next);
            }
        }
        List<Transaction> history = new ArrayList<>();
        running.forEach(each -> history.add(each.ended(random)));
        int endNs = nowNs + 10 * STEP_NS;
        List<Access> reads = List.of(read("x", lists), read("y", lists));
        history.add(new Transaction(transactions, endNs, endNs + 1, Outcome.COMMITTED, reads));
        return history;
    }

    private static Access read(String key, Map<String, List<Long>> lists) {
        return new Access.Read(
                key, lists.get(key).stream().mapToLong(Long::longValue).toArray());
    }

    private static final class Running {
        final int number;
        final Outcome outcome;
        final int maxAccesses;
        /** Whether the store carries out the transaction at all. */
        final boolean isDone;

        final List<Access> accesses = new ArrayList<>();
        int beganNs;
        int endedNs;

        Running(int number, SplittableRandom random) {
            this.number = number;
            int dice = random.nextInt(10);
            outcome = dice == 0 ? Outcome.ABORTED : dice < 3 ? Outcome.UNKNOWN : Outcome.COMMITTED;
            isDone = outcome == Outcome.COMMITTED || random.nextInt(outcome == Outcome.ABORTED ? 8 : 2) == 0;
            maxAccesses = 1 + random.nextInt(MAX_ACCESSES);
        }

        /** Does the next access. Returns whether there are more. */
        boolean step(int nowNs, Map<String, List<Long>> lists, SplittableRandom random) {
            beganNs = accesses.isEmpty() ? nowNs : beganNs;
            endedNs = nowNs;
            String key = random.nextBoolean() ? "x" : "y";
            if (random.nextBoolean()) {
                accesses.add(read(key, lists));
            } else {
                long token = number * 10L + accesses.size();
                accesses.add(new Access.Append(key, token));
                if (isDone && random.nextInt(30) != 0) {
                    lists.get(key).add(token);
                }
            }
            return accesses.size() < maxAccesses;
        }

        Transaction ended(SplittableRandom random) {
            int callNs = beganNs - random.nextInt(2 * STEP_NS);
            long returnNs = outcome == Outcome.UNKNOWN ? Operation.NO_REPLY : endedNs + random.nextInt(2 * STEP_NS);
            return new Transaction(number, callNs, returnNs, outcome, accesses);
        }
    }
}
