package dev.rondo.server.command;

import dev.rondo.server.keyspace.Slot;

/** A script that does nothing by itself. It keeps the slots that the test gives it. */
public final class IdleScript implements CommandGroup {
    private int lostSlots;

    /** How many slots were taken from it. */
    public int lostSlots() {
        return lostSlots;
    }

    @Override
    public boolean isInScript() {
        return true;
    }

    @Override
    public void keep(Slot slot) {
        slot.occupy(this);
    }

    @Override
    public void releaseWaiting() {
        lostSlots++;
    }

    @Override
    public void askToEnd() {}

    @Override
    public boolean isOverdue() {
        return false;
    }

    @Override
    public String busyError() {
        throw new AssertionError("it is never overdue");
    }

    @Override
    public void await(Runnable retry) {
        throw new AssertionError("nobody waits for it");
    }

    @Override
    public void forget(Runnable retry) {
        throw new AssertionError("nobody waits for it");
    }
}
