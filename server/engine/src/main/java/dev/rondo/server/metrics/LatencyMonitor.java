package dev.rondo.server.metrics;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The events that took longer than latency-monitor-threshold. For each event, it keeps the longest duration per second,
 * for the last 160 seconds that had any. Thread-safe.
 */
public final class LatencyMonitor {
    /** Maximum number of samples per event. */
    private static final int MAX_SAMPLES = 160;

    /** The longest duration of an event in one second. */
    public record Sample(long second, long ms) {}

    /** The history of one event: its latest samples, oldest first, and the longest duration ever. */
    public record Series(String event, List<Sample> samples, long maxMs) {
        public Sample latest() {
            return samples.getLast();
        }
    }

    private final Map<String, Series> byEvent = new TreeMap<>();

    /** Adds a duration. The number of events is bounded, since only the program's code names them. */
    public synchronized void add(String event, long second, long durationMs) {
        long ms = durationMs;
        Series present = byEvent.get(event);
        List<Sample> samples = present == null ? new ArrayList<>() : new ArrayList<>(present.samples);
        if (present != null && present.latest().second == second) {
            ms = Math.max(ms, samples.removeLast().ms);
        }
        if (samples.size() == MAX_SAMPLES) {
            samples.remove(0);
        }
        samples.add(new Sample(second, ms));
        byEvent.put(event, new Series(event, samples, Math.max(ms, present == null ? 0 : present.maxMs)));
    }

    public synchronized @Nullable Series of(String event) {
        return byEvent.get(event);
    }

    public synchronized List<Series> all() {
        return List.copyOf(byEvent.values());
    }

    /** Forgets an event. Returns false if it is not known. */
    public synchronized boolean reset(String event) {
        return byEvent.remove(event) != null;
    }

    /** Forgets all events. Returns their number. */
    public synchronized int resetAll() {
        int events = byEvent.size();
        byEvent.clear();
        return events;
    }
}
