package dev.rondo.server.encoding;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.api.Test;

/** Strings in chunks against plain arrays. All strings share one pool, so that they get each other's chunks. */
class ChunkedStringTest {
    private static final int SMALL = ChunkPool.SMALL_CHUNK_BYTES;
    private static final int LARGE = ChunkPool.LARGE_CHUNK_BYTES;
    private static final byte[] NOISE = noise();

    private final ChunkPool pool = new ChunkPool(2 << 20);

    private static byte[] noise() {
        byte[] bytes = new byte[20 * LARGE];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    private static int nearABorder(Random random) {
        return Math.max(0, random.nextInt(7) * (random.nextInt(3) == 0 ? LARGE : SMALL) + random.nextInt(5) - 2);
    }

    private ChunkedString stored(int length) {
        return (ChunkedString) StringValue.stored(Arrays.copyOf(NOISE, length), pool);
    }

    @Property(tries = 60)
    void changesBehaveLikeAnArrayAndNeverReachEarlierReaders(@ForAll long seed) {
        Random random = new Random(seed);
        ChunkedString string = new ChunkedString();
        byte[] model = {};
        List<Runnable> readers = new ArrayList<>();
        for (int step = 0; step < 8; step++) {
            byte[] patch = Arrays.copyOfRange(NOISE, step, step + nearABorder(random));
            boolean appends = random.nextInt(3) == 0;
            int offset = appends ? model.length : nearABorder(random);
            model = Arrays.copyOf(model, Math.max(model.length, offset + patch.length));
            System.arraycopy(patch, 0, model, offset, patch.length);
            if (appends) {
                string.append(StringBytes.of(patch), pool);
            } else {
                string.growTo(offset + patch.length, pool);
                string.write(offset, StringBytes.of(patch));
            }
            assertTrue(string.hasBytes(model));
            readers.add(reader(string, model, random));
        }
        assertEquals(StringValue.digest(StringBytes.of(model)), StringValue.digest(string));
        StringValue.release(string, pool);
        StringValue.release(stored(NOISE.length), pool);
        readers.forEach(Runnable::run);
    }

    /** Reads the string in one of the ways that outlive a lock, and returns the check of the result. */
    private static Runnable reader(ChunkedString string, byte[] model, Random random) {
        if (random.nextInt(4) == 0) {
            Object copy = StringValue.copy(string);
            return () -> assertArrayEquals(model, StringValue.bytes(copy));
        }
        int from = Math.min(nearABorder(random), model.length);
        int to = Math.max(from, model.length - nearABorder(random));
        ReplyWriter reply = ReplyWriter.referring(0);
        string.reply(reply, from, to);
        ReplyWriter expected = new ReplyWriter(0);
        expected.bulk(model, from, to - from);
        return () -> assertArrayEquals(expected.toByteArray(), reply.toByteArray());
    }

    @Test
    void theNextStringGetsTheChunksOfOneThatWasReadAndDeleted() {
        ChunkedString first = stored(100_000);
        byte[] chunk = first.arrayAt(50_000);
        first.reply(ReplyWriter.referring(0), 0, first.length());
        StringValue.copy(first);
        StringValue.release(first, pool);
        assertSame(chunk, stored(100_000).arrayAt(50_000));
        assertEquals(0, pool.idleBytes());
    }

    @Test
    void aStringThatWasReleasedThrows() {
        ChunkedString string = stored(100_000);
        StringValue.release(string, pool);
        assertThrows(IllegalStateException.class, () -> string.get(0));
        assertThrows(IllegalStateException.class, () -> StringValue.copy(string));
        assertThrows(IllegalStateException.class, () -> StringValue.release(string, pool));
    }

    @Test
    void aWriteCopiesOnlyTheSharedChunkThatItTouches() {
        ChunkedString string = stored(10 * LARGE);
        ChunkedString copy = string.share();
        string.set(LARGE, 1);
        assertNotSame(copy.arrayAt(LARGE), string.arrayAt(LARGE));
        assertSame(copy.arrayAt(0), string.arrayAt(0));
        StringValue.release(string, pool);
        assertEquals(ObjectSize.ofArray(LARGE), pool.idleBytes());
    }

    @Test
    void theReplyOfALargeStringCopiesOnlyItsTail() {
        ReplyWriter reply = ReplyWriter.referring(0);
        stored(10 * LARGE + 5).reply(reply, 0, 10 * LARGE + 5);
        assertTrue(reply.copiedBytes() < 32);
    }

    @Test
    void thePoolLeavesItsSurplusToTheCollector() {
        StringValue.release(stored(NOISE.length), pool);
        assertEquals(1 << 20, pool.idleBytes());
        pool.clear();
        assertEquals(0, pool.idleBytes());
    }

    @Test
    void valuesOfUpTo100KilobytesWasteLessThanFivePercent() {
        long bytes = 0;
        long footprint = 0;
        for (int length = StringValue.MAX_PACKED_BYTES + 1; length <= 100_000; length += 7) {
            bytes += length;
            footprint += StringValue.storedBytes(length);
        }
        assertTrue(footprint < bytes * 1.05, footprint + " for " + bytes);
    }
}
