package dev.rondo.server;

import dev.rondo.server.dispatch.Replayer;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.replication.EffectApplier;

/** Lets replication run effects as commands. */
record ReplayedEffects(Replayer replayer) implements EffectApplier {
    @Override
    public boolean apply(Slot slot, long version, long nowMs, byte[][] command) {
        return replayer.apply(slot, version, nowMs, command);
    }

    @Override
    public boolean borrowsArguments(byte[][] command) {
        return replayer.borrowsArguments(command);
    }
}
