package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class GcPacingTest {
    private static long triggerMb(long maxMb, long countedMb, long leftMb) {
        return GcPacing.triggerBytes(maxMb << 20, countedMb << 20, leftMb << 20) >> 20;
    }

    @Test
    void theRoomForGarbageFollowsMaxmemory() {
        assertEquals(848, triggerMb(700, 700, 750));
        assertEquals(8048, triggerMb(7000, 7000, 7300));
        assertEquals(78, triggerMb(1, 1, 30));
    }

    @Test
    void aNodeWithLittleDataStaysSmall() {
        assertEquals(552, triggerMb(0, 10, 40));
        assertEquals(552, triggerMb(100_000, 10, 40));
    }

    @Test
    void objectsThatNobodyCountsCauseNoEndlessCollections() {
        assertEquals(2050, triggerMb(700, 700, 2000));
    }
}
