package dev.rondo.server.cluster.routing;

import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import java.util.BitSet;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;

/**
 * The slots that have left this node, while clients may still look for them here. Clients send SCAN, KEYS and FLUSHDB
 * to the nodes of their slot map, and no reply can tell them that the map is outdated. So this node goes on answering
 * for its former slots.
 *
 * <p>A slot counts for {@code former-slots-timeout}. A slot that returns counts on, so that a command notices it if the
 * slot was gone for a moment.
 *
 * <p>Moves count only after a client has learnt the topology. So the founding of a cluster leaves no former slots.
 *
 * <p>Thread-safe. May be called under the lock of a slot.
 */
public final class FormerSlots {
    private static final long NEVER = 0;

    private final Keyspace keyspace;
    private final LongSupplier nanoTime;
    private final LongSupplier timeoutNs;
    private final AtomicLongArray leftAtNs = new AtomicLongArray(KeySlot.SLOTS); // changed under the monitor of this
    private final BitSet slots = new BitSet(); // those with a time; guarded by this
    private volatile int count;
    private volatile boolean hasClients;

    /** @param timeoutNs 0 if this node answers only for the slots that it serves */
    public FormerSlots(Keyspace keyspace, LongSupplier nanoTime, LongSupplier timeoutNs) {
        this.keyspace = keyspace;
        this.nanoTime = nanoTime;
        this.timeoutNs = timeoutNs;
    }

    /** The present value of {@code former-slots-timeout}. */
    public long timeoutNs() {
        return timeoutNs.getAsLong();
    }

    /** Notes that a client of any node has learnt the topology. Returns whether that is news. */
    public boolean markClients() {
        boolean isNew = !hasClients;
        if (isNew) {
            hasClients = true;
        }
        return isNew;
    }

    /** Whether {@link #markClients} was called. */
    public boolean hasClients() {
        return hasClients;
    }

    /** Makes a slot a former one. Must be called before this node stops serving it. */
    public synchronized void leaves(int slot) {
        if (hasClients && timeoutNs() > 0 && leftAtNs.getAndSet(slot, nanoTime.getAsLong() | 1) == NEVER) {
            slots.set(slot);
            count++;
        }
    }

    /** Forgets the slots whose time is over. Must be called regularly. */
    public synchronized void expire() {
        long startNs = nanoTime.getAsLong() - timeoutNs();
        for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
            if (leftAtNs.get(slot) - startNs <= 0) {
                leftAtNs.set(slot, NEVER);
                slots.clear(slot);
                count--;
            }
        }
    }

    public boolean has(int slot) {
        return leftAtNs.get(slot) != NEVER;
    }

    /** Whether this is a former slot that this node neither serves nor has a replica of. */
    public boolean hasWithoutCopy(int slot) {
        return has(slot) && keyspace.slot(slot).role() == Slot.Role.ABSENT;
    }

    public int count() {
        return count;
    }

    /** These slots and those that this node serves, as a new set. It has a slot that is just leaving. */
    public BitSet withServed() {
        BitSet all = keyspace.servedSlots(); // first, since a slot becomes a former one before it leaves
        synchronized (this) {
            all.or(slots);
        }
        return all;
    }
}
