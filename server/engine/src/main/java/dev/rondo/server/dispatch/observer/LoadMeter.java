package dev.rondo.server.dispatch.observer;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Clock;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Timer;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.metrics.SlotLoad;
import org.jspecify.annotations.Nullable;

/**
 * Measures what commands cost, for each slot (CLUSTER SLOT-STATS) and for the hottest keys (HOTKEYS). Both are off by
 * default; a command then costs two reads of fields. Thread-safe.
 */
public final class LoadMeter {

    private final NodeRuntime runtime;
    private final Clock clock;
    private volatile @Nullable SlotLoad slots; // null while cluster-slot-stats-enabled is no
    private volatile @Nullable HotKeys running; // null while no search for hot keys is running
    private @Nullable HotKeys latest; // guarded by this

    LoadMeter(NodeRuntime runtime, Clock clock) {
        this.runtime = runtime;
        this.clock = clock;
    }

    // ---- slots ----

    /** Starts to measure the load of slots, or stops it and forgets the results. */
    public void measureSlots(boolean yes) {
        if (yes != (slots != null)) {
            slots = yes ? new SlotLoad(KeySlot.SLOTS) : null;
        }
    }

    /** The load of the slots; null while it is not measured. */
    public @Nullable SlotLoad slots() {
        return slots;
    }

    /** Sets the load of all slots to zero. */
    public void resetSlots() {
        if (slots != null) {
            slots = new SlotLoad(KeySlot.SLOTS);
        }
    }

    /** Called when another node serves the (locked) slot. */
    public void left(Slot slot) {
        SlotLoad load = slots;
        if (load != null) {
            load.reset(slot.index());
        }
    }

    // ---- hot keys ----

    /** Starts a search for hot keys. Returns false if one is running. */
    public synchronized boolean start(HotKeys.Options options, Timer timer) {
        if (running != null) {
            return false;
        }
        HotKeys started = new HotKeys(runtime, options, clock);
        latest = started;
        running = started;
        if (options.durationMs() > 0) {
            timer.after(options.durationMs(), () -> stop(started));
        }
        return true;
    }

    /** Stops the search. Returns false if none is running. */
    public synchronized boolean stop() {
        return running != null && stop(running);
    }

    private synchronized boolean stop(HotKeys search) {
        if (running != search) {
            return false; // it was stopped before its time
        }
        running = null;
        search.end();
        return true;
    }

    /** The running search, or the last one; null if there is none. */
    public synchronized @Nullable HotKeys hotKeys() {
        return latest;
    }

    /** Forgets the last search. Returns false if it is still running. */
    public synchronized boolean forget() {
        if (running != null) {
            return false;
        }
        latest = null;
        return true;
    }

    // ---- commands ----

    /** Whether anything is measured. */
    boolean isOn() {
        return slots != null || running != null;
    }

    /** Adds a command. It counts for the slot of its first key. */
    void add(Keyspace keyspace, CommandSpec spec, byte[][] arguments, long tookNs, long bytesIn, long bytesOut) {
        SlotLoad load = slots;
        HotKeys search = running;
        if (load == null && search == null || !spec.hasKeys()) {
            return;
        }
        byte[][] keys = spec.keys(arguments);
        if (keys == null || keys.length == 0) {
            return;
        }
        Slot slot = keyspace.slotOf(keys[0]);
        if (load != null) {
            add(load, slot, tookNs, bytesIn, bytesOut);
        }
        if (search != null && !spec.isOnShardChannels()) {
            search.add(keys, slot.index(), tookNs, bytesIn + bytesOut);
        }
    }

    /** Most commands still hold the lock of their slot. Scripts and late replies do not. */
    private static void add(SlotLoad load, Slot slot, long tookNs, long bytesIn, long bytesOut) {
        boolean wasLocked = slot.isLockedByMe();
        if (!wasLocked) {
            slot.lock();
        }
        try {
            load.add(slot.index(), tookNs, bytesIn, bytesOut);
        } finally {
            if (!wasLocked) {
                slot.unlock();
            }
        }
    }
}
