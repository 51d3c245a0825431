package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.keyspace.Key;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The function is SipHash-1-3, and keys that are made to collide do not. */
class SeededHashTest {
    private static final int KEYS = 8192;
    private static final int BITS = 13;

    /** The values are those of Python 3.11, whose hash of bytes is this function with the key that is all zeros. */
    @Test
    void hashIsThatOfOthers() {
        assertEquals(4644417185603328019L, SeededHash.sipHash(Ascii.bytes("a"), 0, 0));
        assertEquals(3716437824201056520L, SeededHash.sipHash(Ascii.bytes("key:000000000042"), 0, 0));
        assertEquals(-632549798855044568L, SeededHash.sipHash(Ascii.bytes("0123456789abcdef0"), 0, 0));
    }

    /** "Aa" and "BB" have the same hash in Java, and so has any row of them. */
    @Test
    void keysWithOneHashInJavaAreSpread() {
        IntFunction<byte[]> key = number -> {
            StringBuilder text = new StringBuilder();
            for (int bit = 0; bit < BITS; bit++) {
                text.append((number >> bit & 1) == 0 ? "Aa" : "BB");
            }
            return Ascii.bytes(text.toString());
        };
        assertEquals(
                1,
                IntStream.range(0, KEYS)
                        .map(i -> Arrays.hashCode(key.apply(i)))
                        .distinct()
                        .count());
        assertSpread(key);
    }

    /**
     * Of a multiplication the highest bit of a word changes the highest bit of the product alone, whatever was mixed in
     * before. So the next word can take the change back: with a hash of multiplications and shifts these keys collided
     * for every seed.
     */
    @Test
    void keysThatCollideWhateverTheSeedIsAreSpread() {
        assertSpread(number -> {
            ByteBuffer key = ByteBuffer.allocate(2 * Long.BYTES * BITS).order(ByteOrder.LITTLE_ENDIAN);
            for (int bit = 0; bit < BITS; bit++) {
                boolean isSet = (number >> bit & 1) != 0;
                key.putLong(isSet ? 1L << 63 : 0).putLong(isSet ? 1L << 63 | 1L << 34 : 0);
            }
            return key.array();
        });
    }

    private static void assertSpread(IntFunction<byte[]> keys) {
        long hashes = IntStream.range(0, KEYS)
                .map(i -> new Key(keys.apply(i)).hashCode())
                .distinct()
                .count();
        assertTrue(hashes > KEYS - 10, () -> KEYS + " keys have " + hashes + " hashes");
        long buckets = IntStream.range(0, KEYS)
                .map(i -> HashTable.hash(keys.apply(i)) & KEYS - 1)
                .distinct()
                .count();
        assertTrue(buckets > KEYS / 2, () -> KEYS + " keys are in " + buckets + " of as many buckets");
    }
}
