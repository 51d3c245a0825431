package dev.rondo.server.bootstrap;

import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.Watchdog;
import dev.rondo.server.replication.protocol.EffectApplier;

/** Lets the watchdog see an effect that does not end. A long log is no stall, because each effect is progress. */
record WatchedEffects(EffectApplier applier, Watchdog watchdog) implements EffectApplier {
    @Override
    public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
        watchdog.beginWork();
        try {
            return applier.apply(slot, version, nowMs, command);
        } finally {
            watchdog.endWork();
        }
    }
}
