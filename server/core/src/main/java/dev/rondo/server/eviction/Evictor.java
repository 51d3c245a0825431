package dev.rondo.server.eviction;

import dev.rondo.server.command.Call;
import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.EvictionDebts;
import dev.rondo.server.keyspace.EvictionRules;
import dev.rondo.server.keyspace.MemoryUse;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.ReplyWriter;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Evicts keys while more memory is in use than allowed. Chooses approximately the keys that the policy prefers, as
 * Redis does. Confined to one thread.
 *
 * <ul>
 *   <li>It must be called with no slot locked. It takes one lock at a time and never waits for a lock.
 *   <li>It evicts only from slots that this node serves, and skips slots that a script occupies.
 *   <li>A node with replicas evicts only its {@link EvictionDebts}. Otherwise the writes of other primaries would
 *       drive out all of its own keys.
 *   <li>An eviction has the same consequences as a deletion by a command: an effect, a keyspace event, and
 *       notifications for clients that watch or cache the key.
 * </ul>
 */
public final class Evictor {

    /** Maximum delay of a request, even at the highest maxmemory-eviction-tenacity. */
    private static final long MAX_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long NS_PER_LOW_TENACITY = 50_000;
    private static final int LOW_TENACITY = 10;
    private static final int FULL_TENACITY = 100;
    private static final double GROWTH_PER_TENACITY = 1.15;
    /** Maximum number of consecutive attempts that find no key. After that, slots are in use or their keys are gone. */
    private static final int MAX_VAIN_ATTEMPTS = 32;

    private static final int VAIN_ATTEMPTS_WITH_A_LIST = 8;

    /** A write evicts this many times its size, so that a heap that is too full gets emptier. */
    private static final int PACE = 2;
    /** About what a new key takes besides its name and value. */
    private static final int KEY_OVERHEAD_BYTES = 64;

    private final Databases databases;
    private final MemoryUse memory;
    private final EvictionDebts debts;
    private final BooleanSupplier mayEvict;
    private final Clock clock;
    private final Call call;
    private final SplittableRandom random = new SplittableRandom();
    private final ReplyWriter noReply = new ReplyWriter(0);
    private final SlotSampler sampler;
    private final EvictionPool pool = new EvictionPool();
    private EvictionRules rules = EvictionRules.NONE;
    private long nowMs;
    private long evictedBytes;
    private long aheadBytes; // what keepPace has evicted beyond its aim

    /**
     * @param call removes the keys; only this evictor may use it
     * @param mayEvict whether the node may remove keys by itself at the moment
     */
    public Evictor(Call call, Clock clock, BooleanSupplier mayEvict) {
        this.call = call;
        this.clock = clock;
        this.mayEvict = mayEvict;
        databases = call.databases();
        memory = databases.memory();
        debts = memory.debts();
        sampler = new SlotSampler(databases);
    }

    /** Whether room must be made before a request. */
    public boolean isNecessary() {
        return memory.isOver() || debts.isAnyOpen();
    }

    /**
     * Evicts in proportion to a write, while this node is too full or has debts. The usual time for a request is too
     * short if large values replace small ones.
     */
    public void keepPace(long writtenBytes) {
        if (!isBehind() || !mayEvict.getAsBoolean()) {
            return;
        }
        aheadBytes -= Math.min(PACE * (writtenBytes + KEY_OVERHEAD_BYTES), memory.clientLimitBytes());
        long aimBytes = evictedBytes - aheadBytes;
        evictWhile(() -> evictedBytes < aimBytes && isBehind(), isTooFull() ? any -> true : debts::isOpenFor, MAX_NS);
        aheadBytes = Math.max(0, evictedBytes - aimBytes);
    }

    /** Evicts so many bytes, also if memory is not exhausted, as far as the time for a request allows. */
    public void evictBytes(long bytes) {
        long aimBytes = evictedBytes + bytes;
        evictWhile(() -> evictedBytes < aimBytes && mayEvict.getAsBoolean(), any -> true, MAX_NS);
    }

    private boolean isBehind() {
        return debts.isAnyOpen() || isTooFull();
    }

    /** Unlike maxmemory, a heap can't be exceeded for a while. And debts can come late. */
    private boolean isTooFull() {
        return memory.evictsAlone() ? memory.isHeapFull() : memory.isOverfull();
    }

    /** Makes room before a request. Returns false if memory is exhausted and no key may be evicted. */
    public boolean makeRoom() {
        return makeRoom(budgetNs(memory.rules().tenacity()));
    }

    /**
     * Makes room for at most {@code budgetNs} nanoseconds, and continues at the next call. A background thread calls
     * this regularly. Returns false if memory is exhausted and no key may be evicted.
     */
    public boolean makeRoom(long budgetNs) {
        if (!mayEvict.getAsBoolean()) {
            memory.exceeds(false);
            return true;
        }
        if (memory.evictsAlone() && memory.isOver()) {
            evictWhile(memory::isOver, any -> true, budgetNs);
        } else {
            evictWhile(debts::isAnyOpen, debts::isOpenFor, budgetNs);
        }
        boolean isOver = memory.isOver();
        memory.exceeds(isOver);
        return !isOver || !memory.isFull();
    }

    static long budgetNs(int tenacity) {
        if (tenacity >= FULL_TENACITY) {
            return MAX_NS;
        }
        double most = LOW_TENACITY * NS_PER_LOW_TENACITY * Math.pow(GROWTH_PER_TENACITY, tenacity - LOW_TENACITY);
        return tenacity <= LOW_TENACITY ? NS_PER_LOW_TENACITY * tenacity : Math.min(MAX_NS, (long) most);
    }

    /** Ends early if the time is over, or if it finds only keys that are in use. */
    private void evictWhile(BooleanSupplier lacksRoom, Predicate<Slot> from, long budgetNs) {
        if (!lacksRoom.getAsBoolean()) {
            return;
        }
        if (!memory.rules().equals(rules)) {
            rules = memory.rules();
            pool.clear(); // its scores belong to the old rules
        }
        if (!rules.policy().evicts()) {
            return;
        }
        nowMs = clock.nowMs();
        long startNs = System.nanoTime();
        int vain = 0;
        do {
            if (!memory.hasKeys(rules.policy().isVolatileOnly())) {
                return;
            }
            sampler.prepare(rules.policy().isVolatileOnly(), vain == VAIN_ATTEMPTS_WITH_A_LIST, from);
            vain = evictOne(from) ? 0 : vain + 1;
            if (!lacksRoom.getAsBoolean()) {
                return;
            }
        } while (vain < MAX_VAIN_ATTEMPTS && System.nanoTime() - startNs < budgetNs);
    }

    private boolean evictOne(Predicate<Slot> from) {
        if (rules.policy().isRandom()) {
            EvictionCandidate any = sample(from);
            return any != null && evict(any);
        }
        for (int i = 0; i < rules.samples(); i++) {
            EvictionCandidate candidate = sample(from);
            if (candidate != null) {
                pool.offer(candidate);
            }
        }
        while (true) {
            EvictionCandidate best = pool.poll();
            if (best == null || from.test(best.slot()) && evict(best)) {
                return best != null;
            }
        }
    }

    /** Returns a random key that may be evicted; null if its slot is in use or has no such key left. */
    private @Nullable EvictionCandidate sample(Predicate<Slot> from) {
        Slot slot = sampler.choose(random, from);
        if (slot == null || !slot.tryLock()) {
            return null;
        }
        try {
            return isFree(slot) ? EvictionCandidate.sample(slot, random, nowMs, rules) : null;
        } finally {
            slot.unlock();
        }
    }

    /** Evicts a candidate. Returns false if its slot is in use, or if the key was used since it became a candidate. */
    private boolean evict(EvictionCandidate candidate) {
        Slot slot = candidate.slot();
        if (!slot.tryLock()) {
            return false;
        }
        try {
            Entry entry = isFree(slot) ? slot.find(candidate.key()) : null;
            if (entry == null || !candidate.isStillValid(entry, nowMs, rules)) {
                return false;
            }
            call.begin(null, databases.get(slot.database()), noReply, nowMs);
            call.locked(slot, slot);
            return call.commitAfter(() -> {
                long beforeBytes = slot.bytes();
                call.maintenance().evict(slot, entry);
                long freedBytes = beforeBytes - slot.bytes();
                evictedBytes += freedBytes;
                debts.evicted(slot, freedBytes);
                return true;
            });
        } finally {
            slot.unlock();
        }
    }

    private boolean isFree(Slot slot) {
        return slot.isPrimary() && !slot.isOccupied() && !databases.isReadOnly();
    }
}
