package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class MurmurHashTest {
    /** SMHasher hashes keys of all lengths up to 255, and then their hashes. */
    @Test
    void bothVariantsHaveTheVerificationValuesOfSmhasher() {
        byte[] key = new byte[256];
        byte[] narrow = new byte[key.length * Integer.BYTES];
        byte[] wide = new byte[key.length * Long.BYTES];
        ByteBuffer ints = ByteBuffer.wrap(narrow).order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer longs = ByteBuffer.wrap(wide).order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < key.length; i++) {
            key[i] = (byte) i;
            ints.putInt((int) MurmurHash.hash32(Arrays.copyOf(key, i), key.length - i));
            longs.putLong(MurmurHash.hash64(Arrays.copyOf(key, i), key.length - i));
        }
        assertEquals(0x27864c1e, MurmurHash.hash32(narrow, 0));
        assertEquals(0x1f0d3804, (int) MurmurHash.hash64(wide, 0));
    }
}
