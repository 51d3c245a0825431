package dev.rondo.compat.bench;

import java.util.SplittableRandom;

/**
 * Draws ranks by Zipf's law, with YCSB's exponent of 0.99. It inverts the integral of the law, and so needs no table.
 * That makes the first rank a tenth too frequent, and the others less than 3 %. Immutable.
 */
final class Zipf {
    private static final double POWER = 1 - 0.99;
    private static final double LOWEST = Math.pow(0.5, POWER);

    private final double highest;

    Zipf(long ranks) {
        highest = Math.pow(ranks + 0.5, POWER);
    }

    /** A rank from 1 on. */
    long next(SplittableRandom random) {
        return Math.round(Math.pow(random.nextDouble(LOWEST, highest), 1 / POWER));
    }
}
