package dev.rondo.membership.bus.data;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.stream.Stream;

/**
 * Arrays for messages, which are used again. Otherwise a node that sends a gigabyte of keys would also make a gigabyte
 * of garbage, and each collection takes time for all of its keys. Thread-safe.
 */
public final class MessageArrays {
    /** Room for a full message of a stream. A longer message gets an array of its own. */
    public static final int MAX_BYTES = 225 * 1024;
    /** Each size is half of the next one. So a message that waits holds at most twice the memory that it needs. */
    private static final int SIZES = 8;
    /** A shorter message gets an array of its own. */
    public static final int MIN_BYTES = MAX_BYTES >> SIZES;

    /** Maximum number of unused arrays of each size. */
    private static final int MAX_SPARE = 24;

    /** By how often {@link #MAX_BYTES} is halved. */
    private final List<BlockingQueue<byte[]>> spare = Stream.<BlockingQueue<byte[]>>generate(
                    () -> new ArrayBlockingQueue<>(MAX_SPARE))
            .limit(SIZES)
            .toList();

    /** Returns an array of at least this length. */
    public byte[] take(int bytes) {
        if (!isReused(bytes)) {
            return new byte[bytes];
        }
        int halvings = halvingsFor(bytes);
        byte[] used = spare.get(halvings).poll();
        return used == null ? new byte[MAX_BYTES >> halvings] : used;
    }

    /** Takes back an array from {@link #take}. Nobody may use it afterwards. */
    public void giveBack(byte[] array) {
        if (isReused(array.length)) {
            assert spoil(array);
            spare.get(halvingsFor(array.length)).offer(array);
        }
    }

    private static boolean isReused(int bytes) {
        return bytes >= MIN_BYTES && bytes <= MAX_BYTES;
    }

    private static int halvingsFor(int bytes) {
        int halvings = 0;
        while (halvings < SIZES - 1 && MAX_BYTES >> (halvings + 1) >= bytes) {
            halvings++;
        }
        return halvings;
    }

    /** With assertions, whoever still uses the array fails at once. */
    private static boolean spoil(byte[] array) {
        Arrays.fill(array, (byte) -1);
        return true;
    }
}
