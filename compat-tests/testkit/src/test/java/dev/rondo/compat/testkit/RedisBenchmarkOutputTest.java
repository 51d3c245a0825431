package dev.rondo.compat.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class RedisBenchmarkOutputTest {
    private static String output(boolean hasThreads, String inSummary, String... inProgress) {
        StringBuilder progress = new StringBuilder();
        for (String overall : inProgress) {
            progress.append(" \rSET: rps=7.0 (overall: " + overall + ") avg_msec=2.870 (overall: 3.080)\r");
        }
        return progress + """
                ====== SET ======
                  multi-thread: %s

                Summary:
                  throughput summary: %s requests per second
                  latency summary (msec):
                          avg       min       p50       p95       p99       max
                        2.271     0.160     1.479     6.671     9.911    19.119
                """.formatted(hasThreads ? "yes" : "no", inSummary);
    }

    private static double rate(String output) {
        return RedisBenchmarkOutput.parse(output, "set").requestsPerSecond();
    }

    @Test
    void theSummaryOfOneThreadIsExact() {
        assertEquals(
                new Measurement(100.5, 1.479, 9.911, 19.119),
                RedisBenchmarkOutput.parse(output(false, "100.50", "0.0", "120.0"), "SET"));
    }

    @Test
    void withThreadsTheLastProgressLineCounts() {
        assertEquals(110, rate(output(true, "100.00", "-nan", "130.0", "110.0")));
    }

    @Test
    void theThroughputIsNeverBelowThatOfTheSummary() {
        assertEquals(100, rate(output(true, "100.00", "0.0", "90.0")));
    }

    @Test
    void neitherTheStartNorAnEarlierTestCounts() {
        assertEquals(
                100,
                rate(output(true, "500.00", "0.0", "600.0").replace("SET", "SETEX") + output(true, "100.00", "900.0")));
    }

    @Test
    void outputWithoutAResultIsAnError() {
        assertThrows(IllegalStateException.class, () -> rate("Error from server: NOAUTH"));
    }
}
