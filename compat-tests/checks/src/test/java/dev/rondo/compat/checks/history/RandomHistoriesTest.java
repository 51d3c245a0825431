package dev.rondo.compat.checks.history;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.history.SimulatedKeys.Fault;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks histories of simulated clients. */
@Tag("slow")
class RandomHistoriesTest {
    private static final int SEEDS = Integer.getInteger("rondo.schedules", 10);

    static void assertHolds(List<Operation> history, String name) {
        Verdict verdict = Linearizability.check(history);
        assertTrue(verdict.holds(), () -> name + ": " + verdict);
    }

    @Test
    void aGoodStoreIsNotBlamed() {
        for (int seed = 0; seed < SEEDS; seed++) {
            assertHolds(new SimulatedKeys(seed, 12, 1 + seed % 20, 3000, 50, Fault.NONE).run(), "seed " + seed);
        }
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
    void everyFaultIsFound(Fault fault) {
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Operation> history = new SimulatedKeys(seed, 12, 20, 2000, 50, fault).run();
            assertEquals(Verdict.Answer.VIOLATED, Linearizability.check(history).answer(), "seed " + seed);
        }
    }

    @Test
    void thousandsOfLostRepliesDoNotMatter() {
        assertHolds(new SimulatedKeys(0, 12, 2, 10_000, 3, Fault.NONE).run(), "every third reply lost");
    }

    @Test
    void valuesNeedNotBeUnique() {
        for (int seed = 0; seed < SEEDS; seed++) {
            SimulatedKeys keys = new SimulatedKeys(seed, 12, 4, 2000, 50, Fault.NONE).withFewValues(5);
            assertHolds(keys.run(), "seed " + seed);
        }
    }

    @Test
    void oneStaleReadAmongManyClientsIsFound() {
        for (int seed = 0; seed < SEEDS; seed++) {
            List<Operation> history = new SimulatedKeys(seed, 50, 2, 1500, 100, Fault.NONE).run();
            assertHolds(history, "seed " + seed);

            history = withStaleRead(history, new SplittableRandom(seed));
            assertEquals(Verdict.Answer.VIOLATED, Linearizability.check(history).answer(), "seed " + seed);
        }
    }

    /**
     * Replaces the reply of a read by a value that is certainly too old: another write began after the write of this
     * value had ended, and ended before the read began.
     */
    private static List<Operation> withStaleRead(List<Operation> history, SplittableRandom random) {
        List<Operation> writes = history.stream()
                .filter(each -> each.isAnswered() && each.action() instanceof Action.Write)
                .toList();
        List<Operation> reads = history.stream()
                .filter(each -> each.action() instanceof Action.Read)
                .skip(100 + random.nextInt(100))
                .toList();
        Operation read = reads.get(0);
        Operation newer = last(writes, read.callNs());
        Action.Write older = (Action.Write) last(writes, newer.callNs()).action();
        List<Operation> changed = new ArrayList<>(history);
        changed.set(
                history.indexOf(read),
                new Operation(
                        read.process(), read.key(), read.callNs(), read.returnNs(), new Action.Read(older.value())));
        return changed;
    }

    private static Operation last(List<Operation> operations, long beforeNs) {
        return operations.stream()
                .filter(each -> each.returnNs() < beforeNs)
                .reduce((first, second) -> second)
                .orElseThrow();
    }
}
