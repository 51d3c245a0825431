package dev.rondo.server.keyspace;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/**
 * The role and the numbers of keys of each slot, in dense arrays, and their totals. Asking the 16384 slots themselves
 * would take a millisecond, for each DBSIZE and several times for each INFO.
 *
 * <p>A slot reports under its lock. Readers take no lock, so what they see of a slot may be a moment old.
 *
 * <p>Each block of 256 slots has its own totals, so event loops don't queue for one cache line. A {@code LongAdder}
 * would avoid that too. But its sum can include the deletion of a key and miss its creation, and so be too low.
 */
public final class KeyCounts {
    /** What this node has of a slot. */
    public enum Holding {
        NOTHING,
        /** The node is the primary, or is just handing the slot over. */
        SERVED,
        COMPLETE_REPLICA,
        INCOMPLETE_REPLICA
    }

    private static final int BLOCK_SLOTS = 256;

    /** A sum over slots, with a part for each block. */
    static final class Total {
        private static final int LONGS_PER_CACHE_LINE = 8;

        private final AtomicLongArray parts = new AtomicLongArray(indexOf(KeySlot.SLOTS));

        private static int indexOf(int slot) {
            return slot / BLOCK_SLOTS * LONGS_PER_CACHE_LINE;
        }

        private void add(int slot, int more) {
            if (more != 0) {
                parts.addAndGet(indexOf(slot), more);
            }
        }

        private long ofBlock(int slot) {
            return parts.get(indexOf(slot));
        }

        long sum() {
            long sum = 0;
            for (int slot = 0; slot < KeySlot.SLOTS; slot += BLOCK_SLOTS) {
                sum += ofBlock(slot);
            }
            return sum;
        }
    }

    /** The numbers of keys that one database has in each slot. */
    public static final class OfDatabase {
        private final int prefix;
        private final int[] keys = new int[KeySlot.SLOTS];
        final int[] publishedKeys = new int[KeySlot.SLOTS]; // without the changes of unfinished requests
        private final int[] expiring = new int[KeySlot.SLOTS];
        final Total servedKeys = new Total();
        final Total servedExpiring = new Total();
        private final Total otherKeys = new Total();

        private OfDatabase(int prefix) {
            this.prefix = prefix;
        }

        /** The {@link Entry#prefix} of the keys. */
        public int prefix() {
            return prefix;
        }

        public int keys(int slot) {
            return keys[slot];
        }

        public int expiring(int slot) {
            return expiring[slot];
        }
    }

    /** The counts of every database that has never had a key. Nobody changes them. */
    private static final OfDatabase UNUSED = new OfDatabase(-1);

    private static final byte SERVED = (byte) Holding.SERVED.ordinal();

    private final byte[] holdings = new byte[KeySlot.SLOTS];
    private final AtomicIntegerArray slotsByHolding = new AtomicIntegerArray(Holding.values().length);
    private final long[] bytes = new long[KeySlot.SLOTS];
    private final OfDatabase first = new OfDatabase(0);
    private volatile OfDatabase[] byPrefix = {first}; // both are replaced when a database gets its first key
    private volatile List<OfDatabase> used = List.of(first);

    KeyCounts() {
        slotsByHolding.set(Holding.NOTHING.ordinal(), KeySlot.SLOTS);
    }

    void noteRole(Slot slot) {
        int index = slot.index();
        byte before = holdings[index];
        byte now = (byte) holdingOf(slot).ordinal();
        if (now == before) {
            return;
        }
        holdings[index] = now;
        slotsByHolding.incrementAndGet(now);
        slotsByHolding.decrementAndGet(before);
        if (now == SERVED || before == SERVED) {
            int sign = now == SERVED ? 1 : -1;
            for (OfDatabase each : used) {
                each.servedKeys.add(index, sign * each.keys[index]);
                each.servedExpiring.add(index, sign * each.expiring[index]);
                each.otherKeys.add(index, -sign * each.keys[index]);
            }
        }
    }

    void addKeys(OfDatabase counts, int slot, int more) {
        counts.keys[slot] += more;
        (isServed(slot) ? counts.servedKeys : counts.otherKeys).add(slot, more);
    }

    void addExpiring(OfDatabase counts, int slot, int more) {
        counts.expiring[slot] += more;
        if (isServed(slot)) {
            counts.servedExpiring.add(slot, more);
        }
    }

    void noteBytes(Slot slot) {
        bytes[slot.index()] = slot.bytes();
    }

    /** See {@link Slot#bytes}. */
    public long bytes(int slot) {
        return bytes[slot];
    }

    /** Whether this node serves a slot, or has a replica that is in sync. */
    public boolean isComplete(int slot) {
        return isServed(slot) || holdings[slot] == Holding.COMPLETE_REPLICA.ordinal();
    }

    /** The number of keys that a slot has in all databases. */
    public int keys(int slot) {
        int sum = 0;
        for (OfDatabase each : byPrefix) {
            sum += each.keys[slot];
        }
        return sum;
    }

    /** Whether this node serves a slot that has keys, or with {@code onlyExpiring}, keys with an expiry. */
    public boolean hasServedKeys(int slot, boolean onlyExpiring) {
        for (OfDatabase each : byPrefix) {
            if ((onlyExpiring ? each.expiring : each.keys)[slot] > 0) {
                return isServed(slot);
            }
        }
        return false;
    }

    private static Holding holdingOf(Slot slot) {
        return switch (slot.role()) {
            case ABSENT -> Holding.NOTHING;
            case PRIMARY, PARKED -> Holding.SERVED;
            case REPLICA -> slot.isInSync() ? Holding.COMPLETE_REPLICA : Holding.INCOMPLETE_REPLICA;
        };
    }

    /** Database 0 and all that have ever had a key, in ascending order. */
    public List<OfDatabase> used() {
        return used;
    }

    /** The counts of a database, only for reading. */
    public OfDatabase of(int prefix) {
        OfDatabase[] present = byPrefix;
        return prefix < present.length ? present[prefix] : UNUSED;
    }

    /** The counts of a database, for a slot that changes them. */
    OfDatabase changing(int prefix) {
        OfDatabase present = prefix == 0 ? first : of(prefix);
        return present == UNUSED ? create(prefix) : present;
    }

    private synchronized OfDatabase create(int prefix) {
        if (of(prefix) == UNUSED) {
            OfDatabase[] next = new OfDatabase[Math.max(byPrefix.length, prefix + 1)];
            Arrays.setAll(next, each -> each == prefix ? new OfDatabase(prefix) : of(each));
            used = Stream.of(next).filter(each -> each != UNUSED).toList();
            byPrefix = next; // last, so that nobody counts in a database that the list lacks
        }
        return of(prefix);
    }

    /** Counts a locked slot again after it was emptied or swapped. All its keys have the prefix 0 then. */
    void recount(Slot slot) {
        int index = slot.index();
        for (OfDatabase each : used) {
            addKeys(each, index, (each == first ? slot.size() : 0) - each.keys[index]);
            addExpiring(each, index, (each == first ? slot.expiring() : 0) - each.expiring[index]);
        }
    }

    /** @param changed has the bit {@code 1L << prefix} for each database to publish. Some databases share a bit */
    void publishKeys(int slot, long changed) {
        List<OfDatabase> all = used;
        for (int i = 0; i < all.size(); i++) {
            OfDatabase each = all.get(i);
            if ((changed & 1L << each.prefix) != 0) {
                each.publishedKeys[slot] = each.keys[slot];
            }
        }
    }

    /** Whether a slot has keys, if the changes of unfinished requests don't count. */
    boolean hasPublishedKeys(int slot) {
        for (OfDatabase each : used) {
            if (each.publishedKeys[slot] > 0) {
                return true;
            }
        }
        return false;
    }

    /** Whether the locked slot has reported everything. */
    boolean knows(Slot slot) {
        int index = slot.index();
        int keys = 0;
        int expiring = 0;
        List<OfDatabase> all = used;
        for (int i = 0; i < all.size(); i++) {
            keys += all.get(i).keys[index];
            expiring += all.get(i).expiring[index];
        }
        return holdings[index] == holdingOf(slot).ordinal() && keys == slot.size() && expiring == slot.expiring();
    }

    /** The number of slots that this node holds in this way. */
    public int slots(Holding holding) {
        return slotsByHolding.get(holding.ordinal());
    }

    /** The first served slot from {@code from} on with expiring keys; the number of slots if there is none. */
    int nextExpiring(OfDatabase counts, int from) {
        int slot = from;
        while (slot < KeySlot.SLOTS && !(counts.expiring[slot] > 0 && isServed(slot))) {
            slot += slot % BLOCK_SLOTS == 0 && counts.servedExpiring.ofBlock(slot) == 0 ? BLOCK_SLOTS : 1;
        }
        return slot;
    }

    boolean isServed(int slot) {
        return holdings[slot] == SERVED;
    }

    long servedKeys() {
        return used.stream().mapToLong(each -> each.servedKeys.sum()).sum();
    }

    long sumOfServed(int[] counts) {
        long sum = 0;
        for (int slot = 0; slot < KeySlot.SLOTS; slot++) {
            sum += holdings[slot] == SERVED ? counts[slot] : 0;
        }
        return sum;
    }

    long allKeys() {
        long sum = 0;
        for (OfDatabase each : used) {
            sum += each.servedKeys.sum() + each.otherKeys.sum();
        }
        return sum;
    }
}
