package dev.rondo.server;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * The time of a {@link LocalCluster}: that of expiry, of the ids and pending entries of streams, and of TIME. It runs
 * like the system's clock, and a test can put it ahead. The application under test can use it as its own clock too.
 * Thread-safe.
 *
 * <p>Elections, and the timeouts of commands such as BLPOP, go by the real time.
 */
public final class TestClock extends Clock {
    /** More than any test needs, and far from an overflow. */
    private static final Duration MAX_ADVANCE = Duration.ofDays(36_525);

    private final AtomicLong advanceMs = new AtomicLong();
    private final InstantSource source = () -> Instant.now().plusMillis(advanceMs.get());
    private final Supplier<List<RondoServer>> nodes;

    TestClock(Supplier<List<RondoServer>> nodes) {
        this.nodes = nodes;
    }

    /**
     * Puts the clock of all nodes ahead. When this method returns, the keys and hash fields that have expired are
     * removed, and their keyspace events are published. Subscribers get those a moment later.
     *
     * @param duration counts in whole milliseconds
     * @throws IllegalArgumentException if the duration is negative, or all advances would exceed 100 years
     */
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException(
                    "The clock can't be set back (" + duration + "): keys that have expired would not return.");
        }
        advanceMs.updateAndGet(before -> {
            if (duration.compareTo(MAX_ADVANCE.minusMillis(before)) > 0) {
                throw new IllegalArgumentException("The clock can be at most 100 years ahead.");
            }
            return before + duration.toMillis();
        });
        nodes.get().forEach(RondoServer::catchUpWithClock);
    }

    long advanceMs() {
        return advanceMs.get();
    }

    @Override
    public Instant instant() {
        return source.instant();
    }

    @Override
    public ZoneId getZone() {
        return ZoneOffset.UTC;
    }

    @Override
    public Clock withZone(ZoneId zone) {
        return source.withZone(zone);
    }
}
