package dev.rondo.server.replication.state;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotSet;
import dev.rondo.server.replication.protocol.Term;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The {@link SlotState} of every slot. Thread-safe. */
public final class SlotStates {

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final Keyspace keyspace;
    private final SlotSet unsettled = new SlotSet();
    private final SlotSet inHandover = new SlotSet();
    /**
     * The slots that {@link #releaseParked} could not lock. One timer is set while there are any. Guarded by itself.
     */
    private final BitSet busy = new BitSet();

    private final SlotState[] all; // simulations have only a few slots
    private final SlotState[] states = new SlotState[KeySlot.SLOTS];
    /** Null until needed. The log reads these for each write, and one array causes fewer cache misses than states. */
    private final @Nullable String[] termTexts = new String[KeySlot.SLOTS];

    public SlotStates(Keyspace keyspace) {
        this.keyspace = keyspace;
        List<Slot> slots = keyspace.slots();
        all = new SlotState[slots.size()];
        for (int i = 0; i < all.length; i++) {
            Slot slot = slots.get(i);
            all[i] = new SlotState(slot, unsettled, inHandover, termTexts);
            states[slot.index()] = all[i];
        }
    }

    public Keyspace keyspace() {
        return keyspace;
    }

    /** Runs an action on each state in ascending order, without a lock. */
    public void forEach(Consumer<SlotState> action) {
        for (SlotState state : all) {
            action.accept(state);
        }
    }

    /** Runs an action on each state in ascending order, under the lock of its slot. */
    public void forEachLocked(Consumer<SlotState> action) {
        forEach(state -> {
            Slot slot = state.slot();
            slot.lock();
            try {
                action.accept(state);
            } finally {
                slot.unlock();
            }
        });
    }

    /** The slots that are not {@linkplain SlotState#isSettled settled}, as a new set. */
    public BitSet unsettled() {
        return unsettled.all(keyspace::slot, each -> !of(each).isSettled());
    }

    /** The slots that this node has handed over, is handing over or has taken over, until a table confirms it. */
    public BitSet inHandover() {
        return inHandover.all(keyspace::slot, each -> of(each).handover().isInHandover());
    }

    /** Whether {@link #unsettled()} and {@link #inHandover()} find the state of a locked slot if they have to. */
    public boolean isFound(SlotState state) {
        int index = state.slot().index();
        return (state.isSettled() || unsettled.contains(index))
                && (!state.handover().isInHandover() || inHandover.contains(index));
    }

    public SlotState of(Slot slot) {
        return states[slot.index()];
    }

    public SlotState of(int slot) {
        return states[slot];
    }

    /** The {@link SlotHistoryCodec} of a locked slot; null if the slot never had exactly these contents. */
    public @Nullable String termText(Slot slot) {
        if (!slot.wasComplete()) {
            return null;
        }
        if (termTexts[slot.index()] == null) {
            Term term = of(slot).timeline().term();
            termTexts[slot.index()] = term == null
                    ? null
                    : SlotHistoryCodec.of(term, of(slot).timeline().timelines());
        }
        return termTexts[slot.index()];
    }

    /**
     * Sends the requests that wait for a slot's role through all gates again. They may have to wait again. Never
     * blocks: a slow command can hold a lock for seconds, and the caller may have heartbeats to send.
     */
    public void releaseParked() {
        forEach(state -> releaseParked(state.slot()));
    }

    private void releaseParked(Slot slot) {
        if (slot.tryLock()) {
            try {
                slot.releaseParked();
            } finally {
                slot.unlock();
            }
            return;
        }
        synchronized (busy) {
            if (busy.isEmpty()) {
                keyspace.runtime().after(RETRY_NS, this::retryBusySlots);
            }
            busy.set(slot.index());
        }
    }

    private void retryBusySlots() {
        int[] due;
        synchronized (busy) {
            due = busy.stream().toArray();
            busy.clear();
        }
        for (int slot : due) {
            releaseParked(keyspace.slot(slot));
        }
    }
}
