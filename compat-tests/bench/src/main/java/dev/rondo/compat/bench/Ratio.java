package dev.rondo.compat.bench;

import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/**
 * A figure of Rondo divided by that of another server, with its noise. The noise is the 95 % confidence interval that
 * follows from the ratios of the single rounds. It is NaN if there is only one round.
 */
record Ratio(double value, double low, double high) {
    /** Student's t for 95 %, from one degree of freedom on. More degrees take the last value, which is cautious. */
    private static final List<Double> T = List.of(12.71, 4.30, 3.18, 2.78, 2.57, 2.45, 2.36, 2.31, 2.26, 2.23);

    /** Both servers must have had a turn in each round. */
    static Ratio of(Result rondo, Result other, ToDoubleFunction<Work> figure) {
        double value = figure.applyAsDouble(rondo.total()) / figure.applyAsDouble(other.total());
        // With logarithms, half and double are equally far from 1.
        double[] logs = IntStream.range(0, rondo.turns().size())
                .mapToDouble(
                        round -> Math.log(figure.applyAsDouble(rondo.turns().get(round))
                                / figure.applyAsDouble(other.turns().get(round))))
                .toArray();
        double factor = Math.exp(marginOfMean(logs));
        return new Ratio(value, value / factor, value * factor);
    }

    private static double marginOfMean(double[] values) {
        int degrees = values.length - 1;
        if (degrees == 0) {
            return Double.NaN;
        }
        double mean = DoubleStream.of(values).sum() / values.length;
        double variance = DoubleStream.of(values)
                        .map(each -> (each - mean) * (each - mean))
                        .sum()
                / degrees;
        return T.get(Math.min(degrees, T.size()) - 1) * Math.sqrt(variance / values.length);
    }

    boolean hasNoise() {
        return !Double.isNaN(low);
    }

    boolean isTie() {
        return low <= 1 && 1 <= high;
    }
}
