package dev.rondo.compat.chaos.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.chaos.history.SimulatedTransactions.Fault;
import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks histories of simulated transactions. */
class RandomTransactionsTest {
    private static final int SEEDS = Integer.getInteger("rondo.schedules", 20);
    private static final long MAX_CPU_MS = 20_000;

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

    @Test
    void aMillionTransactionsAreCheckedInSeconds() {
        List<Transaction> history = new SimulatedTransactions(1, 12, 4000, 1_000_000, Fault.NONE).run();
        long startNs = cpuNs();
        Verdict verdict = StrictSerializability.check(history);
        long usedMs = (cpuNs() - startNs) / 1_000_000;
        assertTrue(verdict.holds(), verdict::toString);
        assertTrue(usedMs < MAX_CPU_MS, usedMs + " ms");
    }

    /** The processor time of this thread. Other load on the machine does not count. */
    private static long cpuNs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
