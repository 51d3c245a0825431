package dev.rondo.compat.chaos.load;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.compat.chaos.load.SteadyWrites.Outcome;
import org.junit.jupiter.api.Test;

class SteadyWritesTest {
    @Test
    void errorRepliesAndALowRateAreFlaws() {
        assertEquals("", new Outcome(1000, 990, 50, 0, 1).flaw());
        assertEquals("the further load got 2 error replies", new Outcome(1000, 990, 50, 2, 1).flaw());
        assertEquals("the further load did not reach its rate", new Outcome(1000, 900, 50, 0, 1).flaw());
    }
}
