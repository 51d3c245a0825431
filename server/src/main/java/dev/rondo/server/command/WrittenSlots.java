package dev.rondo.server.command;

import java.util.BitSet;

/**
 * The slots that one client has written to. The set is too large to stay in the processor's cache, so new slots are
 * collected first and added together. Then the cache misses overlap. Used by one thread at a time.
 */
final class WrittenSlots {
    private static final int MAX_RECENT = 64;

    private final BitSet earlier = new BitSet();
    private final char[] recent = new char[MAX_RECENT];
    private int recentCount;

    void add(int slot) {
        if (recentCount == MAX_RECENT) {
            addRecent();
        }
        recent[recentCount++] = (char) slot;
    }

    /** Returns the set itself, not a copy. It is complete only until the next {@link #add}. */
    BitSet all() {
        addRecent();
        return earlier;
    }

    private void addRecent() {
        for (int i = 0; i < recentCount; i++) {
            int slot = recent[i];
            if (!earlier.get(slot)) { // the set has no padding, so it is written only if it changes
                earlier.set(slot);
            }
        }
        recentCount = 0;
    }
}
