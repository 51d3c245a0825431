package dev.rondo.server.modules.filters;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The answers are as accurate as the reference page says. All inputs are fixed, so no run differs from another. */
class ErrorRatesTest {
    private static final int ITEMS = 10_000;
    private static final int QUESTIONS = 50_000;

    private static byte[] item(int number) {
        return Ascii.bytes("item:" + number);
    }

    private static void assertFalsePositives(double least, double most, Predicate<byte[]> filter) {
        assertTrue(IntStream.range(0, ITEMS).allMatch(i -> filter.test(item(i))), "a false negative");
        double rate =
                IntStream.range(-QUESTIONS, 0).filter(i -> filter.test(item(i))).count() / (double) QUESTIONS;
        assertTrue(rate >= least && rate <= most, "the rate is " + rate);
    }

    private static BloomFilter filled(BloomScheme scheme, double errorRate, int capacity, int expansion) {
        BloomShape shape = scheme.shape(capacity, errorRate * scheme.firstTightening(expansion));
        BloomFilter filter = new BloomFilter(scheme, expansion, List.of(scheme.emptyLayer(shape)));
        IntStream.range(0, ITEMS).forEach(i -> filter.add(item(i), bytes -> true));
        return filter;
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.1, 0.01, 0.001})
    void aBloomFilterHasItsErrorRateWhenItIsFullAndAfterItHasGrown(double rate) {
        double most = 1.03 * rate + 3 * Math.sqrt(rate / QUESTIONS); // whole numbers of hashes, and sampling
        assertFalsePositives(rate / 2, most, filled(RedisBloom.HASH_64, rate, ITEMS, 0)::contains);
        assertFalsePositives(rate / 2, most, filled(RedisBloom.HASH_64, rate, 700, 2)::contains);
        BloomScheme valkey = new ValkeyBloom(Ascii.bytes("0123456789abcdefghijklmnopqrstuv"), 0.5);
        assertFalsePositives(rate / 2, most, filled(valkey, rate, ITEMS, 0)::contains);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aCuckooFilterLosesNoItemWhenItGrowsAndShrinks(int expansion) {
        CuckooFilter filter = new CuckooFilter(CuckooShape.forCapacity(4096, 2, 20, expansion));
        IntStream.range(0, 3 * ITEMS).forEach(i -> filter.add(item(3 * ITEMS - 1 - i), bytes -> true));
        long grownBytes = filter.footprintBytes();
        IntStream.range(ITEMS, 3 * ITEMS).forEach(i -> assertTrue(filter.delete(item(i))));
        filter.compact();
        assertTrue(filter.footprintBytes() < grownBytes);
        assertFalsePositives(0, filter.layerCount() * 4 / 255.0, item -> filter.count(item) > 0);
    }

    /** Item n comes about 1/n times as often as item 1. Returns the counts. */
    private static long[] skewedStream(Consumer<byte[]> sketch) {
        long[] counts = new long[ITEMS];
        new Random(1)
                .doubles(QUESTIONS)
                .mapToInt(each -> (int) Math.pow(ITEMS, each))
                .forEach(number -> {
                    counts[number]++;
                    sketch.accept(item(number));
                });
        return counts;
    }

    @Test
    void countMinIsNeverTooLowAndSeldomMuchTooHigh() {
        CountMinSketch sketch = new CountMinSketch(new Grid(2000, 7)); // an error of 0.1 %, exceeded for 1 %
        long[] counts = skewedStream(item -> sketch.add(item, 1));
        long[] errors = IntStream.range(0, ITEMS)
                .mapToLong(i -> sketch.estimate(item(i)) - counts[i])
                .sorted()
                .toArray();
        assertTrue(errors[0] >= 0);
        assertTrue(errors[ITEMS * 99 / 100] <= QUESTIONS / 1000);
    }

    @Test
    void topKFindsTheMostFrequentItems() {
        TopK sketch = new TopK(10, new Grid(100, 4), 0.9);
        long[] counts = skewedStream(item -> sketch.add(item, 1));
        for (int i = 1; i <= 8; i++) {
            TopItems.Item listed = sketch.ranking().get(i - 1);
            assertArrayEquals(item(i), listed.name());
            assertTrue(listed.count() <= counts[i] && listed.count() >= 0.97 * counts[i]);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {20, 300})
    void anIncrementOfTopKActsLikeSoManyAdditions(int increment) {
        TopK atOnce = new TopK(1, new Grid(1, 300), 0.9);
        atOnce.add(item(1), 20);
        TopK oneByOne = atOnce.copy();
        atOnce.add(item(2), increment);
        IntStream.range(0, increment).forEach(i -> oneByOne.add(item(2), 1));
        assertEquals(meanCount(oneByOne), meanCount(atOnce), 0.03 * meanCount(oneByOne));
    }

    private static double meanCount(TopK sketch) {
        return IntStream.range(0, sketch.grid().depth())
                .mapToLong(sketch::countOf)
                .average()
                .orElseThrow();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTDigestIsMostAccurateAtItsEnds(boolean arrivesSorted) {
        Random random = new Random(1);
        double[] values = IntStream.range(0, QUESTIONS)
                .mapToDouble(i -> Math.exp(random.nextGaussian()))
                .toArray();
        double[] sorted = Arrays.stream(values).sorted().toArray();
        TDigest digest = new TDigest(100);
        TDigest other = new TDigest(100);
        for (int i = 0; i < values.length; i += 5) {
            (i % 3 == 0 ? other : digest).add(Arrays.copyOfRange(arrivesSorted ? sorted : values, i, i + 5));
        }
        digest.add(other, 1);
        Distribution distribution = new Distribution(digest);
        for (double quantile : new double[] {0.001, 0.01, 0.1, 0.3, 0.5, 0.7, 0.9, 0.99, 0.999}) {
            int rank = (int) (quantile * QUESTIONS);
            double tolerance = QUESTIONS * Math.min(0.01, 0.1 * Math.min(quantile, 1 - quantile));
            assertEquals(rank, Math.abs(Arrays.binarySearch(sorted, distribution.valueAt(rank))), tolerance);
            assertEquals(rank, distribution.rankOf(sorted[rank]), tolerance);
        }
        assertEquals(Arrays.stream(values).average().orElseThrow(), distribution.trimmedMean(0, 1), 1e-9);
        assertTrue(digest.footprintBytes() < 10_000);
    }
}
