package dev.rondo.server.types.hash;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.hash.HashValue.Pair;
import java.lang.management.ManagementFactory;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Expired fields that are still stored are never seen, and a random choice does not copy the others. */
class LiveFieldsTest {
    private static final long NOW_MS = 1000;

    private final SplittableRandom random = new SplittableRandom(1);

    /** Returns a hash with the fields 0, 1, 2 and so on. The first {@code live} of them have not expired. */
    private static HashValue hash(int fields, int live) {
        HashValue hash = new HashValue();
        for (int i = 0; i < fields; i++) {
            hash.put(Ascii.decimal(i), Ascii.decimal(i), Limits.DEFAULT);
            hash.expireAt(Ascii.decimal(i), i < live ? NOW_MS : NOW_MS - 1);
        }
        return hash;
    }

    private static long liveField(Pair pair, int live) {
        long field = Ascii.toLong(pair.field());
        assertTrue(field < live, field + " has expired");
        assertEquals(field, Ascii.toLong(pair.value()));
        return field;
    }

    @ParameterizedTest
    @CsvSource({"10, 1", "10, 5", "10, 10", "2000, 1", "2000, 30", "2000, 1000", "2000, 1999", "2000, 2000"})
    void exactlyTheLiveFieldsAreSeen(int fields, int live) {
        HashValue hash = hash(fields, live);
        Set<Long> seen = new HashSet<>();
        new LiveFields(hash, NOW_MS).forEach((field, value) -> seen.add(liveField(new Pair(field, value), live)));
        assertEquals(live, seen.size());
        assertEquals(live, new LiveFields(hash, NOW_MS).size());

        seen.clear();
        Supplier<Pair> picker = Objects.requireNonNull(new LiveFields(hash, NOW_MS).picker(random));
        for (int i = 0; i < 30 * live; i++) {
            seen.add(liveField(picker.get(), live));
        }
        assertEquals(live, seen.size());

        for (long count : new long[] {1, 3, 50, 120, live, Long.MAX_VALUE}) {
            seen.clear();
            for (Pair pair : new LiveFields(hash, NOW_MS).sample(count, random)) {
                assertTrue(seen.add(liveField(pair, live)));
            }
            assertEquals(Math.min(count, live), seen.size());
        }
    }

    @Test
    void nothingIsChosenIfAllFieldsHaveExpired() {
        HashValue hash = hash(2000, 0);
        assertNull(new LiveFields(hash, NOW_MS).random(random));
        assertNull(new LiveFields(hash, NOW_MS).picker(random));
        assertEquals(List.of(), new LiveFields(hash, NOW_MS).sample(3, random));
    }

    @Test
    void aFewFieldsAreChosenWithoutAListOfAll() {
        HashValue hash = hash(50_000, 25_000);
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long bytes = 0;
        for (int round = 0; round < 2; round++) { // the first round loads classes
            long before = threads.getCurrentThreadAllocatedBytes();
            liveField(Objects.requireNonNull(new LiveFields(hash, NOW_MS).random(random)), 25_000);
            assertEquals(10, new LiveFields(hash, NOW_MS).sample(10, random).size());
            bytes = threads.getCurrentThreadAllocatedBytes() - before;
        }
        assertTrue(bytes < 25_000, bytes + " bytes");
    }
}
