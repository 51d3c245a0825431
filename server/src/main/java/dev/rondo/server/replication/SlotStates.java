package dev.rondo.server.replication;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.keyspace.SlotSet;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The {@link SlotState} of every slot. Thread-safe. */
public final class SlotStates {
    private final Keyspace keyspace;
    private final SlotSet unsettled = new SlotSet();
    private final SlotSet inHandover = new SlotSet();
    private final List<SlotState> all;
    private final SlotState[] states = new SlotState[KeySlot.SLOTS];
    /** Null until needed. The log reads these for each write, and one array causes fewer cache misses than states. */
    private final @Nullable String[] termTexts = new String[KeySlot.SLOTS];

    SlotStates(Keyspace keyspace) {
        this.keyspace = keyspace;
        all = keyspace.slots().stream()
                .map(slot -> new SlotState(slot, unsettled, inHandover, termTexts))
                .toList();
        all.forEach(state -> states[state.slot().index()] = state);
    }

    Keyspace keyspace() {
        return keyspace;
    }

    /** The states of all slots, in ascending order. */
    public List<SlotState> all() {
        return all;
    }

    /** The first state from slot {@code from} on that is not {@link SlotState#isSettled}; null if there is none. */
    public @Nullable SlotState nextUnsettled(int from) {
        Slot slot = unsettled.next(from, keyspace::slot, each -> !of(each).isSettled());
        return slot == null ? null : of(slot);
    }

    /** The slots that this node has handed over, is handing over or has taken over, until a table confirms it. */
    public BitSet inHandover() {
        BitSet slots = new BitSet(KeySlot.SLOTS);
        for (Slot slot = nextInHandover(0); slot != null; slot = nextInHandover(slot.index() + 1)) {
            slots.set(slot.index());
        }
        return slots;
    }

    private @Nullable Slot nextInHandover(int from) {
        return inHandover.next(from, keyspace::slot, each -> of(each).isInHandover());
    }

    /** Whether {@link #nextUnsettled} and {@link #inHandover} find the state of a locked slot if they have to. */
    public boolean isFound(SlotState state) {
        int index = state.slot().index();
        return (state.isSettled() || unsettled.contains(index))
                && (!state.isInHandover() || inHandover.contains(index));
    }

    public SlotState of(Slot slot) {
        return states[slot.index()];
    }

    public SlotState of(int slot) {
        return states[slot];
    }

    /** The term of a locked slot as a text; null if the slot never had exactly these contents. */
    @Nullable String termText(Slot slot) {
        if (!slot.wasComplete()) {
            return null;
        }
        if (termTexts[slot.index()] == null) {
            Term term = of(slot).term();
            termTexts[slot.index()] = term == null ? null : term.text();
        }
        return termTexts[slot.index()];
    }
}
