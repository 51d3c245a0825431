package dev.rondo.server.metrics;

import java.util.concurrent.atomic.LongAdder;

/** Counts events and the time that they took. Thread-safe. */
public final class Durations {
    private final LongAdder count = new LongAdder();
    private final LongAdder totalNs = new LongAdder();

    /** Counts an event that has taken this time. */
    public void add(long durationNs) {
        totalNs.add(durationNs);
        count.increment();
    }

    /** Adds these numbers to a metric. */
    public void addTo(Metrics.Times times, String... labels) {
        times.add(count.sum(), totalNs.sum() / 1e9, labels);
    }
}
