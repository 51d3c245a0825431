package dev.rondo.server.rdb;

import dev.rondo.server.encoding.HashTable;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.resp.Ascii;

/**
 * Finds duplicate elements in a listpack. Loading an RDB file checks millions of small listpacks, and hardly any has a
 * duplicate. So cheap fingerprints rule duplicates out first. Pure functions.
 */
public final class ListpackDuplicates {
    /** An attacker can choose fingerprints that take quadratic time. So longer listpacks get only the exact check. */
    private static final int MAX_FINGERPRINTS = 512;

    static final long MULTIPLIER = 0x9e3779b97f4a7c15L; // 2^64 divided by the golden ratio

    private ListpackDuplicates() {}

    /** Whether an element occurs twice. Compares the first element and every {@code step}th one after it. */
    public static boolean occurIn(Listpack pack, int step) {
        int compared = Math.ceilDiv(pack.count(), step);
        return (compared > MAX_FINGERPRINTS || hasEqualFingerprints(pack, step, compared))
                && hasEqualElements(pack, step);
    }

    private static boolean hasEqualFingerprints(Listpack pack, int step, int compared) {
        int[] seen = new int[4 * Integer.highestOneBit(compared)]; // open addressing; 0 is free
        for (int at = pack.first(); at != Listpack.NONE; at = skip(pack, at, step)) {
            int fingerprint = (int) (sum(pack, at) * MULTIPLIER >>> Integer.SIZE) | Integer.MIN_VALUE;
            int index = fingerprint & seen.length - 1;
            for (; seen[index] != 0; index = index + 1 & seen.length - 1) {
                if (seen[index] == fingerprint) {
                    return true;
                }
            }
            seen[index] = fingerprint;
        }
        return false;
    }

    /** Equal elements have equal sums, even if one is stored as an integer and the other as a string. */
    private static long sum(Listpack pack, int at) {
        if (pack.isLong(at)) {
            return pack.toLong(at);
        }
        byte[] bytes = pack.array();
        int from = pack.start(at);
        int to = from + pack.length(at);
        if (Ascii.isLong(bytes, from, to)) {
            return Ascii.toLong(bytes, from, to);
        }
        long sum = MULTIPLIER;
        for (int i = from; i < to; i++) {
            sum = 257 * sum + bytes[i];
        }
        return sum;
    }

    private static boolean hasEqualElements(Listpack pack, int step) {
        HashTable<Seen> seen = new HashTable<>();
        for (int at = pack.first(); at != Listpack.NONE; at = skip(pack, at, step)) {
            byte[] element = pack.get(at);
            if (seen.find(element) != null) {
                return true;
            }
            seen.add(new Seen(element));
        }
        return false;
    }

    private static int skip(Listpack pack, int from, int elements) {
        int at = from;
        for (int i = 0; i < elements && at != Listpack.NONE; i++) {
            at = pack.next(at);
        }
        return at;
    }

    private static final class Seen extends HashTable.Node<Seen> {
        Seen(byte[] element) {
            super(element);
        }
    }
}
