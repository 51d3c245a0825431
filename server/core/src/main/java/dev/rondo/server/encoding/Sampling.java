package dev.rondo.server.encoding;

import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Chooses random elements of a collection. Time and memory are in proportion to the number of chosen elements. Pure
 * functions.
 */
public final class Sampling {
    /** Up to this size, a list of all elements is cheaper than checking which elements were chosen already. */
    private static final int SMALL = 512;
    /**
     * If more than one in this many elements is wanted, a list of all elements is cheaper. Random attempts would often
     * hit elements that were chosen already.
     */
    private static final int DENSE = 3;

    private Sampling() {}

    /**
     * Chooses different elements, in any order. All sets of elements are equally likely. Returns all elements if there
     * are fewer than {@code wanted}.
     *
     * @param size the number of elements
     * @param all lists the elements
     * @param pick chooses a random element, and always returns the same object for the same element
     */
    public static <T> List<T> distinct(
            int size, long wanted, Supplier<List<T>> all, Supplier<T> pick, RandomGenerator random) {
        if (wanted >= size || size <= SMALL || wanted * DENSE > size) {
            return distinct(all.get(), wanted, random);
        }
        Set<T> chosen = Collections.newSetFromMap(new IdentityHashMap<>());
        while (chosen.size() < wanted) {
            chosen.add(pick.get());
        }
        return new ArrayList<>(chosen);
    }

    /** Chooses different elements of a list, or all if there are fewer than {@code wanted}. Reorders the list. */
    public static <T> List<T> distinct(List<T> elements, long wanted, RandomGenerator random) {
        if (wanted >= elements.size()) {
            return elements;
        }
        int count = (int) wanted;
        for (int i = 0; i < count; i++) {
            Collections.swap(elements, i, i + random.nextInt(elements.size() - i));
        }
        return elements.subList(0, count);
    }

    /** Returns a supplier of random elements of the list. */
    public static <T> Supplier<T> picker(List<T> all, RandomGenerator random) {
        return () -> all.get(random.nextInt(all.size()));
    }
}
