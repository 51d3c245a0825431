package dev.rondo.server.eviction;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Call;
import dev.rondo.server.command.Clock;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Entry;
import dev.rondo.server.keyspace.EvictionRequests;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.memory.EvictionPolicy;
import dev.rondo.server.memory.EvictionRules;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.resp.ReplyWriter;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Evicts keys while more memory is in use than allowed. The policy chooses them from a {@link Sample}. If the sample
 * has expired keys, only these go. Confined to one thread.
 *
 * <ul>
 *   <li>It must be called with no slot locked. It takes one lock at a time and never waits for a lock.
 *   <li>It evicts only from slots that this node serves, and skips slots that a script occupies.
 *   <li>A node with replicas evicts only for its {@link EvictionRequests}. Otherwise the writes of other primaries
 *       would drive out all of its own keys.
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
    /** After so many samples in a row without an eviction, the slots are in use or their keys are gone. */
    private static final int MAX_FAILED_SAMPLES = 4;
    /** After this time, better victims may have come or expired. */
    private static final long SAMPLE_VALID_MS = 100;
    /** The sums of the node and the time are read again after so many evictions at the latest. */
    private static final int KEYS_PER_STEP = 16;
    /** The same in bytes, because other threads may be evicting the same excess. */
    private static final int BYTES_PER_STEP = 16 << 10;

    private final NodeRuntime runtime;
    private final Databases databases;
    private final NodeMemory memory;
    private final MemoryPolicy memoryPolicy;
    private final EvictionRequests requests;
    private final BooleanSupplier mayEvict;
    private final Clock clock;
    private final Call call;
    private final ReplyWriter noReply = new ReplyWriter(0);
    private final BiConsumer<Slot, Entry> remover = this::remove;
    private final Sample sample;
    private Victims victims = RankedVictims.none();
    private EvictionRules rules = EvictionRules.NONE; // of the victims
    private long sampledAtMs;
    private long nowMs;
    private long evictedBytes;
    private long aheadBytes; // what keepPace has evicted beyond its target

    /**
     * @param call removes the keys; only this evictor may use it
     * @param mayEvict whether the node may remove keys by itself at the moment
     */
    public Evictor(NodeRuntime runtime, Call call, Clock clock, BooleanSupplier mayEvict) {
        this.runtime = runtime;
        this.call = call;
        this.clock = clock;
        this.mayEvict = mayEvict;
        databases = call.databases();
        memory = databases.memory();
        memoryPolicy = memory.policy();
        requests = memory.eviction().requests();
        sample = new Sample(databases, call.random());
    }

    /** Whether room must be made before a request. */
    public boolean isNecessary() {
        return memoryPolicy.needsRoom() || requests.isAnyOpen();
    }

    /**
     * Evicts in proportion to a write, while this node is too full or owners request it. The usual time for a request
     * is too short if large values replace small ones.
     */
    public void keepPace(long writtenBytes) {
        boolean isTooFull = memoryPolicy.excessBytes() > 0;
        if (!(isTooFull || requests.isAnyOpen()) || !mayEvict.getAsBoolean()) {
            return;
        }
        aheadBytes -= memoryPolicy.bytesToEvictForWrite(writtenBytes);
        long targetBytes = evictedBytes - aheadBytes;
        evict(
                () -> Math.min(
                        targetBytes - evictedBytes, isTooFull ? memoryPolicy.excessBytes() : requests.leastOpenBytes()),
                isTooFull ? any -> true : requests::isOpenFor,
                MAX_NS);
        aheadBytes = Math.max(0, evictedBytes - targetBytes);
    }

    /** Evicts so many bytes, also if memory is not exhausted, as far as the time for a request allows. */
    public void evictBytes(long bytes) {
        long targetBytes = evictedBytes + bytes;
        evict(() -> mayEvict.getAsBoolean() ? targetBytes - evictedBytes : 0, any -> true, MAX_NS);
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
            memory.eviction().exceeds(false);
            return true;
        }
        if (memoryPolicy.mustEvictAlone()) {
            evict(memoryPolicy::excessBytes, any -> true, budgetNs);
        } else {
            evict(requests::leastOpenBytes, requests::isOpenFor, budgetNs);
        }
        boolean isOver = memoryPolicy.isOverLimit();
        memory.eviction().exceeds(isOver);
        return !isOver || !memoryPolicy.isFull();
    }

    static long budgetNs(int tenacity) {
        if (tenacity >= FULL_TENACITY) {
            return MAX_NS;
        }
        double most = LOW_TENACITY * NS_PER_LOW_TENACITY * Math.pow(GROWTH_PER_TENACITY, tenacity - LOW_TENACITY);
        return tenacity <= LOW_TENACITY ? NS_PER_LOW_TENACITY * tenacity : Math.min(MAX_NS, (long) most);
    }

    /** Evicts until no bytes are lacking. Ends early if the time is over, or if it finds only keys that are in use. */
    private void evict(LongSupplier lackingBytes, IntPredicate from, long budgetNs) {
        EvictionRules present = memory.rules();
        long bytes = present.policy().evicts() ? lackingBytes.getAsLong() : 0;
        if (bytes <= 0) {
            return;
        }
        nowMs = clock.nowMs();
        if (!present.equals(rules) || Math.abs(nowMs - sampledAtMs) > SAMPLE_VALID_MS) {
            rules = present;
            victims = RankedVictims.none();
        }
        long startNs = runtime.nanoTime();
        int failedSamples = 0;
        do {
            if (evictVictims(bytes, from) || chooseVictims(from) && evictVictims(bytes, from)) {
                failedSamples = 0;
            } else {
                failedSamples++;
            }
            bytes = lackingBytes.getAsLong();
        } while (bytes > 0 && failedSamples < MAX_FAILED_SAMPLES && runtime.nanoTime() - startNs < budgetNs);
    }

    /** Takes one step towards freeing so many bytes. Returns false if no victim was left. */
    private boolean evictVictims(long bytes, IntPredicate from) {
        long targetBytes = evictedBytes + Math.min(bytes, BYTES_PER_STEP);
        int evicted = 0;
        while (evicted < KEYS_PER_STEP && evictedBytes < targetBytes) {
            int key = victims.next();
            if (key == Victims.NONE) {
                break;
            } else if (from.test(sample.slot(key).index()) && sample.ifUnchanged(key, remover)) {
                evicted++;
            }
        }
        return evicted > 0;
    }

    /** Takes a new sample. Returns false if the node has no key that the policy evicts. */
    private boolean chooseVictims(IntPredicate from) {
        EvictionPolicy policy = rules.policy();
        if (!memoryPolicy.mayEvict()) {
            return false;
        }
        sample.renew(policy.isVolatileOnly(), from, nowMs);
        sampledAtMs = nowMs;
        int expired = sample.countExpired(databases.expiryTimeMs(nowMs));
        if (expired > 0) {
            victims = RankedVictims.firstToExpire(sample, expired);
        } else if (policy == EvictionPolicy.ALLKEYS_S3FIFO) {
            victims = new S3FifoVictims(sample, memory.eviction().ghosts(), rules, nowMs);
        } else {
            victims = RankedVictims.byPolicy(sample, rules, nowMs);
        }
        return true;
    }

    private void remove(Slot slot, Entry entry) {
        call.begin(null, databases.get(slot.database()), noReply, nowMs);
        call.locked(slot, slot);
        call.commitAfter(() -> {
            long beforeBytes = slot.bytes();
            if (entry.isExpired(call.expiryTimeMs())) {
                call.maintenance().removeAny(slot, entry);
            } else {
                call.maintenance().evict(slot, entry);
            }
            long freedBytes = beforeBytes - slot.bytes();
            evictedBytes += freedBytes;
            requests.evicted(slot, freedBytes);
            return slot;
        });
    }
}
