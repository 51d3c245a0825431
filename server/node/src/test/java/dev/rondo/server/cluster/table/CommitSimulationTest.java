package dev.rondo.server.cluster.table;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.bootstrap.process.SeparateJvm;
import dev.rondo.server.cluster.SimulationTrace;
import dev.rondo.server.cluster.table.ReplicationSimulation.Faults;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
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

    /** Otherwise nobody could examine a schedule that has failed. */
    @Test
    void aScheduleReplaysInAnotherJvm(@TempDir Path folder) throws IOException, InterruptedException {
        SeparateJvm.assertSucceeds(Replay.class, System.getProperty("java.class.path"), folder);
        assertTrue(
                Files.readAllLines(folder.resolve("output")).contains(Replay.digest()),
                "the events differ: does this JVM lack -Drondo.hash-seed=1, or does a node depend on the real clock, on"
                        + " identity hashes or on the order of Set.of?");
    }

    /** Plays a schedule of both simulations of this package, and prints a digest of the events. */
    public static final class Replay {
        private Replay() {}

        public static void main(String[] arguments) {
            System.out.println(digest());
        }

        static String digest() {
            List<String> events = new ArrayList<>();
            new CommitSimulation(1, new SimulationTrace(events::add)).run(4000);
            new ReplicationSimulation(1, Faults.SPLITS, new SimulationTrace(events::add)).run(4000);
            return events.size() + " events with the digest " + events.hashCode();
        }
    }
}
