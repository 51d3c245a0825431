package dev.rondo.compat.chaos.check;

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
    private volatile String period = "no fault";

    KeyLog newLog(KeyLog.Kind kind, String... keys) {
        KeyLog log = new KeyLog(kind, keys);
        logs.add(log);
        return log;
    }

    Iterable<KeyLog> logs() {
        return logs;
    }

    /** Starts a new period. {@code words} describes what happens to the cluster in it. */
    public void period(String words) {
        period = words;
    }

    /** Counts a request that was not acknowledged, in the current period. */
    void trouble(String words) {
        troubles.computeIfAbsent(period, p -> new ConcurrentHashMap<>())
                .computeIfAbsent(words, w -> new LongAdder())
                .increment();
    }

    /** Number of requests that were not acknowledged for this reason. */
    public long count(String reason) {
        return troubles().values().stream()
                .mapToLong(counts -> counts.getOrDefault(reason, 0L))
                .sum();
    }

    /** Number of unacknowledged requests, by period and reason. */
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
