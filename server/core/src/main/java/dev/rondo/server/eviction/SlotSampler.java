package dev.rondo.server.eviction;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.Arrays;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses random served slots, weighted by their number of evictable keys. It uses a list of slots that is renewed now
 * and then, because a pass over all slots for every choice would take too long. Not thread-safe.
 */
public final class SlotSampler {
    private static final long NEW_AFTER_NS = 50_000_000;
    /**
     * A list is used for one choice per this many keys. With more choices, its slots would be emptied and others
     * spared.
     */
    private static final int KEYS_PER_CHOICE = 8;

    private static final int MIN_CHOICES = 64;

    /** Maximum number of slots that one choice passes over because they are not wanted. */
    private static final int MAX_UNWANTED = 32;

    private final Databases databases;
    private Slot[] slots = {};
    private long[] upTo = {}; // number of keys in this slot and all slots before it
    private int count;
    private boolean volatileOnly;
    private long listedAtNs;
    private long choicesLeft;

    public SlotSampler(Databases databases) {
        this.databases = databases;
    }

    /**
     * Prepares for choices. Renews the list if it is outdated.
     *
     * @param anew whether choices have found nothing. The new list then has only the wanted slots, which may be rare
     */
    public void prepare(boolean onlyVolatile, boolean anew, Predicate<Slot> isWanted) {
        long nowNs = System.nanoTime();
        boolean stale = choicesLeft <= 0 || nowNs - listedAtNs > NEW_AFTER_NS;
        if (anew || stale || count == 0 || volatileOnly != onlyVolatile) {
            volatileOnly = onlyVolatile;
            listedAtNs = nowNs;
            list(anew ? isWanted : slot -> true);
        }
    }

    private void list(Predicate<Slot> isWanted) {
        count = 0;
        long keys = 0;
        for (Keyspace keyspace : databases.existing()) {
            for (Slot slot = keyspace.nextWithKeys(0); slot != null; slot = keyspace.nextWithKeys(slot.index() + 1)) {
                int candidates = volatileOnly ? slot.expiring() : slot.size();
                if (candidates > 0 && slot.isPrimary() && isWanted.test(slot)) {
                    keys += candidates;
                    add(slot, keys);
                }
            }
        }
        Arrays.fill(slots, count, slots.length, null);
        choicesLeft = Math.max(MIN_CHOICES, keys / KEYS_PER_CHOICE);
    }

    private void add(Slot slot, long keys) {
        if (count == slots.length) {
            int capacity = Math.max(16, 2 * count);
            slots = Arrays.copyOf(slots, capacity);
            upTo = Arrays.copyOf(upTo, capacity);
        }
        slots[count] = slot;
        upTo[count++] = keys;
    }

    /** A random slot that is wanted; null if none was found. */
    public @Nullable Slot choose(RandomGenerator random, Predicate<Slot> isWanted) {
        if (count == 0) {
            return null;
        }
        choicesLeft--;
        for (int i = 0; i < MAX_UNWANTED; i++) {
            int place = Arrays.binarySearch(upTo, 0, count, random.nextLong(upTo[count - 1]) + 1);
            Slot slot = slots[place < 0 ? -place - 1 : place];
            if (isWanted.test(slot)) {
                return slot;
            }
        }
        return null;
    }
}
