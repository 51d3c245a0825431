package dev.rondo.server.keyspace;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** The values of a slot that are not packed. Their records know them by an index. Guarded by the slot's lock. */
final class ValueObjects {
    /** A key that is too long for its record, with its value. */
    record LongKey(byte[] key, Object value) {}

    private static final int FIRST_PLACES = 2;

    private @Nullable Object[] objects = new Object[FIRST_PLACES];
    private int[] freed = new int[FIRST_PLACES]; // a stack of indexes
    private int freedCount;
    private int size;

    Object get(int index) {
        return requireNonNull(objects[index]);
    }

    /** Makes sure that the next {@link #add} needs no memory. */
    void makeRoom() {
        if (size == objects.length) {
            freed = new int[2 * size];
            objects = Arrays.copyOf(objects, 2 * size);
        }
    }

    /** Adds an object after {@link #makeRoom}, and returns its index. */
    int add(Object object) {
        int index = freedCount > 0 ? freed[--freedCount] : size;
        objects[index] = object;
        size++;
        return index;
    }

    void remove(int index) {
        objects[index] = null;
        freed[freedCount++] = index;
        size--;
    }

    boolean isEmpty() {
        return size == 0;
    }
}
