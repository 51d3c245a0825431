package dev.rondo.server.disk;

import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.Image;
import dev.rondo.server.keyspace.ScanPrefetcher;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.type.HashTable;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The keys of one slot at the start of a snapshot. A key that changes is copied before the change, already encoded for
 * the file. All other keys are read from the slot when the snapshot gets there.
 *
 * <p>The methods of {@link Image} are called under the slot's lock, by any thread. {@link #write} is called once,
 * by the thread that writes the snapshot. All fields except {@code home} are guarded by the slot's lock, until the slot
 * no longer shows this image.
 */
final class SlotImage implements Image {
    /** Moves encoded keys to the file, without any lock. */
    interface Output {
        void pass() throws IOException;
    }

    /** Bytes that are encoded under one hold of the lock. A single value can be larger. */
    static final int PART_BYTES = 1 << 14;

    /** Memory that the entries of a small slot take, which is more than their encoded bytes. */
    private static final int SMALL_SLOT_BYTES = 2 * PART_BYTES;

    private final int keys;
    private final Consumer<EncodedKeys.Copy> copies;
    private volatile Slot home;
    private @Nullable KeySet settled; // the keys that are copied, and those that were added later; null if none
    private Entry @Nullable [] rest; // null until the slot is read in parts
    private int next; // index in rest
    private boolean isDetached; // the slot does not show this image any more

    /**
     * Keeps the present state of a locked slot.
     *
     * @param copies receives keys before they change. Called under the slot's lock, so it must not block
     */
    SlotImage(Slot home, Consumer<EncodedKeys.Copy> copies) {
        this.copies = copies;
        this.keys = home.size();
        this.home = home;
        home.show(this);
    }

    /** The number of keys at the start. */
    int keys() {
        return keys;
    }

    // ---- for those who change the slot ----

    @Override
    public void movedTo(Slot newHome) {
        home = newHome;
    }

    @Override
    public void changing(Entry entry) {
        if (!isWritten(entry) && settle(entry.key(), entry.hash())) {
            copies.accept(EncodedKeys.Copy.of(entry));
        }
    }

    @Override
    public void adding(byte[] key) {
        settle(key, HashTable.hash(key));
    }

    /** Notes that the file needs no more of this key from the slot. Returns false if that was known. */
    private boolean settle(byte[] key, int hash) {
        if (settled == null) {
            settled = new KeySet();
        }
        return settled.add(key, hash);
    }

    @Override
    public void clearing(Entry[] all) {
        if (rest == null) {
            rest = all;
        }
        detach();
    }

    @Override
    public boolean has(Entry entry) {
        return isWritten(entry) || settled != null && settled.contains(entry.key(), entry.hash());
    }

    /** Large slots are written in the order of the hashes, so no entry needs a mark. */
    private boolean isWritten(Entry entry) {
        return rest != null && next > 0 && (next == rest.length || entry.hash() < rest[next].hash());
    }

    private void detach() {
        isDetached = true;
        home.hide(this);
    }

    // ---- for the snapshot ----

    /**
     * Encodes all keys that are not copied. Locks the slot only for short times.
     *
     * @param output called after each part of a large slot
     */
    void write(EncodedKeys to, Output output) throws IOException {
        ScanPrefetcher prefetcher = new ScanPrefetcher();
        if (encodeSmall(to, prefetcher)) {
            return;
        }
        prepareParts();
        while (encodePart(to, prefetcher)) {
            output.pass();
        }
    }

    /** Encodes the whole slot if it is small. Returns false if it is not. */
    private boolean encodeSmall(EncodedKeys to, ScanPrefetcher prefetcher) {
        Slot slot = lock();
        try {
            if (isDetached || slot.bytes() > SMALL_SLOT_BYTES) {
                return false;
            }
            if (slot.size() >= ScanPrefetcher.MIN_KEYS) {
                prefetcher.fetch(slot, 0);
            }
            slot.forEach(entry -> encode(entry, to));
            detach();
            return true;
        } finally {
            slot.unlock();
        }
    }

    private void prepareParts() {
        Slot slot = lock();
        Entry[] all;
        try {
            all = slot.snapshot();
        } finally {
            slot.unlock();
        }
        Entry[] sorted = sortedByHash(all); // takes too long for the lock
        slot = lock();
        try {
            if (rest == null) {
                rest = sorted;
            }
        } finally {
            slot.unlock();
        }
    }

    /** Sorts numbers instead of the entries. Otherwise most comparisons would miss the processor's cache. */
    private static Entry[] sortedByHash(Entry[] entries) {
        long[] hashesAndIndexes = new long[entries.length];
        Arrays.setAll(hashesAndIndexes, i -> (long) entries[i].hash() << Integer.SIZE | i);
        Arrays.sort(hashesAndIndexes);
        Entry[] sorted = new Entry[entries.length];
        Arrays.setAll(sorted, i -> entries[(int) hashesAndIndexes[i]]);
        return sorted;
    }

    /** Encodes the next keys. Returns whether there are more. */
    private boolean encodePart(EncodedKeys to, ScanPrefetcher prefetcher) {
        int end = to.size() + PART_BYTES;
        Slot slot = lock();
        try {
            Entry[] all = Objects.requireNonNull(rest);
            while (next < all.length && (to.size() < end || all[next].hash() == all[next - 1].hash())) {
                if (next % ScanPrefetcher.STEPS == 0) {
                    prefetcher.fetch(all, next);
                }
                encode(all[next++], to);
            }
            if (next == all.length && !isDetached) {
                detach();
            }
            return next < all.length;
        } finally {
            slot.unlock();
        }
    }

    private void encode(Entry entry, EncodedKeys to) {
        if (settled == null || !settled.contains(entry.key(), entry.hash())) {
            to.add(entry);
        }
    }

    /** Gives the image up, if the snapshot has failed. */
    void drop() {
        Slot slot = lock();
        try {
            if (!isDetached) {
                detach();
            }
        } finally {
            slot.unlock();
        }
    }

    private Slot lock() {
        while (true) {
            Slot slot = home;
            slot.lock();
            if (slot == home) {
                return slot;
            }
            slot.unlock();
        }
    }
}
