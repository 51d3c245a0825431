package dev.rondo.compat.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ZipfTest {
    @Test
    void aTenTimesHigherRankIsTenTimesRarer() {
        Zipf zipf = new Zipf(100);
        SplittableRandom random = new SplittableRandom(1);
        double[] draws = new double[101];
        IntStream.range(0, 500_000).forEach(i -> draws[(int) zipf.next(random)]++);

        assertEquals(0, draws[0]);
        assertEquals(10, draws[10] / draws[100], 1);
    }
}
