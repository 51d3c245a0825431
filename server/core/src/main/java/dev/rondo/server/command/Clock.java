package dev.rondo.server.command;

import dev.rondo.runtime.Clocks;

/** The wall-clock time of commands and expiry. In a Raft group, it is the time on which the nodes agree. */
@FunctionalInterface
public interface Clock {
    /** Unix time in milliseconds. */
    long nowMs();

    /** Unix time in microseconds, as precise as the clock allows. */
    default long nowMicros() {
        return nowMs() * 1000;
    }

    /** The wall clock of a node. */
    static Clock of(Clocks clocks) {
        return new Clock() {
            @Override
            public long nowMs() {
                return clocks.wallMs();
            }

            @Override
            public long nowMicros() {
                return clocks.wallMicros();
            }
        };
    }
}
