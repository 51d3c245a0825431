package dev.rondo.server.keyspace;

import dev.rondo.server.datatype.Value;

/**
 * The view of a single value. It learns of changes from the value, and from the slot only which lock it needs. RENAME,
 * MOVE and SWAPDB change which slot that is.
 */
public abstract class ValueView implements CopyOnWriteView, Value.MemberObserver {
    private volatile Slot home;

    protected ValueView(Slot home) {
        this.home = home;
    }

    /** Locks and returns the slot that has the value now. */
    protected final Slot lock() {
        return CopyOnWriteView.lock(() -> home);
    }

    /** Called when the value is stored under another key. Its old slot and its new one are locked. */
    public final void follow(Slot newHome) {
        home.detach(this);
        newHome.attach(this);
    }

    @Override
    public final void movedTo(Slot newHome) {
        home = newHome;
    }

    @Override
    public final void changing(Entry entry) {}

    @Override
    public final void clearing(ClearedEntries all, long bytes) {}

    @Override
    public final boolean has(Entry entry) {
        return true;
    }
}
