package dev.rondo.raft.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What clients know about the lists of a cluster. Lists only grow, and each value is unique. So the order of all
 * requests is right if each answer contains everything that was known when its request was made, and if all answers
 * agree.
 */
final class History {
    private static final int MAX_SLOTS = 100;

    /** The longest list that a client has seen, by group and slot. */
    private final Map<Integer, List<Long>> known = new HashMap<>();

    private long lastValue;
    private int writes;
    private int reads;

    long nextValue() {
        return ++lastValue;
    }

    private static int key(int group, int slot) {
        return group * MAX_SLOTS + slot;
    }

    List<Long> known(int group, int slot) {
        return known.getOrDefault(key(group, slot), List.of());
    }

    /**
     * A client gets an answer.
     *
     * @param seen the whole list. After a write, it ends with the new value
     * @param mustSee the size that this list must have
     */
    void answered(int group, int slot, List<Long> seen, int mustSee, boolean isWrite) {
        assertTrue(seen.size() >= mustSee, () -> seen + " does not have what was known before: " + known(group, slot));
        checkAgrees(group, slot, seen);
        if (seen.size() > known(group, slot).size()) {
            known.put(key(group, slot), seen);
        }
        if (isWrite) {
            writes++;
        } else {
            reads++;
        }
    }

    /** The shorter list must be the beginning of the longer one. */
    private void checkAgrees(int group, int slot, List<Long> seen) {
        int common = Math.min(seen.size(), known(group, slot).size());
        assertEquals(known(group, slot).subList(0, common), seen.subList(0, common), "clients have seen two histories");
    }

    /** Whether the state of a group has everything that clients know. */
    boolean isIn(int group, List<List<Long>> slots) {
        for (int slot = 0; slot < slots.size(); slot++) {
            List<Long> list = slots.get(slot);
            int size = known(group, slot).size();
            if (list.size() < size || !list.subList(0, size).equals(known(group, slot))) {
                return false;
            }
        }
        return true;
    }

    int writes() {
        return writes;
    }

    int reads() {
        return reads;
    }
}
