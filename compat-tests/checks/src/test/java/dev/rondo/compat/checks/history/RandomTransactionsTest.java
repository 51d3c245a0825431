package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.history.SimulatedTransactions.Fault;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks histories of simulated transactions. */
class RandomTransactionsTest {
    private static final int SEEDS = Integer.getInteger("rondo.schedules", 20);

    @Test
    void aGoodStoreIsNotBlamed() {
        for (int seed = 0; seed < SEEDS; seed++) {
            Verdict verdict = StrictSerializability.check(
                    new SimulatedTransactions(seed, 12, 1 + seed % 20, 3000, Fault.NONE).run());
            assertTrue(verdict.holds(), "seed " + seed + ": " + verdict);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void everyFaultIsFound(Fault fault) {
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Transaction> history = new SimulatedTransactions(seed, 12, 20, 1000, fault).run();
            Verdict verdict = StrictSerializability.check(history);
            assertEquals(Verdict.Answer.VIOLATED, verdict.answer(), "seed " + seed);
        }
    }
}
