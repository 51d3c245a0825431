package dev.rondo.server.rdb;

/**
 * Decides whether a short string is worth an attempt to compress it. Tokens, hashes and encrypted values never get
 * shorter, and the attempts would be a third of the time of a snapshot. So after many failures in a row, only samples
 * are tried, until one succeeds. There is one counter for each power of two of the length, which mostly tells keys from
 * values. Used by one thread at a time.
 */
final class CompressionHeuristic {
    /** Longer strings are always tried. They have more to gain. */
    static final int MAX_BYTES = 1023;

    static final int MAX_FAILURES = 256;
    /** A prime number, so that the samples are not always the same field of similar values. */
    static final int SAMPLE_INTERVAL = 17;

    private final int[] sinceSuccess = new int[rangeOf(MAX_BYTES) + 1]; // strings, by their range of lengths

    /** Counts the next string, which has this many bytes, and returns whether to try it. */
    boolean shouldTry(int length) {
        if (length > MAX_BYTES) {
            return true;
        }
        int range = rangeOf(length);
        if (++sinceSuccess[range] == MAX_FAILURES + SAMPLE_INTERVAL) {
            sinceSuccess[range] = MAX_FAILURES; // this is a sample, and the next interval begins
        }
        return sinceSuccess[range] <= MAX_FAILURES;
    }

    /** Called when a string of this many bytes has become shorter. */
    void succeeded(int length) {
        if (length <= MAX_BYTES) {
            sinceSuccess[rangeOf(length)] = 0;
        }
    }

    private static int rangeOf(int length) {
        return Integer.SIZE - Integer.numberOfLeadingZeros(length);
    }
}
