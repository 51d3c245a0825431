package dev.rondo.compat.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.junit.jupiter.api.Test;

/** redis-server and Rondo load the files of each other after random commands; {@code ./rondo fuzz --disk}. */
class DiskTesterIT {
    private static final int COMMANDS = 3000;

    @Test
    void bothServersLoadTheFilesOfEachOther() {
        DifferentialTester.Result result =
                new DiskTester(Differences.ofRondo(), Families.all()).run(System.nanoTime(), COMMANDS, 1);
        assertEquals(List.of(), result.differences());
    }
}
