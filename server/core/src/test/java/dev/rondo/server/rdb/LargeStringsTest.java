package dev.rondo.server.rdb;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.encoding.ChunkedString;
import dev.rondo.server.encoding.StringValue;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The RDB encoding of strings in chunks, against that of arrays, which the library compresses in one block. */
class LargeStringsTest {
    private static final int BORDER = 5 * ChunkPool.LARGE_CHUNK_BYTES;

    /** Random bytes with repetitions at all distances. */
    private static byte[] text(int length, boolean repeats) {
        Random random = new Random(length);
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        for (int at = 9000; repeats && at < length - 400; at += 1000) {
            System.arraycopy(bytes, at - random.nextInt(9000), bytes, at, random.nextInt(400));
        }
        return bytes;
    }

    private static void assertRoundTrips(byte[] bytes, boolean shrinks) throws RdbFormatException {
        ChunkedString string = (ChunkedString) StringValue.stored(bytes, ChunkPool.NONE);
        byte[] payload = DumpPayload.inChunks(string, room -> {}).toByteArray();
        assertArrayEquals(DumpPayload.of(string), payload);
        assertEquals(shrinks, payload.length < bytes.length);
        assertArrayEquals(bytes, new RdbReader(payload, 1, payload.length).readStringBytes());
        Object read = DumpPayload.parse(DumpPayload.of(bytes), DataTypes.STRINGS_ONLY);
        assertTrue(assertInstanceOf(ChunkedString.class, read).hasBytes(bytes));
    }

    @ParameterizedTest
    @ValueSource(ints = {-1, 0, 1, 2, 3, 5, 32, 33})
    void chunksAndArraysReadEachOther(int tail) throws RdbFormatException {
        assertRoundTrips(text(BORDER + tail, true), true);
        assertRoundTrips(text(BORDER + tail, false), false);
        assertRoundTrips(new byte[BORDER + tail], true);
    }

    @Test
    void blocksThatWereNotKeptAreCompressedAgain() throws RdbFormatException {
        assertRoundTrips(text(6 << 20, true), true);
    }

    @Test
    void damageIsRefusedOrGivesWhatTheLibraryGives() throws RdbFormatException {
        byte[] intact = DumpPayload.of(new byte[BORDER]);
        Random random = new Random(1);
        int refused = 0;
        for (int i = 0; i < 100; i++) {
            byte[] payload = intact.clone();
            payload[1 + random.nextInt(i % 2 == 0 ? 20 : payload.length - 1)] = (byte) random.nextInt();
            Object read;
            try {
                read = DumpPayload.parse(payload, DataTypes.STRINGS_ONLY);
            } catch (RdbFormatException e) {
                refused++;
                continue;
            }
            assertArrayEquals(new RdbReader(payload, 1, payload.length).readStringBytes(), StringValue.bytes(read));
        }
        assertTrue(refused > 0);
    }
}
