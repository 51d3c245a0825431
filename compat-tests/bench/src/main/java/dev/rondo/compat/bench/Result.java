package dev.rondo.compat.bench;

import java.util.List;

/**
 * The measured turns of one server under one load.
 *
 * @param warmUp its seconds, with a "+" if the compilers were still busy. Empty for a cold server
 */
record Result(String name, List<Work> turns, Generator.Figures figures, long peakMegabytes, String warmUp) {
    /** Figures come from sums, since a median would hide garbage collections. */
    Work total() {
        return turns.stream().reduce(Work::plus).orElseThrow();
    }
}
