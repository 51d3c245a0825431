package dev.rondo.raft.wal;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WriteAheadLogSimulationTest {
    private static final long SCHEDULES = Long.getLong("rondo.schedules", 300);
    /** The only schedule to run; 0 = all schedules. */
    private static final long SCHEDULE = Long.getLong("rondo.schedule", 0);

    @Test
    void noCrashLosesWhatWasWritten() {
        LongStream seeds = SCHEDULE == 0 ? LongStream.rangeClosed(1, SCHEDULES) : LongStream.of(SCHEDULE);
        long restarts =
                seeds.parallel().map(WriteAheadLogSimulationTest::restarts).sum();
        assertTrue(SCHEDULE != 0 || restarts > 5 * SCHEDULES, () -> "only " + restarts + " restarts");
    }

    private static long restarts(long seed) {
        try {
            return new WalSimulation(seed).run();
        } catch (IOException | RuntimeException | AssertionError e) {
            throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
        }
    }
}
