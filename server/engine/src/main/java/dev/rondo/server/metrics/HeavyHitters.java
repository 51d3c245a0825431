package dev.rondo.server.metrics;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds the items with the largest total weights in a stream, with a fixed number of counters. This is the Space-Saving
 * algorithm (Metwally, Agrawal and El Abbadi, "Efficient Computation of Frequent and Top-k Elements in Data Streams",
 * ICDT 2005): if all counters are taken, a new item takes over the lightest one, and its weight counts as a possible
 * error.
 *
 * <p>With n counters, every item with more than 1/n of the total weight has a counter. Adding takes O(log n). Not
 * thread-safe.
 *
 * @param <T> the type of the items
 */
public final class HeavyHitters<T> {
    /** An item and the weight that it certainly has. Its true weight can be larger. */
    public record Hitter<T>(T item, long weight) {}

    private static final class Counter<T> {
        T item;
        long weight;
        long error; // the part of the weight that may belong to former items
        int place; // in the heap

        Counter(T item, int place) {
            this.item = item;
            this.place = place;
        }
    }

    private final int capacity;
    private final Map<T, Counter<T>> byItem;
    private final List<Counter<T>> heap; // the lightest first

    public HeavyHitters(int capacity) {
        this.capacity = capacity;
        this.byItem = new HashMap<>(2 * capacity);
        this.heap = new ArrayList<>(capacity);
    }

    public void add(T item, long weight) {
        Counter<T> counter = byItem.get(item);
        if (counter == null) {
            counter = heap.size() < capacity ? newCounter(item) : takeLightest(item);
            byItem.put(item, counter);
        }
        counter.weight += weight;
        sink(counter);
    }

    private Counter<T> newCounter(T item) {
        Counter<T> counter = new Counter<>(item, heap.size());
        heap.add(counter);
        rise(counter);
        return counter;
    }

    private Counter<T> takeLightest(T item) {
        Counter<T> counter = heap.get(0);
        byItem.remove(counter.item);
        counter.item = item;
        counter.error = counter.weight;
        return counter;
    }

    private void rise(Counter<T> counter) {
        while (counter.place > 0) {
            Counter<T> parent = heap.get((counter.place - 1) / 2);
            if (parent.weight <= counter.weight) {
                return;
            }
            swap(counter, parent);
        }
    }

    private void sink(Counter<T> counter) {
        for (int left = 2 * counter.place + 1; left < heap.size(); left = 2 * counter.place + 1) {
            Counter<T> child = heap.get(left);
            if (left + 1 < heap.size() && heap.get(left + 1).weight < child.weight) {
                child = heap.get(left + 1);
            }
            if (counter.weight <= child.weight) {
                return;
            }
            swap(counter, child);
        }
    }

    private void swap(Counter<T> one, Counter<T> other) {
        int place = one.place;
        one.place = other.place;
        other.place = place;
        heap.set(one.place, one);
        heap.set(other.place, other);
    }

    /** The items that have a counter, in no particular order. */
    public List<Hitter<T>> all() {
        return heap.stream()
                .map(counter -> new Hitter<>(counter.item, counter.weight - counter.error))
                .toList();
    }
}
