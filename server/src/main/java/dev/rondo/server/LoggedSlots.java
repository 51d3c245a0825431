package dev.rondo.server;

import dev.rondo.server.cluster.SlotDisk;
import dev.rondo.server.disk.AppendLog;

/** The append-only log of a node, as its cluster sees it. */
record LoggedSlots(AppendLog log) implements SlotDisk {
    @Override
    public boolean isOn() {
        return log.isOn();
    }

    @Override
    public void awaitRoom() {
        log.awaitRoom();
    }

    @Override
    public void flush() {
        log.flush(); // a node with a failing disk still serves reads
    }
}
