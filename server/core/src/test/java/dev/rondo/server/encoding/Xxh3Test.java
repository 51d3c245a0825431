package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The hash is that of the xxHash library and of redis-server. */
class Xxh3Test {
    private static final int LONGEST = 2367;

    /** The bytes with which the xxHash library tests itself. */
    private static byte[] testBytes() {
        byte[] bytes = new byte[LONGEST];
        long state = 0x9e3779b1L;
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) (state >>> 56);
            state *= 0x9e3779b185ebca8dL;
        }
        return bytes;
    }

    /** The hashes that the xxHash library expects for the seed 0. */
    @ParameterizedTest
    @CsvSource({
        "0, 2d06800538d394c2",
        "1, c44bdff4074eecdb",
        "6, 27b56a84cd2d7325",
        "12, a713daf0dfbb77e7",
        "24, a3fe70bf9d3510eb",
        "48, 397da259ecba1f11",
        "80, bcdefbbb2c47c90a",
        "195, cd94217ee362ec3a",
        "403, cdeb804d65c6dea4",
        "512, 617e49599013cb6b",
        "2048, dd59e2c3a5f038e0",
        "2240, 6e73a90539cf2948",
        "2367, cb37aeb9e5d361ed"
    })
    void publishedHashesAreReproduced(int length, String hash) {
        assertEquals(hash, StringValue.digest(StringBytes.of(Arrays.copyOf(testBytes(), length))));
    }

    /** The expected value was computed with the replies of redis-server 8.8 to DIGEST. */
    @Test
    void stringsOfAllLengthsHaveTheDigestsOfRedis() {
        byte[] bytes = testBytes();
        long all = 0;
        for (int length = 0; length <= LONGEST; length++) {
            all = all * 31
                    + Long.parseUnsignedLong(StringValue.digest(StringBytes.of(Arrays.copyOf(bytes, length))), 16);
        }
        assertEquals(0x7255fdb6d2d83463L, all);
    }

    @Test
    void digestsKeepTheirLeadingZeros() {
        String text = "v8lf0c11xh8ymlqztfd3eeq16kfn4sspw7fqmnuuq3k3t75em5wdizgcdw7uc26nnf961u2jkfzkjytls2kwlj7626sd";
        assertEquals("00006c38adf31777", StringValue.digest(StringBytes.of(Ascii.bytes(text))));
    }
}
