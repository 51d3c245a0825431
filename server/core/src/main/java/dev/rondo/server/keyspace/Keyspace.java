package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.datatype.DataTypes;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntConsumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The 16384 slots of a node. In a sharded cluster they have the keys of all databases, and otherwise those of one.
 * Thread-safe: each slot is guarded by its own lock.
 */
public final class Keyspace {
    private final NodeMemory memory;
    private final Slot[] byIndex = new Slot[KeySlot.SLOTS];
    private final List<Slot> slots;
    private final SlotIndexes contents = new SlotIndexes();
    private final int database;
    private final DataTypes types;

    public Keyspace(NodeRuntime runtime, int database, DataTypes types) {
        this(database, types, new TrackingTable(runtime), new NodeMemory(runtime));
    }

    Keyspace(int database, DataTypes types, TrackingTable tracking, NodeMemory memory) {
        this(database, types, IntStream.range(0, KeySlot.SLOTS).toArray(), tracking, memory);
    }

    private Keyspace(int database, DataTypes types, int[] indexes, TrackingTable tracking, NodeMemory memory) {
        this.memory = memory;
        this.database = database;
        this.types = types;
        for (int index : indexes) {
            byIndex[index] = new Slot(database, index, tracking, memory, contents);
        }
        this.slots = Arrays.stream(indexes).mapToObj(index -> byIndex[index]).toList();
    }

    /** Returns a keyspace that has only these slots. */
    public static Keyspace ofSlots(NodeRuntime runtime, DataTypes types, int... indexes) {
        return new Keyspace(0, types, indexes, new TrackingTable(runtime), new NodeMemory(runtime));
    }

    /** The database that owns the slots; 0 if all databases share them. */
    public int database() {
        return database;
    }

    /**
     * Sets an action that gets the index of each slot that this node stops serving. It runs under the lock of the slot,
     * before any thread can see the new role.
     */
    public void beforeSlotLeaves(IntConsumer action) {
        contents.beforeLeaving = action;
    }

    /** The slots that this node serves, with those that just come or go, as a new set. Takes no lock. */
    public BitSet servedSlots() {
        return contents.served.copy();
    }

    /** The types that keys can have. */
    public DataTypes types() {
        return types;
    }

    /** All slots, in ascending order. */
    public List<Slot> slots() {
        return slots;
    }

    public Slot slot(int index) {
        return byIndex[index];
    }

    public Slot slotOf(byte[] name) {
        return byIndex[KeySlot.of(name)];
    }

    /** The slot of a {@link StoredKey}. */
    public Slot slotOfStored(byte[] key) {
        return byIndex[StoredKey.slotOf(key)];
    }

    /** The databases that may have keys in these slots, in ascending order. */
    public List<Database> databases() {
        return contents.keyCounts.used().stream()
                .map(each -> new Database(this, database + each.prefix()))
                .toList();
    }

    /** The first slot from {@code from} on that {@link Slot#mayHaveKeys}, served or not; null if there is none. */
    public @Nullable Slot nextWithKeys(int from) {
        return contents.keys.next(from, this::slot, Slot::mayHaveKeys);
    }

    /** The indexes of the slots that {@link Slot#mayHaveKeys}, as a new set. */
    public BitSet slotsWithKeys() {
        return contents.keys.all(this::slot, Slot::mayHaveKeys);
    }

    /** Replays FLUSHDB in the included slots. Visits only slots with keys. */
    public void replayFlush(long nowMs, Predicate<Slot> isIncluded) {
        for (Slot slot = nextWithKeys(0); slot != null; slot = nextWithKeys(slot.index() + 1)) {
            if (isIncluded.test(slot)) {
                slot.lock();
                try {
                    slot.flush(slot.position().nextVersion(nowMs), false);
                } finally {
                    slot.unlock();
                }
            }
        }
    }

    /** Replays SWAPDB in the included slots. Skips empty pairs, which have nothing that a snapshot still needs. */
    public void replaySwap(Keyspace other, Predicate<Slot> isIncluded) {
        BitSet filled = slotsWithKeys();
        filled.or(other.slotsWithKeys());
        SlotLocks both = new SlotLocks();
        for (int i = filled.nextSetBit(0); i >= 0; i = filled.nextSetBit(i + 1)) {
            if (isIncluded.test(slot(i)) && isIncluded.test(other.slot(i))) {
                both.clear();
                both.add(slot(i));
                both.add(other.slot(i));
                both.lock();
                try {
                    slot(i).swap(other.slot(i));
                } finally {
                    both.unlock();
                }
            }
        }
    }

    /**
     * A slot that {@linkplain SlotReservation#mayLackWrites may lack a write} from before a time; null if there is
     * none.
     */
    public @Nullable Slot lackingWrites(long beforeNs) {
        for (Slot slot = nextOccupied(0); slot != null; slot = nextOccupied(slot.index() + 1)) {
            SlotReservation slotReservation = slot.slotReservation();
            if (slotReservation != null && slotReservation.mayLackWrites(beforeNs)) {
                return slot;
            }
        }
        return null;
    }

    private @Nullable Slot nextOccupied(int from) {
        return contents.occupied.next(from, this::slot, Slot::isOccupied);
    }

    /** The first served slot from {@code from} on in which something may have expired; null if there is none. */
    @Nullable Slot nextWithExpired(int from, long nowMs) {
        return contents.expiries.next(
                from,
                index -> contents.isExpiryDue(index, nowMs),
                this::slot,
                slot -> slot.expiry().mayExpire());
    }

    /** Like {@link ExpirySearch#findExpired} for a locked slot. Notes when the next search is due. */
    List<Entry> findExpired(Slot slot, long nowMs, int maxVisited) {
        List<Entry> expired = slot.expiry().findExpired(slot.records(), nowMs, maxVisited);
        contents.noteExpiry(slot);
        return expired;
    }

    /** The first slot from {@code from} on of which clients cache keys; null if there is none. */
    @Nullable Slot nextWithTracked(int from) {
        return contents.tracked.next(from, this::slot, each -> each.listeners().hasTracked());
    }

    private @Nullable Slot nextWithDeletions(int from) {
        return contents.deletions.next(
                from, this::slot, each -> each.deletions().hasTombstones());
    }

    /** Makes all slots remember deletions from now on, within the limit of {@code tombstoneBudget}. */
    public void keepTombstones(TombstoneBudget tombstoneBudget) {
        for (Slot slot : slots) {
            slot.lock();
            try {
                slot.deletions().keepTombstones(tombstoneBudget);
            } finally {
                slot.unlock();
            }
        }
    }

    /** Makes all slots keep the keys that are removed together; see {@link SlotDeletions#keepRemoved}. */
    public void keepRemoved(BooleanSupplier isWanted) {
        for (Slot slot : slots) {
            slot.lock();
            try {
                slot.deletions().keepRemoved(isWanted);
            } finally {
                slot.unlock();
            }
        }
    }

    /**
     * Forgets all deletions before a Unix time in milliseconds and returns their number. Skips slots that are locked at
     * the moment.
     */
    public int forgetDeletions(long beforeMs) {
        int forgotten = 0;
        for (Slot slot = nextWithDeletions(0); slot != null; slot = nextWithDeletions(slot.index() + 1)) {
            if (slot.tryLock()) {
                try {
                    Tombstones tombstones = slot.deletions().tombstones();
                    forgotten += tombstones == null
                            ? 0
                            : tombstones.dropBefore(beforeMs << SlotPosition.VERSION_COUNTER_BITS);
                } finally {
                    slot.unlock();
                }
            }
        }
        return forgotten;
    }

    /** The roles and sizes of all slots, for sums. */
    public KeyCounts keyCounts() {
        return contents.keyCounts;
    }

    /** The number of keys in the slots that this node serves as primary, or is just handing over. */
    public long primaryKeys() {
        return contents.keyCounts.servedKeys();
    }

    /** The number of keys in all slots, including replicas of slots that other nodes serve. */
    public long keysAndCopies() {
        return contents.keyCounts.allKeys();
    }

    /** The memory of the node. */
    public NodeMemory memory() {
        return memory;
    }

    public NodeRuntime runtime() {
        return memory.runtime();
    }
}
