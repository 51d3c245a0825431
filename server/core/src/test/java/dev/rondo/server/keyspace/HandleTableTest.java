package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.slab.Slabs;
import java.util.Arrays;
import java.util.Random;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HandleTableTest {
    private final Records records = new Records(new Slabs(), 0);
    private final Random random = new Random(1);

    private void growTo(int keys) {
        for (int i = records.size(); i < keys; i++) {
            records.add(Ascii.decimal(i), hash(i), (long) i);
        }
    }

    private void shrinkTo(int keys) {
        for (int i = records.size() - 1; i >= keys; i--) {
            records.remove(records.find(Ascii.decimal(i), hash(i)));
        }
        records.reclaim();
    }

    /** Every two keys have the same hash. */
    private static int hash(int key) {
        return new SplittableRandom(key / 2).nextInt();
    }

    private static int number(Entry entry) {
        return ((Long) entry.value()).intValue();
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 300, 1500})
    void aScanMeetsEachKeyExactlyWhenItsCursorPassesItWhileTheTableGrowsAndShrinks(int staying) {
        growTo(staying);
        boolean[] met = new boolean[staying];
        long cursor = 0;
        do {
            if (random.nextInt(staying / 4) == 0) {
                int keys = staying + (random.nextBoolean() ? 0 : random.nextInt(5 * staying));
                growTo(keys);
                shrinkTo(keys);
                for (int i = 0; i < staying; i++) {
                    assertEquals(met[i], HashTable.hasPassed(cursor, hash(i)));
                }
            }
            cursor = records.scan(cursor, entry -> {
                if (number(entry) < staying) {
                    met[number(entry)] = true;
                }
            });
        } while (cursor != 0);
        for (boolean each : met) {
            assertTrue(each);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 7, 1000})
    void thePartsHaveEachKeyOnce(int parts) {
        for (int keys : new int[] {0, 3, 500, 2500}) {
            growTo(keys);
            int[] times = new int[keys];
            for (int part = 0; part < parts; part++) {
                records.forEachHandleInPart(part, parts, handle -> times[number(records.view(handle))]++);
            }
            assertTrue(Arrays.stream(times).allMatch(each -> each == 1));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 10, 700, 1200})
    void allKeysAreEquallyLikelyAlsoInSegmentsOfDifferentSizes(int keys) {
        growTo(3000);
        shrinkTo(keys);
        int each = 100;
        int[] times = new int[keys];
        for (int i = 0; i < each * keys; i++) {
            times[number(records.random(random))]++;
        }
        double chiSquare = Arrays.stream(times)
                .mapToDouble(got -> Math.pow(got - each, 2) / each)
                .sum();
        assertTrue(chiSquare < keys + 5 * Math.sqrt(2.0 * keys), "chi square " + chiSquare);
    }

    @Test
    void aTableThatHasLostItsKeysIsSmallAgain() {
        growTo(10_000);
        shrinkTo(1);
        int places = 1;
        for (long cursor = records.scan(0, entry -> {}); cursor != 0; cursor = records.scan(cursor, entry -> {})) {
            places++;
        }
        assertTrue(places <= 8, places + " places");
    }

    @Test
    void aPeekFindsARecordWithTheHash() {
        assertEquals(Slabs.NONE, records.table().peek(-1));
        growTo(1500);
        for (int i = 0; i < 1500; i++) {
            assertEquals(hash(i), records.view(records.table().peek(hash(i))).hash());
        }
    }
}
