package dev.rondo.raft.core;

import static dev.rondo.raft.core.Acknowledgement.IN_MEMORY;
import static dev.rondo.raft.core.Acknowledgement.SYNCED;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class RaftSimulationTest {
    private static final long SCHEDULES = Long.getLong("rondo.schedules", 1000);
    /** The first of these schedules. */
    private static final long FIRST = Long.getLong("rondo.first-schedule", 1);
    /** The only schedule to run; 0 = all schedules. */
    private static final long SCHEDULE = Long.getLong("rondo.schedule", 0);

    private static final boolean TRACE = Boolean.getBoolean("rondo.trace");
    /** How many schedules a search for a fault may take. */
    private static final long MAX_SEARCH = 1000;

    private static final Set<Rule> ALL = EnumSet.allOf(Rule.class);

    @Test
    void noScheduleBreaksAPromise() {
        LongAdder committed = new LongAdder();
        LongAdder reads = new LongAdder();
        LongAdder leaders = new LongAdder();
        LongAdder changes = new LongAdder();
        LongAdder restores = new LongAdder();
        LongStream seeds = SCHEDULE == 0 ? LongStream.range(FIRST, FIRST + SCHEDULES) : LongStream.of(SCHEDULE);
        seeds.parallel().forEach(seed -> {
            SafetyChecks checks = run(seed, SYNCED);
            committed.add(checks.committed());
            reads.add(checks.reads());
            leaders.add(checks.leaders());
            changes.add(checks.changes());
            restores.add(checks.restores());
        });
        String stats = committed + " entries, " + reads + " reads, " + leaders + " leaders, " + changes + " changes, "
                + restores + " restored members";
        if (TRACE) {
            System.out.println(stats);
        }
        boolean isBusy = committed.sum() > 20 * SCHEDULES
                && reads.sum() > 5 * SCHEDULES
                && leaders.sum() > 3 * SCHEDULES
                && changes.sum() > SCHEDULES
                && restores.sum() > SCHEDULES / 2;
        assertTrue(SCHEDULE != 0 || isBusy, () -> "only " + stats);
    }

    @Test
    void noSingleFailureLosesAnEntryThatAMajorityHasReceived() {
        LongStream seeds = SCHEDULE == 0 ? LongStream.range(FIRST, FIRST + SCHEDULES / 2) : LongStream.of(SCHEDULE);
        seeds.parallel().forEach(seed -> run(seed, IN_MEMORY));
    }

    @Test
    void aLeaderThatLosesItsLargeMessagesIsReplacedAfterAnySchedule() {
        LongStream.range(FIRST, FIRST + SCHEDULES / 10).parallel().forEach(seed -> {
            RaftSimulation simulation = new RaftSimulation(
                    seed, seed % 2 == 0 ? SYNCED : IN_MEMORY, ALL, Set.of(), new SimulationTrace(false));
            simulation.run();
            assertDoesNotThrow(simulation::narrowTheLeadersLinks, "seed " + seed);
        });
    }

    @Test
    @Tag("slow")
    void randomSchedulesNoticeAVoterThatHasLostEntries() {
        Set<Rule> rules = EnumSet.complementOf(EnumSet.of(Rule.DISTRUST_RECOVERING_VOTERS));
        assertTrue(LongStream.range(1, MAX_SEARCH).anyMatch(seed -> fails(seed, IN_MEMORY, rules, Set.of())));
    }

    /** Rare faults need the schedules of {@link RaftRulesTest}. These are frequent enough for a random search. */
    @ParameterizedTest
    @EnumSource(
            names = {
                "VOTE_ONCE",
                "VOTE_FOR_UP_TO_DATE_LOGS",
                "PROMISE_WHEN_STORED",
                "REPLACE_CONFLICTING_ENTRIES",
                "READ_AFTER_FIRST_COMMIT",
                "ROLL_BACK_CHANGES"
            })
    @Tag("slow")
    void randomSchedulesNoticeTheAbsenceOfARule(Rule rule) {
        Set<Rule> rules = EnumSet.complementOf(EnumSet.of(rule));
        assertTrue(LongStream.range(1, MAX_SEARCH).anyMatch(seed -> fails(seed, SYNCED, rules, Set.of())));
    }

    @ParameterizedTest
    @EnumSource(names = {"NO_FSYNC", "SAME_IDENTITY_WITHOUT_DISK", "SAME_IDENTITY_AFTER_LEAVING"})
    @Tag("slow")
    void randomSchedulesNoticeAMistakeOfTheCaller(Mistake mistake) {
        assertTrue(LongStream.range(1, MAX_SEARCH).anyMatch(seed -> fails(seed, SYNCED, ALL, Set.of(mistake))));
    }

    private static boolean fails(long seed, Acknowledgement level, Set<Rule> rules, Set<Mistake> mistakes) {
        try {
            run(seed, level, rules, mistakes, new SimulationTrace(false));
            return false;
        } catch (IllegalStateException | AssertionError e) {
            return true;
        }
    }

    /** Plays a schedule. One that fails is played again, to print its events. */
    private static SafetyChecks run(long seed, Acknowledgement level) {
        try {
            return run(seed, level, ALL, Set.of(), new SimulationTrace(false));
        } catch (RuntimeException | AssertionError e) {
            SimulationTrace trace = new SimulationTrace(true);
            try {
                run(seed, level, ALL, Set.of(), trace);
            } catch (RuntimeException | AssertionError again) {
                throw new AssertionError("seed " + seed + ": " + again.getMessage() + "\n" + trace, again);
            }
            throw new AssertionError("seed " + seed + " does not fail again", e);
        }
    }

    private static SafetyChecks run(
            long seed, Acknowledgement level, Set<Rule> rules, Set<Mistake> mistakes, SimulationTrace trace) {
        RaftSimulation simulation = new RaftSimulation(seed, level, rules, mistakes, trace);
        simulation.run();
        return simulation.checks();
    }
}
