package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.compat.testkit.Measurement;
import java.util.List;
import org.junit.jupiter.api.Test;

class ComparisonTest {
    private final Contender peer = new Contender("peer", List.of());
    private final Contender rondo = new Contender("Rondo", List.of());

    private static Contender.Result result(double requestsPerSecond, double serverUs) {
        return new Contender.Result(new Measurement(requestsPerSecond, 1, 2, 9), serverUs, 0.5);
    }

    /** The speed of a machine drifts, so only results of the same round are compared. */
    @Test
    void aRatioIsTheMedianOfTheRatiosOfTheRounds() {
        Comparison row = new Comparison("SET", Workload.ofSeconds("SET", 16, 50, 100, 1000));
        row.add(peer, result(1000, 4));
        row.add(rondo, result(2000, 2));
        row.add(peer, result(2000, 2));
        row.add(rondo, result(1000, 3));
        row.add(peer, result(4000, 5));
        row.add(rondo, result(6000, 4));
        assertEquals(
                "| SET | 16 | 2,000 | 2,000 | **1.50** | 1.00 / 1.00 | 2.00 / 2.00 | 4.00 / 3.00 | **0.80** | 0.50 / 0.50 |",
                row.line(peer, rondo));
    }

    @Test
    void largeValuesNeitherFillTheMemoryNorTakeMinutes() {
        Workload load = Workload.ofSeconds("SET", 16, 50, 100_000, 100_000);
        assertTrue(load.keys() < 3000 && load.requests() < 25_000, load::toString);
    }

    @Test
    void theThroughputOfARoundIsAllRequestsDividedByAllTime() {
        Measurement round =
                Measurement.combined(List.of(new Measurement(1000, 3, 6, 9), new Measurement(3000, 1, 2, 9)));

        assertEquals(1500, round.requestsPerSecond(), 1e-9);
        assertEquals(6, round.p99Ms());
    }

    @Test
    void onlyLongRunsAreDividedIntoTurns() {
        Comparison smallValues = new Comparison("SET", Workload.ofSeconds("SET", 100, 50, 100, 1000));
        Comparison largeValues = new Comparison("SET", Workload.ofSeconds("SET", 100, 50, 100_000, 1000));

        assertEquals(5, smallValues.turnsPerRound());
        assertEquals(1, largeValues.turnsPerRound());
    }
}
