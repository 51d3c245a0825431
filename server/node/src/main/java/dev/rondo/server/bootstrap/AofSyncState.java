package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.commands.ReplicationCommands;
import dev.rondo.server.persistence.Storage;

/** The AOF of a node, as WAITAOF sees it. */
record AofSyncState(Storage storage) implements ReplicationCommands.LocalAof {
    @Override
    public boolean isOn() {
        return storage.aof().isOn() || storage.aof().isBeginning();
    }

    @Override
    public long position() {
        return storage.aof().position();
    }

    @Override
    public long synced() {
        return storage.aof().isBeginning() ? -1 : storage.aof().synced();
    }

    @Override
    public void whenChanged(Runnable action) {
        storage.aof().whenChanged(action);
    }
}
