package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.server.cluster.table.SimulatedNode;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotReservation;
import java.util.Map;

/** A script that reads a slot for a while. It sees one state until the slot is taken from it. */
public final class SimulatedReader implements SlotReservation {
    public final SimulatedNode node;
    private final Slot slot;
    private final Map<String, String> seen;

    /** Begins to read a locked slot, which no other script reads. */
    public SimulatedReader(SimulatedNode node, Slot slot) {
        this.node = node;
        this.slot = slot;
        this.seen = SimulatedCommands.contents(slot);
        slot.occupy(this);
    }

    /** Whether the slot was not taken from the script. */
    public boolean reads() {
        return slot.slotReservation() == this;
    }

    /** Ends the script. If it still has the slot, the slot must be as it was at the beginning. */
    public void end() {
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
    public void askToEnd() {}

    @Override
    public void releaseWaiting() {}
}
