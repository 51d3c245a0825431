package dev.rondo.server.keyspace;

import java.util.Arrays;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.IntFunction;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The slots that have a certain property, so that a regular task need not look at all 16384 slots. Thread-safe.
 *
 * <ul>
 *   <li>Whoever gives a slot the property adds the slot under its lock. This costs one volatile read if the slot is
 *       already there.
 *   <li>Nobody has to remove a slot. A search does that when it finds one without the property. So the set may
 *       contain too many slots, but never too few.
 * </ul>
 */
public final class SlotSet {
    private final AtomicLongArray words = new AtomicLongArray(KeySlot.SLOTS / Long.SIZE);
    private final AtomicInteger size = new AtomicInteger(); // so that a search of an empty set reads no words

    /** Adds a locked slot. */
    public void add(int slot) {
        if (!contains(slot)) {
            size.incrementAndGet();
            words.accumulateAndGet(slot / Long.SIZE, 1L << slot, (word, bit) -> word | bit);
        }
    }

    /** Removes a locked slot that has lost the property. */
    void remove(int slot) {
        if (contains(slot)) {
            words.accumulateAndGet(slot / Long.SIZE, 1L << slot, (word, bit) -> word & ~bit);
            size.decrementAndGet();
        }
    }

    /** The slots that may have the property, as a new set. Looks at none of them. */
    BitSet copy() {
        long[] copy = new long[words.length()];
        Arrays.setAll(copy, words::get);
        return BitSet.valueOf(copy);
    }

    /** Whether the slot may have the property. */
    public boolean contains(int slot) {
        return (words.get(slot / Long.SIZE) & 1L << slot) != 0;
    }

    /**
     * The first slot from {@code from} on that has the property; null if there is none. Never waits for a lock.
     *
     * @param slots returns the slot with an index
     * @param hasProperty runs without the lock, and once more with it before the slot is removed
     */
    public @Nullable Slot next(int from, IntFunction<Slot> slots, Predicate<Slot> hasProperty) {
        return next(from, index -> true, slots, hasProperty);
    }

    /** Like the method above, but skips unwanted indexes without loading their slots, which avoids cache misses. */
    @Nullable Slot next(int from, IntPredicate isWanted, IntFunction<Slot> slots, Predicate<Slot> hasProperty) {
        for (int index = next(from, isWanted); index >= 0; index = next(index + 1, isWanted)) {
            Slot slot = slots.apply(index);
            if (hasProperty.test(slot)) {
                return slot;
            }
            removeUnless(hasProperty, slot);
        }
        return null;
    }

    /** All slots that have the property, as a new set. Otherwise like {@link #next}. */
    public BitSet all(IntFunction<Slot> slots, Predicate<Slot> hasProperty) {
        if (size.get() == 0) {
            return new BitSet();
        }
        long[] found = new long[words.length()];
        for (int i = 0; i < found.length; i++) {
            for (long rest = words.get(i); rest != 0; rest &= rest - 1) {
                Slot slot = slots.apply(i * Long.SIZE + Long.numberOfTrailingZeros(rest));
                if (hasProperty.test(slot)) {
                    found[i] |= Long.lowestOneBit(rest);
                } else {
                    removeUnless(hasProperty, slot);
                }
            }
        }
        return BitSet.valueOf(found);
    }

    private void removeUnless(Predicate<Slot> hasProperty, Slot slot) {
        if (slot.tryLock()) {
            try {
                if (!hasProperty.test(slot)) {
                    remove(slot.index());
                }
            } finally {
                slot.unlock();
            }
        }
    }

    /** The first wanted slot of the set from {@code from} on; -1 if there is none. */
    private int next(int from, IntPredicate isWanted) {
        if (size.get() == 0) {
            return -1;
        }
        long mask = -1L << from;
        for (int i = from / Long.SIZE; i < words.length(); i++) {
            for (long rest = words.get(i) & mask; rest != 0; rest &= rest - 1) {
                int index = i * Long.SIZE + Long.numberOfTrailingZeros(rest);
                if (isWanted.test(index)) {
                    return index;
                }
            }
            mask = -1L;
        }
        return -1;
    }
}
