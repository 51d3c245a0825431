package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** A small run of {@code ./rondo fuzz --replay}. */
class ReplayTesterIT {
    private static final int COMMANDS = 20_000;

    @Test
    void randomWritesOfAllTypesReplay() throws Exception {
        try (ReplayTester tester = new ReplayTester(ReplayTester.allFamilies())) {
            assertEquals(
                    List.of(),
                    tester.run(Long.getLong("rondo.seed", 1), COMMANDS, 1).differences());
        }
    }
}
