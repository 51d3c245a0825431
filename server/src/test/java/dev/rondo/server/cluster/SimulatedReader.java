package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.keyspace.Occupant;
import dev.rondo.server.keyspace.Slot;
import java.util.Map;

/** A script that reads a slot for a while. It sees one state until the slot is taken from it. */
final class SimulatedReader implements Occupant {
    final SimulatedNode node;
    private final Slot slot;
    private final Map<String, String> seen;

    /** Begins to read a locked slot, which no other script reads. */
    SimulatedReader(SimulatedNode node, Slot slot) {
        this.node = node;
        this.slot = slot;
        this.seen = SimulatedCommands.contents(slot);
        slot.occupy(this);
    }

    /** Whether the slot was not taken from the script. */
    boolean reads() {
        return slot.occupant() == this;
    }

    /** Ends the script. If it still has the slot, the slot must be as it was at the beginning. */
    void end() {
        slot.lock();
        try {
            if (reads()) {
                assertEquals(
                        seen, SimulatedCommands.contents(slot), () -> "a script of " + node.id() + " sees two states");
                slot.release(this);
            }
        } finally {
            slot.unlock();
        }
    }

    @Override
    public boolean isOverdue() {
        return false;
    }

    @Override
    public String busyError() {
        return "BUSY";
    }

    @Override
    public void await(Runnable retry) {
        throw new UnsupportedOperationException();
    }

    @Override
    public void forget(Runnable retry) {}

    @Override
    public void hurry() {}

    @Override
    public void releaseWaiting() {}
}
