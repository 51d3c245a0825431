package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the waiting clients of several locked slots are served: the key that changed first comes first.
 * Confined to the thread that holds the locks.
 *
 * <p>Serving a client may change more keys. These come after all keys that the last search has found. So the slots are
 * searched again only when those keys are served, and not for every key.
 */
public final class ServingOrder {
    /** The slot's unserved keys changed at {@code touchedAtNs} or later. The position decides between equal times. */
    private record Turn(Slot slot, long touchedAtNs, int position) {}

    private final NodeRuntime runtime;
    private final List<Slot> locked;
    private final List<Slot> borrowed;
    private final Queue<Turn> turns = new PriorityQueue<>(ServingOrder::compare);
    private long searchedAtNs;

    /** Orders the slots of both lists. The caller may add slots to {@code borrowed} between calls of {@link #next}. */
    public ServingOrder(NodeRuntime runtime, List<Slot> locked, List<Slot> borrowed) {
        this.runtime = runtime;
        this.locked = locked;
        this.borrowed = borrowed;
    }

    private static int compare(Turn one, Turn other) {
        return one.touchedAtNs == other.touchedAtNs
                ? Integer.compare(one.position, other.position)
                : Long.signum(one.touchedAtNs - other.touchedAtNs);
    }

    /** Returns the slot with the oldest unserved change; null if all queues are served. */
    public @Nullable Slot next() {
        for (Turn turn = turns.peek(); turn != null && turn.touchedAtNs - searchedAtNs < 0; turn = turns.peek()) {
            if (turn.slot.listeners().hasTouchedQueues()
                    && turn.slot.listeners().firstTouchedAtNs() == turn.touchedAtNs) {
                return turn.slot;
            }
            turns.remove();
            offer(turn.slot, turn.position);
        }
        search();
        Turn first = turns.peek();
        return first == null ? null : first.slot;
    }

    private void search() {
        searchedAtNs = runtime.nanoTime();
        turns.clear();
        int position = 0;
        for (Slot slot : locked) {
            offer(slot, position++);
        }
        for (Slot slot : borrowed) {
            offer(slot, position++);
        }
    }

    private void offer(Slot slot, int position) {
        if (slot.listeners().hasTouchedQueues()) {
            turns.add(new Turn(slot, slot.listeners().firstTouchedAtNs(), position));
        }
    }
}
