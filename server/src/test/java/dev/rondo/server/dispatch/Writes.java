package dev.rondo.server.dispatch;

import java.lang.reflect.Array;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Counts what the event loops of a {@link WriteReportingLoader} write. Public for the classes of that loader. */
public final class Writes {
    private static final int PADDING_BYTES = 128;
    /** Other elements have 4 bytes, also references in heaps below 32 GB. */
    private static final Map<Class<?>, Integer> ELEMENT_BYTES =
            Map.of(boolean.class, 1, byte.class, 1, char.class, 2, short.class, 2, long.class, 8, double.class, 8);

    /** {@code @Contended} covers only the fields that its own class declares. */
    private static final ClassValue<Set<String>> PADDED_FIELDS = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            Set<String> fields = new HashSet<>(type.getSuperclass() == null ? Set.of() : get(type.getSuperclass()));
            if (Arrays.toString(type.getDeclaredAnnotations()).contains(".Contended(")) {
                Arrays.stream(type.getDeclaredFields()).forEach(field -> fields.add(field.getName()));
            }
            return fields;
        }
    };

    /** Guarded by the class. */
    private static final Map<Thread, IdentityHashMap<Object, Tally>> LOOPS = new HashMap<>();

    /** The writes of one loop to one object. */
    private static final class Tally {
        int all;
        String site = "";
        int unpadded;
        Object unpaddedPlace = "";
        String unpaddedSite = "";
    }

    private Writes() {}

    /** Reports a write to a field. */
    public static void field(Object target, String field, String site) {
        if (target != null) {
            count(target, field, PADDED_FIELDS.get(target.getClass()).contains(field), site);
        }
    }

    /** Reports a write to an element of an array. */
    public static void element(Object array, int index, String site) {
        elements(array, index, index + 1, site);
    }

    /** Replaces {@link System#arraycopy}. */
    public static void copy(Object source, int from, Object target, int to, int length, String site) {
        System.arraycopy(source, from, target, to, length);
        if (length > 0) {
            elements(target, to, to + length, site);
        }
    }

    private static void elements(Object array, int from, int to, String site) {
        if (site.startsWith("RequestDecoder.")) {
            return; // requests have no padding, but SpareRequests renews them
        }
        if (site.startsWith("ReplyWriter.")) {
            return; // a pipeline passes the start of the buffer only once
        }
        int margin = PADDING_BYTES / ELEMENT_BYTES.getOrDefault(array.getClass().getComponentType(), 4);
        count(array, from, from >= margin && to <= Array.getLength(array) - margin, site);
    }

    private static synchronized void count(Object target, Object place, boolean isPadded, String site) {
        if (!Thread.currentThread().getName().startsWith("client-")) {
            return;
        }
        Tally tally = LOOPS.computeIfAbsent(Thread.currentThread(), unused -> new IdentityHashMap<>())
                .computeIfAbsent(target, unused -> new Tally());
        tally.all++;
        tally.site = site;
        if (!isPadded) {
            tally.unpadded++;
            tally.unpaddedPlace = place;
            tally.unpaddedSite = site;
        }
    }

    static synchronized void forget() {
        LOOPS.clear();
    }

    /** The number of loops that have written one object more than {@code limit} times. */
    static synchronized long busyLoops(int limit) {
        return LOOPS.values().stream()
                .filter(loop -> loop.values().stream().anyMatch(tally -> tally.all > limit))
                .count();
    }

    /** Describes the objects that a loop has written more than {@code limit} times without padding, or not alone. */
    static synchronized Set<String> faults(int limit) {
        Set<String> faults = new TreeSet<>();
        IdentityHashMap<Object, Tally> busy = new IdentityHashMap<>();
        for (IdentityHashMap<Object, Tally> loop : LOOPS.values()) {
            loop.forEach((target, tally) -> {
                if (tally.all > limit && busy.put(target, tally) != null) {
                    faults.add(tally.site + " writes the same " + nameOf(target) + " on several loops");
                }
                if (tally.unpadded > limit) {
                    faults.add("%s writes %s at %s without padding"
                            .formatted(tally.unpaddedSite, nameOf(target), tally.unpaddedPlace));
                }
            });
        }
        return faults;
    }

    private static String nameOf(Object target) {
        Class<?> type = target.getClass();
        return type.isArray() ? type.getSimpleName() + " of length " + Array.getLength(target) : type.getName();
    }
}
