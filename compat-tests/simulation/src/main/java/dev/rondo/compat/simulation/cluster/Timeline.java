package dev.rondo.compat.simulation.cluster;

import dev.rondo.compat.simulation.kernel.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;

/** What has happened in a simulation, as lines for a person: the faults, and the logs of all nodes. */
public final class Timeline {

    private static final int MAX_LINES = 20_000;

    private final Scheduler scheduler;
    private final Deque<String> lines = new ArrayDeque<>();
    private Consumer<String> reader = line -> {};

    Timeline(Scheduler scheduler) {
        this.scheduler = scheduler;
    }

    /** Passes each further line on as soon as it is written. */
    public void follow(Consumer<String> newReader) {
        reader = newReader;
    }

    /** Notes what the simulation does to the cluster. */
    public void note(String text) {
        add("*****", text);
    }

    void add(String source, String text) {
        String line = String.format(Locale.ROOT, "%8.3f %-7s %s", scheduler.nowNs() / 1e9, source, text);
        if (lines.size() == MAX_LINES) {
            lines.remove();
        }
        lines.add(line);
        reader.accept(line);
    }

    /** The newest lines. */
    public List<String> lines() {
        return List.copyOf(lines);
    }
}
