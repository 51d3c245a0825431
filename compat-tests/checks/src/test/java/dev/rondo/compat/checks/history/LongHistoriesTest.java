package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.management.ManagementFactory;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The checkers are fast enough for the history of a long run. */
@Tag("soak")
class LongHistoriesTest {
    private static final long MAX_CPU_MS = 20_000;

    @Test
    void aMillionOperationsAreCheckedInSeconds() {
        List<Operation> history = new SimulatedKeys(1, 12, 4000, 1_000_000, 1000, SimulatedKeys.Fault.NONE).run();
        assertFast(() -> RandomHistoriesTest.assertHolds(history, "a million operations"));
    }

    @Test
    void aMillionTransactionsAreCheckedInSeconds() {
        List<Transaction> history =
                new SimulatedTransactions(1, 12, 4000, 1_000_000, SimulatedTransactions.Fault.NONE).run();
        assertFast(() -> {
            Verdict verdict = StrictSerializability.check(history);
            assertTrue(verdict.holds(), verdict::toString);
        });
    }

    private static void assertFast(Runnable check) {
        long startNs = cpuNs();
        check.run();
        long usedMs = (cpuNs() - startNs) / 1_000_000;
        assertTrue(usedMs < MAX_CPU_MS, usedMs + " ms");
    }

    /** The processor time of this thread. Other load on the machine does not count. */
    private static long cpuNs() {
        return ManagementFactory.getThreadMXBean().getCurrentThreadCpuTime();
    }
}
