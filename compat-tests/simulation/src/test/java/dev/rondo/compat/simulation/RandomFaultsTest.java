package dev.rondo.compat.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.checks.cluster.Form;
import dev.rondo.compat.checks.cluster.Mode;
import dev.rondo.server.bootstrap.TestHooks;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A fixed set of seeds for each form and mode. */
class RandomFaultsTest {

    /** Set by {@code ./rondo test}. A run of this class alone has all seeds, and so does {@code ./rondo test all}. */
    private static final boolean ONLY_FIRST_SEEDS = Boolean.getBoolean("rondo.only-first-seeds");

    /** @param usual a path that the seeds together must reach, so that they are not idle */
    @ParameterizedTest
    @CsvSource({
        "SINGLE,     ASYNC,   1,  4, AOF_REWRITE",
        "SHARDED,    ASYNC,   11, 2, HANDOVER",
        "SHARDED,    REPLICA, 21, 2, FULL_SYNC",
        "SHARDED,    RAFT,    31, 2, GATEWAY_REPEAT",
        "REPLICATED, ASYNC,   41, 2, CHECKPOINT_LOADED",
        "REPLICATED, REPLICA, 51, 2, CHECKPOINT_LOADED",
        "REPLICATED, RAFT,    61, 2, CHECKPOINT_LOADED"
    })
    void allPromisesHoldUnderRandomFaults(Form form, Mode mode, long first, int count, RarePath usual) {
        Setup.Choices choices = new Setup.Choices(form, mode, 3, false);
        Set<RarePath> reached = EnumSet.noneOf(RarePath.class);
        long end = first + (ONLY_FIRST_SEEDS ? 1 : count);
        for (long seed = first; seed < end; seed++) {
            SeedRun.Result result = SeedRun.of(Setup.draw(seed, choices), TestHooks.NONE, line -> {});
            assertEquals(List.of(), result.failures(), "./rondo simulate --seed " + seed + choices.asOptions());
            assertTrue(result.faults() > 0, "seed " + seed + " has no faults");
            reached.addAll(result.reached());
        }
        assertTrue(ONLY_FIRST_SEEDS || reached.contains(usual), reached::toString);
    }
}
