package dev.rondo.compat.checks;

import dev.rondo.compat.checks.fault.Faults;
import dev.rondo.runtime.Clocks;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.LongAdder;

/** Everything that the clients did and saw. Thread-safe. */
public final class History {
    private final Queue<KeyLog> logs = new ConcurrentLinkedQueue<>();
    final Queue<Suspicion> suspicions = new ConcurrentLinkedQueue<>();
    final LongAdder reads = new LongAdder();
    private final Map<String, Map<String, LongAdder>> troubles = new ConcurrentHashMap<>();
    final Faults faults;
    private final Clocks clocks;

    History(Clocks clocks, Faults faults) {
        this.clocks = clocks;
        this.faults = faults;
    }

    /** The clock of all times in this history. */
    long nowNs() {
        return clocks.nanoTime();
    }

    KeyLog newLog(KeyLog.Kind kind, String... keys) {
        KeyLog log = new KeyLog(kind, keys);
        logs.add(log);
        return log;
    }

    Iterable<KeyLog> logs() {
        return logs;
    }

    /** Counts a request that was not acknowledged, under the kinds of the present faults. */
    void trouble(String words) {
        troubles.computeIfAbsent(faults.present(), p -> new ConcurrentHashMap<>())
                .computeIfAbsent(words, w -> new LongAdder())
                .increment();
    }

    /** Number of requests that were not acknowledged for this reason. */
    long count(String reason) {
        return troubles().values().stream()
                .mapToLong(counts -> counts.getOrDefault(reason, 0L))
                .sum();
    }

    /** Number of unacknowledged requests, by the kinds of faults and by reason. */
    Map<String, Map<String, Long>> troubles() {
        Map<String, Map<String, Long>> result = new TreeMap<>();
        troubles.forEach((when, counts) -> {
            Map<String, Long> sums = new TreeMap<>();
            counts.forEach((what, count) -> sums.put(what, count.sum()));
            result.put(when, sums);
        });
        return result;
    }
}
