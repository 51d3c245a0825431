package dev.rondo.server.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.metrics.HeavyHitters.Hitter;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class HeavyHittersTest {
    @Test
    void fewItemsAreCountedExactly() {
        HeavyHitters<String> hitters = new HeavyHitters<>(3);
        hitters.add("a", 5);
        hitters.add("b", 1);
        hitters.add("a", 2);
        hitters.add("c", 0);
        assertEquals(
                Set.of(new Hitter<>("a", 7), new Hitter<>("b", 1), new Hitter<>("c", 0)), new HashSet<>(hitters.all()));
    }

    @Test
    void aNewItemTakesThePlaceOfTheLightest() {
        HeavyHitters<String> hitters = new HeavyHitters<>(2);
        hitters.add("heavy", 9);
        hitters.add("light", 1);
        hitters.add("new", 3);
        assertEquals(Set.of(new Hitter<>("heavy", 9), new Hitter<>("new", 3)), new HashSet<>(hitters.all()));
    }

    /** The promise of Space-Saving, against exact sums. */
    @Test
    void everyItemWithMoreThanItsShareIsFoundAndNoneIsOverrated() {
        int counters = 20;
        for (int seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            HeavyHitters<Integer> hitters = new HeavyHitters<>(counters);
            Map<Integer, Long> exact = new HashMap<>();
            long total = 0;
            for (int i = 0; i < 5000; i++) {
                int item = (int) Math.abs(random.nextGaussian() * random.nextInt(1, 200));
                long weight = random.nextInt(100);
                hitters.add(item, weight);
                exact.merge(item, weight, Long::sum);
                total += weight;
            }
            List<Hitter<Integer>> found = hitters.all();
            assertEquals(counters, found.size());
            Set<Integer> items = new HashSet<>();
            for (Hitter<Integer> each : found) {
                items.add(each.item());
                assertTrue(each.weight() <= exact.get(each.item()), "seed " + seed + ": " + each);
            }
            long share = total / counters;
            exact.forEach((item, weight) -> assertTrue(weight <= share || items.contains(item), "item " + item));
        }
    }
}
