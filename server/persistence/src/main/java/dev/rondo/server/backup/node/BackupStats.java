package dev.rondo.server.backup.node;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What a node knows of the backups of its cluster. Thread-safe. */
final class BackupStats {

    private final NodeRuntime runtime;
    final LongAdder failures = new LongAdder();

    private final AtomicLong newestAtMs = new AtomicLong(); // 0 if none is known

    BackupStats(NodeRuntime runtime) {
        this.runtime = runtime;
    }

    /** Notes that there is a complete backup from this Unix time. */
    void taken(long atMs) {
        newestAtMs.accumulateAndGet(Math.min(atMs, runtime.wallMs()), Math::max);
    }

    double ageSeconds() {
        long atMs = newestAtMs.get();
        return atMs == 0 ? Double.POSITIVE_INFINITY : (runtime.wallMs() - atMs) / 1e3;
    }
}
