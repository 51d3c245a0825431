package dev.rondo.compat.chaos.load;

import java.util.Locale;
import java.util.concurrent.atomic.LongAdder;

/**
 * What applications experienced during one part of a measurement. {@link #latencies} and {@link #errors} are
 * thread-safe. The other fields are for the thread that measures.
 */
public final class Phase {
    static final String HEADER =
            "| phase | s | MB moved | MB/s | requests | errors | p50 ms | p99 ms | p99.9 ms | max ms"
                    + " | p99 against before |\n|---|---|---|---|---|---|---|---|---|---|---|\n";

    final String name;
    final Latencies latencies = new Latencies();
    final LongAdder errors;
    private final long beginNs = System.nanoTime();

    double seconds;

    private double movedBytes;

    Phase(String name) {
        this(name, new LongAdder());
    }

    private Phase(String name, LongAdder errors) {
        this.name = name;
        this.errors = errors;
    }

    /** The time after this phase. Its errors count in this one. */
    Phase afterwards() {
        return new Phase("after " + name, errors);
    }

    /** Notes the duration of the phase. */
    public void end() {
        seconds = (System.nanoTime() - beginNs) / 1e9;
    }

    /** Adds bytes that were copied to another node. */
    public void moved(double bytes) {
        movedBytes += bytes;
    }

    double p99Ms() {
        return latencies.percentileMs(99);
    }

    /** Returns the row for the table under {@link #HEADER}. */
    String line(Phase before) {
        double megabytes = movedBytes / 1e6;
        return String.format(
                Locale.ROOT,
                "| %s | %.1f | %s | %s | %d | %d | %.2f | %.2f | %.2f | %.1f | %.1f |%n",
                name,
                seconds,
                movedBytes == 0 ? "-" : String.format(Locale.ROOT, "%.0f", megabytes),
                movedBytes == 0 ? "-" : String.format(Locale.ROOT, "%.1f", megabytes / seconds),
                latencies.count(),
                errors.sum(),
                latencies.percentileMs(50),
                p99Ms(),
                latencies.percentileMs(99.9),
                latencies.percentileMs(100),
                p99Ms() / before.p99Ms());
    }
}
