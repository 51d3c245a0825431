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

    /** @param usual a path that the seeds must reach, so that they are not idle */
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
        Setup.Choices choices = new Setup.Choices(form, mode, 3);
        Set<RarePath> reached = EnumSet.noneOf(RarePath.class);
        for (long seed = first; seed < first + count; seed++) {
            SeedRun.Result result = SeedRun.of(Setup.draw(seed, choices), TestHooks.NONE, line -> {});
            assertEquals(List.of(), result.failures(), "./rondo simulate --seed " + seed + choices.asOptions());
            reached.addAll(result.reached());
        }
        assertTrue(reached.contains(usual), reached::toString);
    }
}
