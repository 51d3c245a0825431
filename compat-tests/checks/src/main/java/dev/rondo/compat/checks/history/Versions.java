package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * The versions of one list, and which transaction appended which token. The caller adds all reads, then calls
 * {@link #order}, and then adds all appends. For one thread.
 */
final class Versions {
    static final int NOBODY = -1;
    private static final int ABORTED = -2;
    private static final int UNSEEN = Integer.MAX_VALUE;

    private final String key;
    private long[] longest = {};
    private int reader = NOBODY;
    private long lastReadNs = Long.MIN_VALUE;
    private ListOrder order = new ListOrder(longest);
    private int[] writers = {};
    /** The positions whose writer appended more tokens to this list afterwards. */
    private final BitSet unfinished = new BitSet();

    private final List<Integer> unseenWriters = new ArrayList<>();
    private int lastWriter = NOBODY;
    private int lastPosition;

    Versions(String key) {
        this.key = key;
    }

    // ---- collecting ----

    void addRead(int transaction, long callNs, long... tokens) {
        lastReadNs = Math.max(lastReadNs, callNs);
        if (reader == NOBODY || tokens.length > longest.length) {
            longest = tokens;
            reader = transaction;
        }
    }

    void order() {
        order = new ListOrder(longest);
        writers = new int[longest.length];
        Arrays.fill(writers, NOBODY);
    }

    /**
     * Adds an append. The appends of a transaction come one after the other. Returns false if the reads contradict
     * their order.
     */
    boolean addAppend(int transaction, long token, boolean isAborted) {
        int position = order.position(token) < 0 ? UNSEEN : order.position(token);
        if (position != UNSEEN) {
            if (writers[position] != NOBODY) {
                throw new IllegalArgumentException("the history appends " + token + " to " + key + " twice");
            }
            writers[position] = isAborted ? ABORTED : transaction;
        }
        boolean isFirst = lastWriter != transaction;
        boolean isOrdered = isFirst || position >= lastPosition;
        if (!isFirst && lastPosition != UNSEEN) {
            unfinished.set(lastPosition);
        }
        lastWriter = transaction;
        lastPosition = position;
        return isOrdered;
    }

    /** Adds a transaction that has happened, and that appended a token that no read shows. */
    void addUnseen(int transaction) {
        if (unseenWriters.isEmpty() || unseenWriters.getLast() != transaction) {
            unseenWriters.add(transaction);
        }
    }

    // ---- reading ----

    String key() {
        return key;
    }

    ListOrder tokens() {
        return order;
    }

    boolean isSeen(long token) {
        return order.position(token) >= 0;
    }

    /** When the last transaction began that read the list. */
    long lastReadNs() {
        return lastReadNs;
    }

    /** The first transaction that read the newest version. */
    int reader() {
        return reader;
    }

    /** Returns the transaction that appended the token at this position. It is negative if none has committed it. */
    int writer(int position) {
        return writers[position];
    }

    /** Whether the history does not contain an append of the token at this position. */
    boolean isFromNobody(int position) {
        return writers[position] == NOBODY && order.position(order.token(position)) == position;
    }

    /** Whether a version that ends here was never committed, because its writer appended more. */
    boolean isUnfinished(int position) {
        return unfinished.get(position);
    }

    /** The transactions that appended a token that no read shows, ascending. */
    List<Integer> unseenWriters() {
        return unseenWriters;
    }
}
