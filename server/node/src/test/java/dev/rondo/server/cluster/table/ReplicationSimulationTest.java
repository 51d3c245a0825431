package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.cluster.SimulationTrace;
import dev.rondo.server.cluster.table.ReplicationSimulation.Faults;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
class ReplicationSimulationTest {
    private static final int SCHEDULES = Integer.getInteger("rondo.schedules", 50);
    /** The only schedule to run; 0 = all schedules. */
    private static final long SCHEDULE = Long.getLong("rondo.schedule", 0);

    private static void run(Faults faults) {
        long partial = 0;
        long equalBytes = 0;
        long continued = 0;
        long large = 0;
        long first = SCHEDULE == 0 ? 1 : SCHEDULE;
        int schedules = faults == Faults.OUTAGES ? SCHEDULES / 3 : SCHEDULES; // they take longer
        long last = SCHEDULE == 0 ? schedules : SCHEDULE;
        for (long seed = first; seed <= last; seed++) {
            try {
                SimulationTrace trace = new SimulationTrace(Boolean.getBoolean("rondo.trace"));
                ReplicationSimulation simulation = new ReplicationSimulation(seed, faults, trace);
                simulation.run(4000);
                partial += simulation.sum(stats -> stats.partialSlots);
                equalBytes += simulation.sum(stats -> stats.equalBytes);
                continued += simulation.sum(stats -> stats.continuedSlots);
                large += simulation.sum(stats -> stats.largeValues);
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        if (SCHEDULE == 0) {
            assertTrue(continued > schedules / 4, "only " + continued + " copies were continued where they ended");
            assertTrue(large > schedules / 4, "only " + large + " values were copied in pieces");
        }
        if (SCHEDULE == 0
                && faults != Faults.CRASHES
                && faults != Faults.OUTAGES) { // nodes return without data, or with all
            assertTrue(partial > SCHEDULES, "only " + partial + " copies of differences");
            assertTrue(equalBytes > 20L * SCHEDULES, "only " + equalBytes + " bytes were found equal");
        }
    }

    @Test
    void movesAndOverflowsLoseAndDoubleNothing() {
        run(Faults.NONE);
    }

    @Test
    void nodesThatHangAndReturnGetCompleteCopies() {
        run(Faults.HANGS);
    }

    @Test
    void ofWhatBothSidesOfASplitWroteAndDeletedTheLastCounts() {
        run(Faults.SPLITS);
    }

    @Test
    void afterAnOutageEverythingIsThere() {
        run(Faults.OUTAGES);
    }

    @Test
    void nodesThatDieLeaveStatesThatWere() {
        run(Faults.CRASHES);
    }
}
