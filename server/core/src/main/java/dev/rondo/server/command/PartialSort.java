package dev.rondo.server.command;

import java.util.Comparator;

/**
 * Sorts only a part of an array, such as the first elements. The order of the other elements is undefined. This is a
 * quicksort that skips the partitions outside the requested part. It follows every detail of Bentley and McIlroy,
 * "Engineering a Sort Function" (1993), because equal elements then end up in the same order as in Redis.
 */
public final class PartialSort<T> {
    private static final int SMALL = 7;
    private static final int LARGE = 40;

    private final T[] items;
    private final int wantedFrom;
    private final int wantedTo;
    private final Comparator<T> order;

    private PartialSort(T[] items, int wantedFrom, int wantedTo, Comparator<T> order) {
        this.items = items;
        this.wantedFrom = wantedFrom;
        this.wantedTo = wantedTo;
        this.order = order;
    }

    /** Sorts the array until the first {@code wanted} elements are in place. */
    public static <T> void sort(T[] items, int wanted, Comparator<T> order) {
        sort(items, 0, wanted, order);
    }

    /** Sorts the array until the elements {@code [from..to)} are in place. */
    public static <T> void sort(T[] items, int from, int to, Comparator<T> order) {
        new PartialSort<>(items, from, to, order).sort(0, items.length);
    }

    private void sort(int from, int to) {
        int low = from;
        int high = to;
        while (high - low >= SMALL) {
            swap(low, pivot(low, high));
            int equalLow = low + 1; // elements before equalLow and after equalHigh equal the pivot
            int left = equalLow;
            int equalHigh = high - 1;
            int right = equalHigh;
            while (true) {
                for (int c; left <= right && (c = compare(left, low)) <= 0; left++) {
                    if (c == 0) {
                        swap(equalLow++, left);
                    }
                }
                for (int c; left <= right && (c = compare(right, low)) >= 0; right--) {
                    if (c == 0) {
                        swap(right, equalHigh--);
                    }
                }
                if (left > right) {
                    break;
                }
                swap(left++, right--);
            }
            swapRanges(low, left, Math.min(equalLow - low, left - equalLow));
            swapRanges(left, high, Math.min(equalHigh - right, high - equalHigh - 1));
            int less = left - equalLow;
            int greater = equalHigh - right;
            if (less > 1 && isWanted(low, low + less)) {
                sort(low, low + less);
            }
            low = high - greater;
            if (greater <= 1 || !isWanted(low, high)) {
                return;
            }
        }
        insertionSort(low, high);
    }

    private boolean isWanted(int from, int to) {
        return from < wantedTo && to > wantedFrom;
    }

    private void insertionSort(int from, int to) {
        for (int i = from + 1; i < to; i++) {
            for (int j = i; j > from && compare(j - 1, j) > 0; j--) {
                swap(j, j - 1);
            }
        }
    }

    /** Chooses the middle element of a few, the median of three for more, and the median of three medians for many. */
    private int pivot(int from, int to) {
        int count = to - from;
        int first = from;
        int middle = from + count / 2;
        int last = to - 1;
        if (count == SMALL) {
            return middle;
        }
        if (count > LARGE) {
            int step = count / 8;
            first = median(first, first + step, first + 2 * step);
            middle = median(middle - step, middle, middle + step);
            last = median(last - 2 * step, last - step, last);
        }
        return median(first, middle, last);
    }

    private int median(int a, int b, int c) {
        if (compare(a, b) < 0) {
            return compare(b, c) < 0 ? b : compare(a, c) < 0 ? c : a;
        }
        return compare(b, c) > 0 ? b : compare(a, c) < 0 ? a : c;
    }

    private int compare(int a, int b) {
        return order.compare(items[a], items[b]);
    }

    private void swap(int a, int b) {
        T item = items[a];
        items[a] = items[b];
        items[b] = item;
    }

    /** Swaps {@code count} elements from {@code low} on with the {@code count} elements before {@code end}. */
    private void swapRanges(int low, int end, int count) {
        for (int i = 0; i < count; i++) {
            swap(low + i, end - count + i);
        }
    }
}
