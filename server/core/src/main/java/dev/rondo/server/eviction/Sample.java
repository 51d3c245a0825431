package dev.rondo.server.eviction;

import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.LruLfuClock;
import dev.rondo.server.keyspace.RecordHeaders;
import dev.rondo.server.keyspace.S3FifoField;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionRules;
import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.IntPredicate;
import java.util.function.IntToLongFunction;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A few hundred evictable keys that the {@link SamplingCursor} has passed, numbered from 0. Confined to one thread. It
 * takes one lock at a time, and never waits for one.
 *
 * <p>It keeps only the slot, hash, LRU field and expiry of a key. So records may move or go in the meantime.
 */
final class Sample {
    private static final int WANTED_KEYS = 512;
    private static final int NUMBER_BITS = 10;
    private static final int CAPACITY = 1 << NUMBER_BITS;
    private static final int TIE_BITS = 8;
    private static final long MAX_RANK = Long.MAX_VALUE >> NUMBER_BITS + TIE_BITS;
    /** An older batch may lack slots that have got keys, or that this node has taken over. */
    private static final long BATCH_VALID_MS = 1000;

    private final Databases databases;
    private final RandomGenerator random;
    private final SamplingCursor cursor;
    private final Slot[] slots = new Slot[CAPACITY];
    private final RecordHeaders headers = new RecordHeaders(CAPACITY);
    private boolean onlyVolatile;
    private long advancedAtMs;

    Sample(Databases databases, RandomGenerator random) {
        this.databases = databases;
        this.random = random;
        this.cursor = new SamplingCursor(databases, random);
    }

    /** Replaces the keys with the next ones of the wanted slots. It may find none if they are rare or in use. */
    void renew(boolean volatileKeys, IntPredicate isWanted, long nowMs) {
        if (volatileKeys != onlyVolatile || Math.abs(nowMs - advancedAtMs) > BATCH_VALID_MS) {
            cursor.skipBatch();
        }
        onlyVolatile = volatileKeys;
        boolean wasEmpty = size() == 0;
        headers.clear();
        if (!fill(isWanted)) {
            // Other slots will be wanted in a moment. So a batch has all of them, unless the wanted ones are rare.
            cursor.advance(onlyVolatile, wasEmpty ? isWanted : any -> true);
            advancedAtMs = nowMs;
            fill(isWanted);
        }
    }

    /** Returns false if the batch has ended too early. */
    private boolean fill(IntPredicate isWanted) {
        for (int visits = 0; size() < WANTED_KEYS && visits < WANTED_KEYS; ) {
            SamplingCursor.Part part = cursor.next();
            if (part == null) {
                return false;
            } else if (isWanted.test(part.slot().index())) {
                visit(part);
                visits++;
            }
        }
        return true;
    }

    private void visit(SamplingCursor.Part part) {
        Slot slot = part.slot();
        if (!slot.tryLock()) {
            return;
        }
        try {
            if (mayChange(slot) && !part.isOutgrown()) {
                int first = size();
                headers.addPart(slot, part.index(), part.count(), onlyVolatile);
                Arrays.fill(slots, first, size(), slot);
            }
        } finally {
            slot.unlock();
        }
    }

    private boolean mayChange(Slot slot) {
        return slot.isPrimary() && !slot.isOccupied() && !databases.isReadOnly();
    }

    int size() {
        return headers.size();
    }

    /** The number of keys that the sample stands for. */
    long population() {
        return cursor.keys();
    }

    Slot slot(int key) {
        return slots[key];
    }

    int hash(int key) {
        return headers.hash(key);
    }

    int lruField(int key) {
        return headers.lruField(key);
    }

    /** The number of keys that have expired. */
    int countExpired(long nowMs) {
        int count = 0;
        for (int key = 0; key < size(); key++) {
            count += headers.expireAtMs(key) != Entry.NO_EXPIRY && nowMs > headers.expireAtMs(key) ? 1 : 0;
        }
        return count;
    }

    /** All keys in the order of a policy. */
    int[] sorted(EvictionRules rules, long nowMs) {
        return sorted(key -> rank(key, rules, nowMs));
    }

    /** Keys with lower ranks are evicted first; with S3-FIFO, they leave their queue first. Not negative. */
    private long rank(int key, EvictionRules rules, long nowMs) {
        int field = headers.lruField(key);
        return switch (rules.policy().order()) {
            case IDLE, UNMODIFIED -> Integer.MAX_VALUE - LruLfuClock.idleSeconds(field, nowMs);
            case LEAST_FREQUENT -> LruLfuClock.frequency(field, nowMs, rules.lfuDecayMinutes());
            case SOON_EXPIRED -> headers.expireAtMs(key);
            case QUEUED -> S3FifoField.position(field, nowMs);
            case RANDOM, NONE -> 0;
        };
    }

    /** All keys in the order in which they expire. */
    int[] sortedByExpiry() {
        return sorted(
                key -> headers.expireAtMs(key) == Entry.NO_EXPIRY ? MAX_RANK : Math.max(0, headers.expireAtMs(key)));
    }

    /** All keys by ascending rank, and at random where ranks are equal. Ranks must not be negative. */
    private int[] sorted(IntToLongFunction rankOfKey) {
        long[] ranked = new long[size()];
        for (int key = 0; key < size(); key++) {
            long rank = Math.min(MAX_RANK, rankOfKey.applyAsLong(key));
            ranked[key] = (rank << TIE_BITS | random.nextInt(1 << TIE_BITS)) << NUMBER_BITS | key;
        }
        Arrays.sort(ranked);
        int[] keys = new int[size()];
        for (int i = 0; i < size(); i++) {
            keys[i] = (int) ranked[i] & CAPACITY - 1;
        }
        return keys;
    }

    /** Gives a key a new LRU field. Returns false as {@link #ifUnchanged} does. */
    boolean setLruField(int key, int field) {
        return ifUnchanged(key, (slot, entry) -> {
            entry.lruField(field);
            headers.lruField(key, field);
        });
    }

    /**
     * Runs an action on a key under the lock of its slot. Returns false instead if the slot is in use, or if the key is
     * gone or has another field or expiry by now.
     */
    boolean ifUnchanged(int key, BiConsumer<Slot, Entry> action) {
        Slot slot = slots[key];
        if (!slot.tryLock()) {
            return false;
        }
        try {
            Entry entry = mayChange(slot) ? find(key) : null;
            if (entry != null) {
                action.accept(slot, entry);
            }
            return entry != null;
        } finally {
            slot.unlock();
        }
    }

    /** Another key with the same hash, field and expiry is just as good. */
    private @Nullable Entry find(int key) {
        Entry[] found = {null};
        slots[key].forEachWithHash(headers.hash(key), entry -> {
            if (entry.lruField() == headers.lruField(key) && entry.expireAtMs() == headers.expireAtMs(key)) {
                found[0] = entry;
            }
        });
        return found[0];
    }
}
