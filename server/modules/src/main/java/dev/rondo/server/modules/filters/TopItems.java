package dev.rondo.server.modules.filters;

import dev.rondo.server.encoding.ObjectSize;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The list of a Top-K sketch: a binary heap with the lowest count first. Unused places count as 0. Clients see the
 * order of equal counts, so ties are broken as in Redis.
 */
final class TopItems {
    private static final int ITEM_BYTES = 32;

    /** Immutable. */
    @SuppressWarnings("ArrayRecordComponent") // never compared, and nobody changes the name
    record Item(byte[] name, long fingerprint, long count) {}

    private final @Nullable Item[] heap;
    private long itemBytes;

    /** Takes over the array. */
    TopItems(@Nullable Item[] heap) {
        this.heap = heap;
        for (Item item : heap) {
            itemBytes += bytesOf(item);
        }
    }

    private static long bytesOf(@Nullable Item item) {
        return item == null ? 0 : ITEM_BYTES + ObjectSize.ofArray(item.name.length);
    }

    int capacity() {
        return heap.length;
    }

    @Nullable Item at(int place) {
        return heap[place];
    }

    private long countAt(int place) {
        if (place >= heap.length) {
            return Long.MAX_VALUE;
        }
        Item item = heap[place];
        return item == null ? 0 : item.count;
    }

    /** Returns -1 if the item is not listed. */
    int placeOf(byte[] name, long fingerprint) {
        for (int place = heap.length - 1; place >= 0; place--) {
            Item item = heap[place];
            if (item != null && item.fingerprint == fingerprint && Arrays.equals(item.name, name)) {
                return place;
            }
        }
        return -1;
    }

    /** Lists or updates an item, unless its count is too low. Returns the name of the item that had to leave. */
    byte @Nullable [] offer(Item item) {
        if (item.count < countAt(0)) {
            return null;
        }
        int listedAt = placeOf(item.name, item.fingerprint);
        int place = Math.max(0, listedAt);
        Item old = heap[place];
        itemBytes += bytesOf(item) - bytesOf(old);
        settle(item, place);
        return listedAt >= 0 || old == null ? null : old.name;
    }

    /** The item passes an equal count only in its first step down. Decay can also make it rise. */
    private void settle(Item item, int start) {
        int hole = start;
        while (hole > 0 && item.count < countAt((hole - 1) / 2)) {
            hole = fill(hole, (hole - 1) / 2);
        }
        while (countAt(lowerChild(hole)) < item.count + (hole == start ? 1 : 0)) {
            hole = fill(hole, lowerChild(hole));
        }
        heap[hole] = item;
    }

    /** Returns the new hole. */
    private int fill(int hole, int from) {
        heap[hole] = heap[from];
        return from;
    }

    private int lowerChild(int place) {
        int left = 2 * place + 1;
        return countAt(left + 1) < countAt(left) ? left + 1 : left;
    }

    /** The items that have a count, the highest first. */
    List<Item> ranking() {
        return Arrays.stream(heap)
                .filter(item -> item != null && item.count > 0)
                .sorted(Comparator.comparingLong(Item::count).reversed())
                .toList();
    }

    /** A place counts as in the RDB form, because DUMP, snapshots and digests build that form at once. */
    long footprintBytes() {
        return ObjectSize.ofArray((long) heap.length * TopK.PLACE_BYTES) + itemBytes;
    }

    TopItems copy() {
        return new TopItems(heap.clone());
    }
}
