package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.node.NodeSimulation.Variant;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class NodeSimulationTest {
    private static final long SCHEDULES = Long.getLong("rondo.schedules", 300);
    /** The first of these schedules. */
    private static final long FIRST = Long.getLong("rondo.first-schedule", 1);
    /** The only schedule to run; 0 = all schedules. */
    private static final long SCHEDULE = Long.getLong("rondo.schedule", 0);

    private static final boolean TRACE = Boolean.getBoolean("rondo.trace");
    /** How many schedules a search for a fault may take. */
    private static final long MAX_SEARCH = 1000;

    private static final Set<NodeInvariant> ALL = EnumSet.allOf(NodeInvariant.class);

    @Test
    void noScheduleBreaksAPromise() {
        LongAdder writes = new LongAdder();
        LongAdder reads = new LongAdder();
        LongAdder restores = new LongAdder();
        LongAdder checkpoints = new LongAdder();
        LongAdder fetches = new LongAdder();
        LongAdder transfers = new LongAdder();
        LongStream seeds = SCHEDULE == 0 ? LongStream.range(FIRST, FIRST + SCHEDULES) : LongStream.of(SCHEDULE);
        seeds.parallel().forEach(seed -> {
            NodeSimulation simulation = run(seed, Variant.FREQUENT_CHECKPOINTS);
            writes.add(simulation.cluster().history.writes());
            reads.add(simulation.cluster().history.reads());
            transfers.add(simulation.transfers());
            restores.add(simulation.cluster().restores);
            checkpoints.add(simulation.cluster().checkpoints);
            fetches.add(simulation.cluster().fetches);
        });
        String stats = writes + " writes, " + reads + " reads, " + restores + " restored states, " + checkpoints
                + " checkpoints, " + fetches + " of them sent, " + transfers + " transfers";
        if (TRACE) {
            System.out.println(stats);
        }
        boolean isBusy = writes.sum() > 50 * SCHEDULES
                && reads.sum() > 30 * SCHEDULES
                && restores.sum() > 5 * SCHEDULES
                && checkpoints.sum() > 5 * SCHEDULES
                && fetches.sum() > SCHEDULES
                && transfers.sum() > SCHEDULES;
        assertTrue(SCHEDULE != 0 || isBusy, () -> "only " + stats);
    }

    @ParameterizedTest
    @EnumSource(names = {"RARE_CHECKPOINTS", "ACKNOWLEDGED_IN_MEMORY"})
    void noScheduleWithALongLogBreaksAPromise(Variant variant) {
        LongStream seeds = SCHEDULE == 0 ? LongStream.range(FIRST, FIRST + SCHEDULES / 3) : LongStream.of(SCHEDULE);
        long reads = seeds.parallel()
                .flatMap(seed -> run(seed, variant).cluster().nodes().stream().mapToLong(node -> node.store.reads))
                .sum();
        assertTrue(SCHEDULE != 0 || reads > SCHEDULES, () -> "only " + reads + " reads from the disk");
    }

    /** An old leader seldom gets reads. They have schedules of their own in {@link RaftNodeTest}. */
    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"CONFIRM_READS", "CONFIRM_EARLIER_READS"})
    @Tag("slow")
    void theAbsenceOfAnInvariantIsNoticed(NodeInvariant invariant) {
        Set<NodeInvariant> others = EnumSet.complementOf(EnumSet.of(invariant));
        assertTrue(isNoticed("without " + invariant, others, Set.of()));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void theMistakeOfAMachineIsNoticed(ListMachine.Mistake mistake) {
        assertTrue(isNoticed("with " + mistake, ALL, Set.of(mistake)));
    }

    private static boolean isNoticed(String fault, Set<NodeInvariant> invariants, Set<ListMachine.Mistake> mistakes) {
        return LongStream.rangeClosed(1, MAX_SEARCH).parallel().anyMatch(seed -> {
            try {
                run(seed, Variant.FREQUENT_CHECKPOINTS, invariants, mistakes, false);
                return false;
            } catch (AssertionError e) {
                if (TRACE) {
                    System.out.println(fault + ", schedule " + seed + ": " + rootOf(e));
                }
                return true;
            }
        });
    }

    private static Throwable rootOf(Throwable failure) {
        Throwable root = failure;
        while (root.getCause() != null) {
            root = root.getCause();
        }
        return root;
    }

    @Test
    void aFailureCountsEvenIfItDoesNotRepeat() {
        AssertionError failure = assertThrows(
                AssertionError.class,
                () -> playAndTrace(isTraced -> {
                    assertTrue(isTraced, "broken");
                    return "passed";
                }));

        assertTrue(failure.getMessage().contains("not deterministic"), failure::getMessage);
    }

    private static NodeSimulation run(long seed, Variant variant) {
        return playAndTrace(isTraced -> run(seed, variant, ALL, Set.of(), isTraced));
    }

    /** Plays a schedule. One that fails is played again to print its events, and must then fail in the same way. */
    private static <T> T playAndTrace(Function<Boolean, T> play) {
        AssertionError first;
        try {
            return play.apply(false);
        } catch (AssertionError e) {
            first = e;
        }
        String second = "passed";
        try {
            var _ = play.apply(true);
        } catch (AssertionError traced) {
            if (rootOf(traced).toString().equals(rootOf(first).toString())) {
                throw traced;
            }
            second = "failed with " + traced.getMessage();
        }
        throw new AssertionError(
                first.getMessage() + "\nThe simulation is not deterministic: a second run " + second, first);
    }

    private static NodeSimulation run(
            long seed,
            Variant variant,
            Set<NodeInvariant> invariants,
            Set<ListMachine.Mistake> mistakes,
            boolean isTraced) {
        NodeSimulation simulation = new NodeSimulation(seed, variant, invariants, mistakes, isTraced);
        try {
            simulation.run();
        } catch (RuntimeException | AssertionError e) {
            String events = simulation.cluster().trace();
            throw new AssertionError("schedule " + seed + ": " + e.getMessage() + "\n" + events, e);
        }
        return simulation;
    }
}
