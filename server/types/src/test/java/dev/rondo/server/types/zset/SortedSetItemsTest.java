package dev.rondo.server.types.zset;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.encoding.Limits;
import dev.rondo.server.rdb.DumpPayload;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Each member of a sorted set comes once and with its old score, wherever clients move it. */
class SortedSetItemsTest {
    /** Few scores, so that most members have the same one as their neighbours. */
    private static final double[] SCORES = {Double.NEGATIVE_INFINITY, -1, -0.0, 0.0, 0.5, Double.POSITIVE_INFINITY};

    private static final int NAMES = 400;
    private static final int ROUNDS = 200;

    private final Random random = new Random(1);

    /** A copy of a set that is in progress. */
    private static final class Copy {
        private final byte[] expected;
        private final SortedSetValue received;
        private final SortedSetItems items;

        Copy(SortedSetValue set) {
            expected = DumpPayload.of(set);
            received = set.isPacked() ? new SortedSetValue() : SortedSetValue.indexed();
            items = new SortedSetItems(set);
            items.detach();
        }

        /** Copies one member. Returns false if none was left. */
        boolean step() throws RdbFormatException {
            RdbWriter out = RdbWriter.uncompressed();
            if (!items.writeNext(out, 1)) {
                assertArrayEquals(expected, DumpPayload.of(received));
                return false;
            }
            if (out.size() > 0) {
                RdbReader in = new RdbReader(out.toByteArray(), 0, out.size());
                assertTrue(received.put(in.readStringBytes(), in.readDouble(), Limits.DEFAULT), "a member came twice");
            }
            return true;
        }
    }

    private byte[] name() {
        return Ascii.decimal(random.nextInt(NAMES));
    }

    private void put(SortedSetValue set) {
        set.put(name(), SCORES[random.nextInt(SCORES.length)], Limits.DEFAULT);
    }

    private void change(SortedSetValue set) {
        put(set);
        if (random.nextInt(4) == 0) {
            set.remove(name());
        } else if (random.nextInt(20) == 0 && set.count() > 3) {
            set.removeRange(random.nextInt(set.count() - 3), 3);
        }
    }

    @Test
    void twoCopiesOfAChangingSetShowTheirOwnMoments() throws RdbFormatException {
        for (int round = 0; round < ROUNDS; round++) {
            SortedSetValue set = round % 2 == 0 ? new SortedSetValue() : SortedSetValue.indexed();
            for (int i = random.nextInt(2 * NAMES); i >= 0; i--) {
                put(set);
            }
            Copy first = new Copy(set);
            for (int i = random.nextInt(50); i > 0 && first.step(); i--) {
                change(set);
            }
            Copy second = new Copy(set);
            boolean hasMore = true;
            while (hasMore) {
                if (random.nextInt(3) == 0) {
                    change(set);
                }
                hasMore = first.step();
                hasMore |= second.step();
            }
            assertFalse(set.isObserved());
        }
    }

    /** Each step would walk through the array from its start. */
    @Test
    void aPackedSetIsScannedInOneStep() {
        SortedSetValue set = new SortedSetValue();
        for (int i = 0; i < 100; i++) {
            set.put(Ascii.decimal(i), i, Limits.DEFAULT);
        }
        assertTrue(set.isPacked());
        assertEquals(0, new SortedSetItems(set).scan(0));
    }
}
