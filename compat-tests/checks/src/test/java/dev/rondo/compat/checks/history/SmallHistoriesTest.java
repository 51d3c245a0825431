package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Compares the check with {@link AllOrders} on small random histories. The replies are random, too. */
class SmallHistoriesTest {
    private static final int HISTORIES = Integer.getInteger("rondo.schedules", 5000);
    private static final int MAX_OPERATIONS = 7;
    private static final int VALUES = 3;
    private static final int LAST_NS = 12;

    @Test
    void theCheckOfRegistersAgreesWithAllOrders() {
        compare(false);
    }

    @Test
    void theCheckOfListsAgreesWithAllOrders() {
        compare(true);
    }

    private static void compare(boolean isList) {
        int good = 0;
        for (int seed = 0; seed < HISTORIES; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Operation> history = isList ? lists(random) : registers(random);
            boolean expected = AllOrders.explain(history);
            Verdict verdict = Linearizability.check(history);
            assertEquals(
                    expected ? Verdict.Answer.HOLDS : Verdict.Answer.VIOLATED,
                    verdict.answer(),
                    "history " + seed + ": " + history + " " + verdict);
            good += expected ? 1 : 0;
        }
        int share = 100 * good / HISTORIES;
        assertTrue(share > 10 && share < 90, share + " percent of the histories are linearizable");
    }

    private static List<Operation> registers(SplittableRandom random) {
        int operations = 2 + random.nextInt(MAX_OPERATIONS - 1);
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < operations; i++) {
            Action action = switch (random.nextInt(7)) {
                case 0, 1 -> new Action.Write(1 + random.nextInt(VALUES));
                case 2, 3 -> new Action.Read(value(random));
                case 4 -> new Action.Delete(random.nextBoolean());
                default -> new Action.CompareAndSet(value(random), value(random), random.nextBoolean());
            };
            history.add(operation(i, action, random));
        }
        return history;
    }

    private static long value(SplittableRandom random) {
        int value = random.nextInt(VALUES + 1);
        return value == 0 ? Action.MISSING : value;
    }

    /** Most reads show a beginning of the same list. Otherwise nearly all histories would be bad. */
    private static List<Operation> lists(SplittableRandom random) {
        int appends = 1 + random.nextInt(4);
        List<Long> tokens = new ArrayList<>();
        for (long token = 1; token <= appends; token++) {
            tokens.add(token);
        }
        Collections.shuffle(tokens, new Random(random.nextLong()));
        List<Operation> history = new ArrayList<>();
        for (int i = 0; i < appends; i++) {
            boolean isRight = random.nextInt(8) != 0;
            int length = isRight ? i + 1 : 1 + random.nextInt(appends);
            history.add(operation(i, new Action.Append(tokens.get(i), length), random));
        }
        for (int i = random.nextInt(3); i >= 0; i--) {
            long[] shown = tokens.stream()
                    .mapToLong(Long::longValue)
                    .limit(random.nextInt(appends + 1))
                    .toArray();
            if (shown.length > 0 && random.nextInt(16) == 0) {
                shown[random.nextInt(shown.length)] = 1L + random.nextInt(appends + 1);
            }
            history.add(operation(appends + i, new Action.ReadList(shown), random));
        }
        return history;
    }

    private static Operation operation(int process, Action action, SplittableRandom random) {
        int callNs = random.nextInt(LAST_NS);
        boolean isRead = action instanceof Action.Read || action instanceof Action.ReadList;
        return !isRead && random.nextInt(4) == 0
                ? Operation.unanswered(process, "x", callNs, action)
                : new Operation(process, "x", callNs, callNs + random.nextInt(LAST_NS), action);
    }
}
