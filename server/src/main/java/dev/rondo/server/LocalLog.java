package dev.rondo.server;

import dev.rondo.server.cluster.ReplicationCommands;
import dev.rondo.server.disk.Storage;

/** The append-only log of a node, as WAITAOF sees it. */
record LocalLog(Storage storage) implements ReplicationCommands.LocalLog {
    @Override
    public boolean isOn() {
        return storage.appendLog().isOn() || storage.appendLog().isBeginning();
    }

    @Override
    public long position() {
        return storage.appendLog().position();
    }

    @Override
    public long synced() {
        return storage.appendLog().isBeginning() ? -1 : storage.appendLog().synced();
    }

    @Override
    public void whenChanged(Runnable action) {
        storage.appendLog().whenChanged(action);
    }
}
