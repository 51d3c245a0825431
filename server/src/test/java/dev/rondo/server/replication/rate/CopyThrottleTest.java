package dev.rondo.server.replication.rate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.replication.rate.CopyThrottle.Pace;
import org.junit.jupiter.api.Test;

/** How often the sync thread wakes up to copy small slots at a given rate. */
final class CopyThrottleTest {
    private static final long MS = 1_000_000;
    private static final int SLOT_BYTES = 1000;

    private final CopyThrottle throttle = new CopyThrottle(0);

    /** Copies for a second as the sync thread does, checks that the rate is kept, and returns the number of sleeps. */
    private int sleepsAt(long bytesPerSecond) {
        throttle.limit(() -> bytesPerSecond);
        long bytes = 0;
        int sleeps = 0;
        for (long nowNs = 0; nowNs < 1000 * MS; ) {
            if (throttle.nextPace(nowNs) == Pace.WAIT) {
                nowNs += Math.max(MS, throttle.restNs());
                sleeps++;
            } else {
                throttle.sent(SLOT_BYTES, 0);
                bytes += SLOT_BYTES;
            }
        }
        assertEquals(1, bytes / (double) bytesPerSecond, 0.01);
        return sleeps;
    }

    @Test
    void slowCopiesWakeTheThreadEveryFiveMilliseconds() {
        assertEquals(200, sleepsAt(2_000_000));
    }

    @Test
    void fasterCopiesWakeItMoreOftenSoThatBurstsStayShort() {
        assertEquals(500, sleepsAt(16_384_000), 1);
    }

    @Test
    void veryFastCopiesWakeItEveryMillisecond() {
        assertEquals(1000, sleepsAt(100_000_000));
    }

    @Test
    void aLongPauseAllowsNoLongBurst() {
        throttle.limit(() -> 2_000_000);
        throttle.nextPace(1000 * MS);
        assertTrue(throttle.allowedBytes() <= 12_000, throttle.allowedBytes() + " bytes");
    }

    @Test
    void theThreadDoesNotRestWhileOnlyAPeerHoldsItUp() {
        throttle.limit(() -> 2_000_000);
        throttle.nextPace(MS);
        assertEquals(0, throttle.restNs());
    }
}
