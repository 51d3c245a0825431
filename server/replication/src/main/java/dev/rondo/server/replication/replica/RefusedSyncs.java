package dev.rondo.server.replication.replica;

import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.SyncBudget;
import java.util.BitSet;
import java.util.Iterator;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The slots that this node had no memory for. It does not ask for them again until they fit, because a primary sends
 * much of a slot before it learns of the refusal. Thread-safe. Callers may hold the lock of a slot.
 */
public final class RefusedSyncs {
    private static final Logger log = LoggerFactory.getLogger(RefusedSyncs.class);

    /** A refusal is forgotten after this time, because the slot may have become smaller. */
    private static final long VALID_NS = TimeUnit.SECONDS.toNanos(30);

    /** A cache has this time to make room, before the planner looks for another node. */
    private static final long EVICTION_NS = TimeUnit.SECONDS.toNanos(10);

    private record Refusal(long missingBytes, boolean isNew, long atNs) {}

    private final NodeMemory memory;
    private final SyncBudget budget;
    private final IntPredicate isRefill;
    private final LongSupplier nanoTime;
    private final Map<Integer, Refusal> bySlot = new TreeMap<>(); // guarded by this, like the field below
    private long warnedAtNs;

    /** @param isRefill whether a slot belonged on this node before its start */
    public RefusedSyncs(NodeMemory memory, IntPredicate isRefill, LongSupplier nanoTime) {
        this.isRefill = isRefill;
        this.memory = memory;
        this.budget = memory.syncBudget();
        this.nanoTime = nanoTime;
        this.warnedAtNs = nanoTime.getAsLong() - VALID_NS;
    }

    /** Reserves room for a sync that adds to a locked slot. Returns null, and notes the refusal, if there is none. */
    SyncBudget.@Nullable Reservation reserve(Slot slot, long moreBytes) {
        boolean isNew = slot.size() == 0 && !slot.wasComplete() && !isRefill.test(slot.index());
        SyncBudget.Reservation room = budget.tryReserve(moreBytes, isNew);
        if (room == null && add(slot.index(), new Refusal(moreBytes, isNew, nanoTime.getAsLong()))) {
            log.warn(
                    "This node has no room for a replica of slot {}, and perhaps of others: {} of {} MB are in use. {}",
                    slot.index(),
                    memory.usage().storedBytes() >> 20,
                    memory.policy().limitBytes() >> 20,
                    memory.policy().isCache()
                            ? "Keys are evicted for them"
                            : "Add a node, or raise this node's memory limit");
        }
        return room;
    }

    /** Returns whether a warning is due. */
    private synchronized boolean add(int slot, Refusal refusal) {
        bySlot.put(slot, refusal);
        boolean isDue = refusal.atNs - warnedAtNs >= VALID_NS;
        if (isDue) {
            warnedAtNs = refusal.atNs;
        }
        return isDue;
    }

    /** Whether this node must not ask for the slot at present. */
    public synchronized boolean contains(int slot) {
        return bySlot.containsKey(slot);
    }

    /**
     * Forgets old refusals, and as many others as fit now. Must be called regularly.
     *
     * @param isMissing whether this node should have a replica of a slot, and has none
     */
    public synchronized void review(IntPredicate isMissing) {
        long nowNs = nanoTime.getAsLong();
        long releasedBytes = 0;
        Iterator<Map.Entry<Integer, Refusal>> each = bySlot.entrySet().iterator();
        while (each.hasNext()) {
            Map.Entry<Integer, Refusal> next = each.next();
            Refusal refusal = next.getValue();
            if (nowNs - refusal.atNs >= VALID_NS) {
                each.remove();
            } else if (releasedBytes + refusal.missingBytes <= budget.roomBytes(refusal.isNew)) {
                releasedBytes += refusal.missingBytes;
                each.remove();
            } else if (isMissing.test(next.getKey())) {
                budget.requestRoom();
            }
        }
    }

    /** The slots that the planner should give to other nodes, as a new set. */
    public synchronized BitSet unplaceable() {
        long latestNs = nanoTime.getAsLong() - (memory.policy().isCache() ? EVICTION_NS : 0);
        BitSet slots = new BitSet();
        bySlot.forEach((slot, refusal) -> slots.set(slot, refusal.atNs - latestNs <= 0));
        return slots;
    }

    /** The number of syncs and merges that this node has refused since its start. */
    public long count() {
        return budget.refusals();
    }
}
