package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class CommitSimulationTest {
    private static final int SCHEDULES = Integer.getInteger("rondo.schedules", 100);
    private static final int ONLY = Integer.getInteger("rondo.schedule", 0);
    /** Lets a long search go on where an earlier one has ended. */
    private static final int FIRST = Integer.getInteger("rondo.first-schedule", 1);

    @Test
    void noConfirmedWriteIsLostWithAnyOneNode() {
        int faults = 0;
        int overlaps = 0;
        int confirmations = 0;
        int deletions = 0;
        int lost = 0;
        long partialCopies = 0;
        long outdated = 0;
        for (long seed = ONLY == 0 ? FIRST : ONLY; seed <= (ONLY == 0 ? FIRST + SCHEDULES - 1 : ONLY); seed++) {
            try {
                CommitSimulation simulation =
                        new CommitSimulation(seed, new SimulationTrace(Boolean.getBoolean("rondo.trace")));
                simulation.run(4000);
                faults += simulation.faults;
                overlaps += simulation.overlaps;
                confirmations += simulation.confirmations;
                deletions += simulation.deletions;
                lost += simulation.lost;
                partialCopies += simulation.partialCopies();
                outdated += simulation.takenOutdated();
            } catch (RuntimeException | AssertionError e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
            }
        }
        assertTrue(faults > SCHEDULES / 2, "only " + faults + " faults");
        assertTrue(overlaps > SCHEDULES / 20, "only " + overlaps + " crashes while a node was taken back");
        assertTrue(confirmations > 10 * SCHEDULES, "only " + confirmations + " writes were confirmed");
        assertTrue(deletions > SCHEDULES, "only " + deletions + " deletions were confirmed");
        assertTrue(partialCopies > SCHEDULES, "only " + partialCopies + " copies of differences");
        assertTrue(outdated > SCHEDULES / 10, "only " + outdated + " outdated copies were the last resort");
        assertTrue(lost > SCHEDULES / 10, "only " + lost + " writes were told to be lost to another primary");
    }
}
