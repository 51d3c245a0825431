package dev.rondo.server.rdb;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class CompressionHeuristicTest {
    private final RdbWriter writer = new RdbWriter();
    private final SplittableRandom random = new SplittableRandom(1);

    @Test
    void compressionPausesAfterManyRandomStringsAndResumesWithTheNextSample() {
        writeRandom(CompressionHeuristic.MAX_FAILURES + 3 * CompressionHeuristic.SAMPLE_INTERVAL, 100);

        assertEquals(CompressionHeuristic.SAMPLE_INTERVAL - 1, uncompressedOfZeros(1000, 100));
    }

    @Test
    void rareSuccessesKeepCompressionOn() {
        for (int i = 0; i < 10; i++) {
            writeRandom(CompressionHeuristic.MAX_FAILURES - 1, 100);
            assertEquals(0, uncompressedOfZeros(1, 100));
        }
    }

    @Test
    void otherLengthsAreNotAffected() {
        writeRandom(CompressionHeuristic.MAX_FAILURES, 36);

        assertEquals(0, uncompressedOfZeros(10, 100));
    }

    @Test
    void longStringsAreAlwaysTried() {
        writeRandom(CompressionHeuristic.MAX_FAILURES, CompressionHeuristic.MAX_BYTES + 1);

        assertEquals(0, uncompressedOfZeros(10, CompressionHeuristic.MAX_BYTES + 1));
    }

    private void writeRandom(int count, int length) {
        byte[] string = new byte[length];
        for (int i = 0; i < count; i++) {
            random.nextBytes(string);
            writer.writeString(string);
        }
    }

    /** Writes strings of zeros, and returns how many of them were not compressed. */
    private int uncompressedOfZeros(int count, int length) {
        int uncompressed = 0;
        for (int i = 0; i < count; i++) {
            writer.reset();
            writer.writeString(new byte[length]);
            uncompressed += writer.size() > length ? 1 : 0;
        }
        return uncompressed;
    }
}
