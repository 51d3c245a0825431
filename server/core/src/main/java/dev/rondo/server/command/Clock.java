package dev.rondo.server.command;

import dev.rondo.runtime.Clocks;
import java.util.function.LongSupplier;

/** The wall-clock time of commands and expiry. In a Raft group, it is the time on which the nodes agree. */
@FunctionalInterface
public interface Clock {
    /** Unix time in milliseconds. */
    long nowMs();

    /** Unix time in microseconds, as precise as the clock allows. */
    default long nowMicros() {
        return nowMs() * 1000;
    }

    /** A clock that is ahead of this one by a number of milliseconds, which can change. */
    default Clock plus(LongSupplier advanceMs) {
        Clock behind = this;
        return new Clock() {
            @Override
            public long nowMs() {
                return behind.nowMs() + advanceMs.getAsLong();
            }

            @Override
            public long nowMicros() {
                return behind.nowMicros() + advanceMs.getAsLong() * 1000;
            }
        };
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
