package dev.rondo.runtime;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * Immutable copies that keep the order of their source. Those of {@link Set#copyOf} and {@link Map#copyOf} have another
 * order in each JVM, so a simulation that iterates over them would not repeat.
 */
public final class Copies {

    private Copies() {}

    public static <T> Set<T> setOf(Collection<? extends T> source) {
        return source.isEmpty() ? Set.of() : Collections.unmodifiableSet(new LinkedHashSet<>(source));
    }

    public static <K, V> Map<K, V> mapOf(Map<? extends K, ? extends V> source) {
        return source.isEmpty() ? Map.of() : Collections.unmodifiableMap(new LinkedHashMap<>(source));
    }
}
