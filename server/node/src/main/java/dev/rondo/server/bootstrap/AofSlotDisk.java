package dev.rondo.server.bootstrap;

import dev.rondo.server.cluster.table.SlotDisk;
import dev.rondo.server.persistence.aof.Aof;

/** The AOF of a node, as its cluster sees it. */
record AofSlotDisk(Aof log) implements SlotDisk {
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
