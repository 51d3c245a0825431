package dev.rondo.compat.checks.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Collects violations by kind. It keeps a few examples of each kind and counts the others. For one thread. */
final class Findings {
    private static final int MAX_EXAMPLES = 3;

    private final Map<String, Kind> kinds = new LinkedHashMap<>();

    private static final class Kind {
        final List<String> examples = new ArrayList<>();
        int count;
    }

    /** Adds a violation. The words are needed only for examples. */
    void add(String title, Supplier<String> words) {
        Kind kind = kinds.computeIfAbsent(title, unknown -> new Kind());
        kind.count++;
        if (kind.examples.size() < MAX_EXAMPLES) {
            kind.examples.add(words.get());
        }
    }

    boolean isEmpty() {
        return kinds.isEmpty();
    }

    List<String> lines() {
        List<String> lines = new ArrayList<>();
        kinds.forEach((title, kind) -> {
            kind.examples.forEach(example -> lines.add(title + ": " + example));
            if (kind.count > kind.examples.size()) {
                lines.add(title + ": " + (kind.count - kind.examples.size()) + " more");
            }
        });
        return lines;
    }
}
