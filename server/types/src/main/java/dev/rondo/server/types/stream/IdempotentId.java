package dev.rondo.server.types.stream;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;
import dev.rondo.server.resp.Ascii;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Names a message of an idempotent producer. The strings have one character for each byte. */
record IdempotentId(String producer, String name) {
    static IdempotentId of(byte[] producer, byte[] name) {
        return new IdempotentId(Ascii.string(producer), Ascii.string(name));
    }

    /**
     * The id for IDMPAUTO: a hash of the alternating fields and values from {@code from} on, in which the order of the
     * pairs does not matter. RDB files contain it, so it must be the same as in Redis.
     */
    static IdempotentId ofContent(byte[] producer, byte[][] arguments, int from) {
        long[] sums = new long[2];
        long[] parities = new long[2];
        for (int i = from; i + 1 < arguments.length; i += 2) {
            HashValue128 pair = Hashing.xxh3_128()
                    .hashStream()
                    .putBytes(arguments[i])
                    .putLong(arguments[i].length)
                    .putBytes(arguments[i + 1])
                    .get();
            long[] halves = {pair.getLeastSignificantBits(), pair.getMostSignificantBits()};
            Arrays.setAll(sums, half -> sums[half] + halves[half]);
            Arrays.setAll(parities, half -> parities[half] ^ halves[half]);
        }
        byte[] name = new byte[2 * Long.BYTES];
        ByteBuffer out = ByteBuffer.wrap(name).order(ByteOrder.LITTLE_ENDIAN);
        for (int half = 0; half < 2; half++) {
            out.putLong(sums[half] ^ Long.rotateLeft(parities[1 - half], 1));
        }
        return of(producer, name);
    }
}
