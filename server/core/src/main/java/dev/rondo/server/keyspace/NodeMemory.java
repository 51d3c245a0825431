package dev.rondo.server.keyspace;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.jvm.EstimatedSum;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.slab.Slabs;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;

/**
 * The memory accounting of a node: the size of the entries in its slots, the last measurement of all other memory that
 * counts, and the limits. Slots report each change under their own lock. Sums may be a moment old. It also holds
 * what all slots share: the allocators, the budgets and the state of eviction. Thread-safe.
 *
 * <ul>
 *   <li>Keys, replicas and stored scripts count for the {@linkplain #limitBytes limit}. Beyond it, keys are evicted.
 *   <li>Clients, running scripts and reservations get the rest of the heap and its headroom. They never evict keys.
 *   <li>In a cluster, writes must also stay within the {@linkplain #allowGrowthTo allowance} of the nodes that apply
 *       them.
 * </ul>
 */
public final class NodeMemory implements MemoryBudget {
    /** Who evicts when this node is above its limit. */
    public enum Evictors {
        /** This node has no replicas. It evicts at once. */
        ALONE,
        /** This node has replicas, but their primaries can't evict. It evicts what its {@link EvictionRequests} say. */
        ONLY_THIS_NODE,
        /** The primaries of its replicas evict their shares too. */
        ALL_PRIMARIES
    }

    /** The step of each {@link EstimatedSum}. With it, the bound of a sum is about 16 MB above the sum. */
    private static final long STEP_BYTES = 64 << 10;
    /** How far a request that was admitted may exceed the allowance. So usual transactions never fail in the middle. */
    private static final long OVERDRAFT_BYTES = 2 << 20;

    /** The part of the limit that new replicas may fill. */
    public static final int WATERMARK_PERCENT = 90;

    /** Other primaries learn late that a node is full. So it may exceed its limit by the limit divided by this. */
    private static final int TOLERANCE_DIVISOR = 32;

    /** The heap is half as large again as the highest limit, but the collector needs some of that. */
    private static final int SPARE_DIVISOR = 3;

    /** From this limit on, the error of the estimated sums is well within the tolerance. */
    private static final long MIN_ESTIMATED_LIMIT_BYTES = 128 << 20;

    private final NodeRuntime runtime;
    private final Slabs slabs = new Slabs();
    private final LazyFree lazyFree;
    private final GhostQueue ghosts = new GhostQueue();
    private final AtomicInteger cursorPosition = new AtomicInteger();
    private final EvictionRequests requests = new EvictionRequests();
    private final ChunkPool chunks = new ChunkPool();
    private final QuarantineCount quarantined = new QuarantineCount();
    private final StoredChunks storedChunks = new StoredChunks();
    private final SyncBudget syncBudget = new SyncBudget(this);
    private final SnapshotBudget snapshotBudget;
    private final AtomicBoolean wantsPurge = new AtomicBoolean();
    // The growth of slots, by their role at that time. A change of roles touches neither, so their total never dips.
    private final EstimatedSum asPrimary = new EstimatedSum(STEP_BYTES);
    private final EstimatedSum asReplica = new EstimatedSum(STEP_BYTES);
    private final LongAdder expiringBytes = new LongAdder();
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicLong reservedGrowthBytes = new AtomicLong(); // a part of reservedBytes
    private final AtomicLong takenOverBytes = new AtomicLong(); // what changes of roles have added to served slots
    private volatile long otherBytes; // written by one thread, like peakBytes
    private volatile LongSupplier clientBytes = () -> 0;
    private volatile long headroomBytes;
    private volatile long maxGrowthBytes = Long.MAX_VALUE;
    private volatile long maxWriteBytes = Long.MAX_VALUE;
    private volatile Evictors evictors = Evictors.ALONE;
    private volatile BitSet fullSlots = new BitSet();
    private volatile long nominalHeapBytes = Long.MAX_VALUE;
    private volatile long defaultLimitBytes = Long.MAX_VALUE;
    private volatile boolean hasRunOut;
    private volatile long grantedBytes;
    private volatile long peakBytes;
    private volatile long logBytes;
    private volatile EvictionRules rules = EvictionRules.NONE;
    private volatile long heapBytes = Long.MAX_VALUE;
    private volatile boolean isHeapUnconfirmed;
    private volatile EffectCarrier carrier = EffectCarrier.FILE;
    private volatile long exceededSinceNs; // 0 while within the limit; written under the monitor of this
    private long exceededNs; // guarded by this

    public NodeMemory(NodeRuntime runtime) {
        this.runtime = runtime;
        this.lazyFree = new LazyFree(runtime, slabs);
        this.snapshotBudget = new SnapshotBudget(this, runtime::nanoTime);
    }

    /** The allocator for the keys and values of all slots. */
    public Slabs slabs() {
        return slabs;
    }

    public LazyFree lazyFree() {
        return lazyFree;
    }

    /** The memory limit and the rules of eviction. */
    public EvictionRules rules() {
        return rules;
    }

    public void rules(EvictionRules newRules) {
        if (!newRules.equals(rules)) {
            rules = newRules;
            ghosts.clear();
        }
    }

    /**
     * Called when the entries of a slot grow by {@code bytes}.
     *
     * @param isServed whether this node serves the slot, instead of keeping a replica
     */
    void resized(boolean isServed, long bytes) {
        if (bytes != 0) {
            (isServed ? asPrimary : asReplica).add(bytes);
        }
    }

    /** Called when this node begins or ceases to serve a slot with entries of this size. */
    void roleChanged(boolean isServed, long bytes) {
        takenOverBytes.addAndGet(isServed ? bytes : -bytes);
    }

    /** Called when the keys with an expiry in served slots grow by {@code bytes}. */
    void resizedExpiring(long bytes) {
        expiringBytes.add(bytes);
    }

    /** Whether served slots have keys, or with {@code onlyExpiring}, keys with an expiry. */
    public boolean hasKeys(boolean onlyExpiring) {
        return (onlyExpiring ? expiringBytes.sum() : servedBytes()) > 0;
    }

    /** Sets the LRU field of a new key. */
    public void added(Entry entry, long nowMs) {
        if (rules.isS3Fifo()) {
            entry.lruField(
                    ghosts.contains(entry.hash()) ? S3FifoField.inMain(0, nowMs) : S3FifoField.inSmall(0, nowMs));
        } else {
            entry.lruField(LruLfuClock.ofNew(nowMs, rules));
        }
    }

    /** Updates the LRU field of a key that is used now. */
    public void used(Entry entry, long nowMs, RandomGenerator random) {
        if (rules.policy().ignoresReads()) {
            return;
        }
        int field = entry.lruField();
        entry.lruField(
                rules.isS3Fifo() ? S3FifoField.used(field, nowMs) : LruLfuClock.used(field, nowMs, rules, random));
    }

    /** Updates the LRU field of a key that has changed now. */
    public void modified(Entry entry, long nowMs) {
        if (rules.policy().ignoresReads()) {
            entry.lruField(LruLfuClock.ofTime(nowMs));
        }
    }

    /** The keys that S3-FIFO has evicted lately. They count as {@link #other} memory. */
    public GhostQueue ghosts() {
        return ghosts;
    }

    /** Advances the cursor that all evictors share, and returns its old position. A whole pass is 2^32. */
    public int advanceCursor(int length) {
        return cursorPosition.getAndAdd(length);
    }

    /** Sets the source for the memory of clients and of the scripts that they run. */
    public void clients(LongSupplier bytes) {
        clientBytes = bytes;
    }

    /** Records what is stored besides the entries: scripts and functions. Must be called by one thread only. */
    public void other(long bytes) {
        otherBytes = bytes + ghosts.sizeBytes();
        peakBytes = Math.max(peakBytes, usedBytes());
    }

    public long otherBytes() {
        return otherBytes;
    }

    /** Records the size of the Raft logs. They take room in the heap, but don't count as memory in use. */
    public void logBytes(long bytes) {
        logBytes = bytes;
    }

    public long logBytes() {
        return logBytes;
    }

    /** The highest memory use that was observed. */
    public long peakBytes() {
        return Math.max(peakBytes, usedBytes());
    }

    /** Bytes of the entries in all slots. */
    public long dataBytes() {
        return asPrimary.exact() + asReplica.exact();
    }

    /** Bytes of the entries in the slots that this node serves. */
    public long servedBytes() {
        return asPrimary.exact() + takenOverBytes.get();
    }

    /** Bytes in use: entries and all other memory that counts. */
    public long usedBytes() {
        return dataBytes() + otherBytes + clientBytes.getAsLong();
    }

    /** The bytes that count for the limit: the entries of all slots, replicas included, and stored scripts. */
    public long storedBytes() {
        return dataBytes() + otherBytes;
    }

    /** The limit for {@link #storedBytes}: maxmemory, or what the heap can hold if that is less. */
    public long limitBytes() {
        return withinMaxmemory(heapBytes);
    }

    /** As {@link #limitBytes}, without the measurements of the heap. So it is steady, and equal on equal nodes. */
    public long nominalLimitBytes() {
        return withinMaxmemory(nominalHeapBytes);
    }

    private long withinMaxmemory(long bytes) {
        long maxBytes = rules.maxBytes();
        return Math.max(1, Math.min(maxBytes > 0 ? maxBytes : defaultLimitBytes, bytes));
    }

    /** The working memory that a node has even at its highest limit. No value may need more to be loaded. */
    public long spareBytes() {
        return defaultLimitBytes / SPARE_DIVISOR;
    }

    /** Sets the limit that applies while maxmemory is 0. */
    public void defaultLimitBytes(long bytes) {
        defaultLimitBytes = bytes;
    }

    /** The limit, plus what the writes of other primaries usually add before these primaries react. */
    public long toleratedBytes() {
        return withTolerance(limitBytes());
    }

    /** The {@link #toleratedBytes} of a node with this limit. */
    public static long withTolerance(long limitBytes) {
        return limitBytes + Math.min(limitBytes / TOLERANCE_DIVISOR, Long.MAX_VALUE - limitBytes);
    }

    /** The level up to which this node takes new replicas. */
    public long watermarkBytes() {
        return limitBytes() / 100 * WATERMARK_PERCENT;
    }

    /** Whether evictions can make room for the replicas of a lost node: the policy evicts most of the data. */
    public boolean isCache() {
        EvictionPolicy policy = rules.policy();
        return policy.evicts() && (!policy.isVolatileOnly() || expiringBytes.sum() > servedBytes() / 2);
    }

    /** The free chunks for long strings. */
    public ChunkPool chunks() {
        return chunks;
    }

    public QuarantineCount quarantined() {
        return quarantined;
    }

    public StoredChunks storedChunks() {
        return storedChunks;
    }

    /** The room for the data that other nodes send to make a replica complete. */
    public SyncBudget syncBudget() {
        return syncBudget;
    }

    /** The room for the old values that snapshots have yet to write. */
    public SnapshotBudget snapshotBudget() {
        return snapshotBudget;
    }

    /** Sets what the heap can hold if the JVM needs no more for itself than usual. */
    public void nominalHeapBytes(long bytes) {
        nominalHeapBytes = bytes;
    }

    /** Sets how much of the heap is still there for clients and replication when it is full. */
    public void headroomBytes(long bytes) {
        headroomBytes = bytes;
    }

    /** Sets how many bytes can be stored before the heap is full. Must be called regularly. */
    public void heapBytes(long bytes) {
        heapBytes = bytes;
    }

    public long heapBytes() {
        return heapBytes;
    }

    /** How many more bytes can be stored before the heap is full, regardless of the configured limit. */
    public long heapRoomBytes() {
        return heapBytes - storedBytes();
    }

    /** Whether the heap is full, regardless of the configured limit. */
    public boolean isHeapFull() {
        return isAbove(heapBytes);
    }

    /** Sets whether the last measurements of the heap may have counted much garbage. */
    public void markHeapUnconfirmed(boolean yes) {
        isHeapUnconfirmed = yes;
    }

    /** Whether the heap counts as full, but the next measurement will probably find room. */
    public boolean awaitsMeasurement() {
        return isHeapUnconfirmed && isHeapFull();
    }

    /** Whether the heap is full, and not merely until the next evictions of a cache. */
    public boolean lacksHeap() {
        return isHeapFull() && (!(isCache() || mayEvict()) || isOverfull());
    }

    /** Whether this node stores more than it {@linkplain #toleratedBytes tolerates}. */
    public boolean isOverfull() {
        return isAbove(toleratedBytes());
    }

    /** What this node must evict for the owners of its slots. */
    public EvictionRequests requests() {
        return requests;
    }

    public void evictors(Evictors who) {
        evictors = who;
    }

    /** Whether this node must evict all that exceeds its limit at once. */
    public boolean evictsAlone() {
        return evictors == Evictors.ALONE;
    }

    /** Sets the slots with a replica on a {@linkplain #isFull full} node. The set must not change any more. */
    public void fullSlots(BitSet slots) {
        fullSlots = slots;
    }

    /** Whether a slot must not grow, because one of its replicas has no room. */
    public boolean hasFullReplica(Slot slot) {
        return fullSlots.get(slot.index());
    }

    /** What the stored data leaves of the heap and its headroom. Negative if it takes more. */
    public long freeBytes() {
        return hardLimitBytes() - dataBytes() - otherBytes;
    }

    private long hardLimitBytes() {
        return headroomBytes + heapBytes; // in this order, because the limit is the largest long until both are set
    }

    /** Sets what a primary may add to this node at once. */
    public void grantedBytes(long bytes) {
        grantedBytes = bytes;
    }

    /** The memory that clients may keep. A replica can't wait for their eviction when a granted write arrives. */
    public long ungrantedBytes() {
        return Math.max(freeBytes() - grantedBytes, headroomBytes);
    }

    /** The memory that clients and reservations may take together. They always have the headroom. */
    public long clientLimitBytes() {
        return Math.max(freeBytes(), headroomBytes);
    }

    @Override
    public boolean tryReserve(long bytes) {
        while (true) {
            long before = reservedBytes.get(); // first, because memory is counted before its reservation ends
            if (before + bytes > clientLimitBytes() - clientBytes.getAsLong() - snapshotBudget.keptBytes()) {
                return false;
            } else if (reservedBytes.compareAndSet(before, before + bytes)) {
                freeFlushedFor(before + bytes);
                return true;
            }
        }
    }

    /**
     * Frees all flushed keys now, if their slabs leave no room for so many more bytes of heap. They no longer count as
     * data, but only records can use their space.
     */
    void freeFlushedFor(long bytes) {
        if (lazyFree.pendingKeys() > 0 && bytes + lazyFree.heldBytes() > freeBytes()) {
            lazyFree.run(Long.MAX_VALUE);
            slabs.releaseEmpty();
        }
    }

    @Override
    public void release(long bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    /** As {@link #tryReserve}, for data that the replicas will store too. {@link #releaseGrowth} must follow. */
    public boolean tryReserveGrowth(long bytes) {
        if (!tryReserve(bytes)) {
            return false;
        } else if (mayGrowBy(reservedGrowthBytes.addAndGet(bytes))) {
            return true;
        }
        releaseGrowth(bytes);
        return false;
    }

    public void releaseGrowth(long bytes) {
        reservedGrowthBytes.addAndGet(-bytes);
        release(bytes);
    }

    /** What writes have added to the slots of this node while it served them, minus what they have removed. */
    public long growthBytes() {
        return asPrimary.exact();
    }

    /**
     * Sets the allowance for writes.
     *
     * @param totalBytes the limit for {@link #growthBytes}
     * @param atOnceBytes the limit for a single write; deletions don't raise it, because they may be on other replicas
     */
    public void allowGrowthTo(long totalBytes, long atOnceBytes) {
        maxGrowthBytes = totalBytes;
        maxWriteBytes = Math.max(0, atOnceBytes);
    }

    /** The size of the largest write that a renewed allowance would cover. */
    public long maxWriteBytes() {
        return maxWriteBytes;
    }

    /** Must be called before the first write. */
    public void carrier(EffectCarrier ofNode) {
        carrier = ofNode;
    }

    /** Whether {@link #maxEffectBytes} also limits an effect that is only its request. */
    public boolean isLogged() {
        return carrier == EffectCarrier.RAFT_LOG;
    }

    /** The size of the largest commit that this node and its replicas have room to encode, send and decode now. */
    public long maxEffectBytes() {
        int copies = carrier.copies;
        long ofReplicas = isLogged() ? maxWriteBytes / 3 * 2 : maxWriteBytes; // with three nodes, a sixth of their room
        return Math.max(headroomBytes / copies, Math.min(clientLimitBytes() / copies, ofReplicas));
    }

    /** Whether this node and its replicas can store {@code bytes} more for a request that was admitted. */
    public boolean mayGrowBy(long bytes) {
        return isAllowed(bytes - OVERDRAFT_BYTES) && !isAbove(hardLimitBytes() - bytes);
    }

    /** Whether the allowance covers {@code bytes} more. Only its last megabytes need the exact sum. */
    public boolean isAllowed(long bytes) {
        long most = maxGrowthBytes;
        return bytes <= maxWriteBytes
                && (asPrimary.estimate() + OVERDRAFT_BYTES + bytes <= most || growthBytes() + bytes <= most);
    }

    /** Called if this node has failed to apply a write of its cluster. A lack of memory then stops the node. */
    public void applyFailed(Throwable failure) {
        if (failure instanceof OutOfMemoryError) {
            hasRunOut = true;
        }
    }

    /** Whether this node had no memory for a write of its cluster. */
    public boolean hasRunOut() {
        return hasRunOut;
    }

    /** Whether memory use exceeds the configured limit or fills the heap. */
    public boolean isOver() {
        return isAbove(limitBytes());
    }

    /**
     * Whether a request must evict or may be refused, apart from the requests of other owners. Every request asks this,
     * and a cache is always at its limit. So a large cache goes by the estimates, and evicts after each step of them.
     */
    public boolean needsRoom() {
        if (!rules.policy().evicts()) {
            return isOver();
        }
        long mostBytes = evictors == Evictors.ALL_PRIMARIES ? toleratedBytes() : limitBytes();
        return mostBytes < MIN_ESTIMATED_LIMIT_BYTES
                ? isAbove(mostBytes)
                : asPrimary.estimate() + asReplica.estimate() + otherBytes > mostBytes && bytesAbove(mostBytes) > 0;
    }

    /** By how much {@link #storedBytes} exceeds a level; negative if it is below. Renews the estimates. */
    public long bytesAbove(long levelBytes) {
        return asPrimary.renew() + asReplica.renew() + otherBytes - levelBytes;
    }

    /** Far below the limit, it reads nothing that other threads write for each request. */
    private boolean isAbove(long limitBytes) {
        long roomBytes = limitBytes - otherBytes;
        return asPrimary.atMost() + asReplica.atMost() > roomBytes && dataBytes() > roomBytes;
    }

    /** Whether memory use exceeds the limit, and no eviction will change that. */
    public boolean isFull() {
        return isOver()
                && !mayEvict()
                && !(evictors == Evictors.ALL_PRIMARIES && rules.policy().evicts());
    }

    /** Whether a slot must not grow, because one of its owners is full or the allowance is used up. */
    public boolean isExhausted(Slot slot) {
        return !isAllowed(0) || isFull() || hasFullReplica(slot);
    }

    /** Whether there are keys that the policy evicts. */
    public boolean mayEvict() {
        EvictionPolicy policy = rules.policy();
        return policy.evicts() && hasKeys(policy.isVolatileOnly());
    }

    /** Records whether memory use still exceeds the limit after evictions. */
    public void exceeds(boolean yes) {
        if (yes != (exceededSinceNs != 0)) { // in a full cache, all event loops call this for most writes
            noteExceeding(yes);
        }
    }

    private synchronized void noteExceeding(boolean yes) {
        if (yes && exceededSinceNs == 0) {
            exceededSinceNs = runtime.nanoTime() | 1;
        } else if (!yes && exceededSinceNs != 0) {
            exceededNs += runtime.nanoTime() - exceededSinceNs;
            exceededSinceNs = 0;
        }
    }

    /** Milliseconds since memory use began to exceed the limit; 0 while it doesn't. */
    public synchronized long exceededForMs() {
        return exceededSinceNs == 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime() - exceededSinceNs);
    }

    /** Total number of milliseconds during which memory use exceeded the limit. */
    public synchronized long exceededInAllMs() {
        return TimeUnit.NANOSECONDS.toMillis(exceededNs) + exceededForMs();
    }

    /** Restarts the measurement of these times, for CONFIG RESETSTAT. */
    public synchronized void resetExceeded() {
        exceededNs = 0;
        if (exceededSinceNs != 0) {
            exceededSinceNs = runtime.nanoTime() | 1;
        }
    }

    /** Asks for a garbage collection, so that free heap goes back to the system. The last step of MEMORY PURGE. */
    public void requestPurge() {
        wantsPurge.set(true);
    }

    /** Whether {@link #requestPurge} was called since the last call of this method. */
    public boolean takePurgeRequest() {
        return wantsPurge.getAndSet(false);
    }

    public NodeRuntime runtime() {
        return runtime;
    }
}
