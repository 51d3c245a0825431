package dev.rondo.compat.checks;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicIntegerArray;

/**
 * Names of keys that all clients use at the same time. After some uses, a new name replaces an old one. So the history
 * of each key stays short. Thread-safe.
 */
final class SharedKeys {
    private static final int KEYS = 16;
    private static final int MAX_USES = 300;

    private final String kind;
    private final AtomicIntegerArray uses = new AtomicIntegerArray(KEYS);

    SharedKeys(String kind) {
        this.kind = kind;
    }

    String pick(SplittableRandom random) {
        int index = random.nextInt(KEYS);
        return name(index, uses.getAndIncrement(index) / MAX_USES);
    }

    /** All names that were picked so far. */
    List<String> all() {
        List<String> names = new ArrayList<>();
        for (int index = 0; index < KEYS; index++) {
            for (int generation = 0; generation * MAX_USES < uses.get(index); generation++) {
                names.add(name(index, generation));
            }
        }
        return names;
    }

    private String name(int index, int generation) {
        return kind + ":" + index + ":" + generation;
    }
}
