package dev.rondo.server.command;

import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Wall-clock time. It is injected, so that tests can control it. */
@FunctionalInterface
public interface Clock {
    /** Unix time in milliseconds. */
    long nowMs();

    /** Unix time in microseconds, as precise as the clock allows. */
    default long nowMicros() {
        return nowMs() * 1000;
    }

    /** The system's clock. */
    static Clock system() {
        return new Clock() {
            @Override
            public long nowMs() {
                return System.currentTimeMillis();
            }

            @Override
            public long nowMicros() {
                return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
            }
        };
    }
}
