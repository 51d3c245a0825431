package dev.rondo.compat.chaos.load;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LatenciesTest {
    @Test
    void aStallCountsForAllRequestsThatWereDueMeanwhile() {
        long intervalNs = TimeUnit.MILLISECONDS.toNanos(4);
        Latencies latencies = new Latencies();
        for (int i = 0; i < 950; i++) {
            latencies.recordWithMissed(TimeUnit.MICROSECONDS.toNanos(100), intervalNs);
        }
        latencies.recordWithMissed(TimeUnit.MILLISECONDS.toNanos(200), intervalNs);

        assertEquals(1000, latencies.count());
        assertEquals(160, latencies.percentileMs(99), 10);
    }

    @Test
    void percentilesAreNeverTooLowAndAtMostAHundredthTooHigh() {
        Latencies latencies = new Latencies();
        for (int us = 1; us <= 1_000_000; us++) {
            latencies.record(TimeUnit.MICROSECONDS.toNanos(us));
        }

        assertEquals(1_000_000, latencies.count());
        for (double percent : new double[] {0.001, 1, 50, 99, 99.9, 100}) {
            double exactMs = percent * 10;
            double toldMs = latencies.percentileMs(percent);
            assertTrue(toldMs >= exactMs && toldMs <= exactMs * 1.01 + 0.002, percent + ": " + toldMs);
        }
    }

    @Test
    void oneSlowRequestIsTheMaximum() {
        Latencies latencies = new Latencies();
        for (int i = 0; i < 999; i++) {
            latencies.record(TimeUnit.MICROSECONDS.toNanos(100));
        }
        latencies.record(TimeUnit.SECONDS.toNanos(30));

        assertTrue(latencies.percentileMs(99) < 0.11);
        assertTrue(latencies.percentileMs(100) >= 30_000);
    }

    @Test
    void withoutRequestsEveryPercentileIsZero() {
        assertEquals(0, new Latencies().percentileMs(99));
    }
}
