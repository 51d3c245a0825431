package dev.rondo.server.memory;

import static dev.rondo.server.resp.MemoryBudget.UNRESERVED_BYTES;

/**
 * Answers whether memory allows something, by comparing the {@link MemoryUsage} of a node with its {@link
 * MemoryLimits}. Each purpose has a method here. Callers ask, and apply no factor of their own. This class has no
 * state, takes no lock and allocates nothing, so any thread may ask at any time.
 *
 * <p>Keys, replicas and stored scripts are the <b>stored bytes</b>. These are their levels:
 *
 * <ul>
 *   <li>The <b>watermark</b>: new replicas may fill the node up to here.
 *   <li>The <b>limit</b>: maxmemory, or what the heap can hold. Beyond it, keys are evicted or writes are refused.
 *   <li>The <b>tolerance</b>: what other primaries usually add beyond the limit before they react.
 * </ul>
 *
 * <p>Everything else shares the <b>free heap</b>: what the stored bytes leave of the heap, but at least its
 * headroom. It never evicts keys. In a cluster, writes must also stay within the <b>allowance</b> of the nodes that
 * apply them.
 */
public final class MemoryPolicy {
    /** What must happen because of the old values that snapshots keep. */
    enum SnapshotPressure {
        NONE,
        WRITES_WAIT,
        GIVE_UP
    }

    /** The watermark, as a part of the limit. */
    private static final int WATERMARK_PERCENT = 90;

    /** The tolerance is the limit divided by this. */
    private static final int TOLERANCE_DIVISOR = 32;

    /** From this limit on, the error of the estimated sums is well within the tolerance. */
    private static final long MIN_ESTIMATED_LIMIT_BYTES = 128 << 20;

    /** How far a request that was admitted may exceed the allowance. So usual transactions never fail in the middle. */
    private static final long OVERDRAFT_BYTES = 2 << 20;

    /** A write evicts this many times its size, so that a node that is too full gets emptier. */
    private static final int EVICTED_PER_WRITTEN_BYTE = 2;

    /** About what a new key takes besides its name and value. */
    private static final int KEY_OVERHEAD_BYTES = 64;

    /** A cache evicts this many times a large value. Its replicas share that memory, and each grants only a part. */
    private static final int EVICTED_PER_AWAITED_BYTE = 8;

    /** The heap is half as large again as the highest limit, but the collector needs some of that. */
    private static final int SPARE_DIVISOR = 3;

    private final MemoryUsage usage;
    private final MemoryLimits limits;

    public MemoryPolicy(MemoryUsage usage, MemoryLimits limits) {
        this.usage = usage;
        this.limits = limits;
    }

    // ---- the levels ----

    /** The limit for the stored bytes. */
    public long limitBytes() {
        return withinMaxmemory(limits.heapBytes);
    }

    /** The limit without the measurements of the heap. So it is steady, and equal on equal nodes. */
    public long nominalLimitBytes() {
        return withinMaxmemory(limits.nominalHeapBytes);
    }

    private long withinMaxmemory(long bytes) {
        long maxBytes = limits.rules.maxBytes();
        return Math.max(1, Math.min(maxBytes > 0 ? maxBytes : limits.defaultLimitBytes, bytes));
    }

    public long watermarkBytes() {
        return limitBytes() / 100 * WATERMARK_PERCENT;
    }

    private long toleratedBytes() {
        return withTolerance(limitBytes());
    }

    private static long withTolerance(long limitBytes) {
        return limitBytes + Math.min(limitBytes / TOLERANCE_DIVISOR, Long.MAX_VALUE - limitBytes);
    }

    /** The heap with its headroom. The order matters, because the limit is the largest long until both are set. */
    private long hardLimitBytes() {
        return limits.headroomBytes + limits.heapBytes;
    }

    /** What the stored bytes leave of the heap and its headroom. Negative if they take more. */
    private long unusedHeapBytes() {
        return hardLimitBytes() - usage.storedBytes();
    }

    private long freeHeapBytes() {
        return Math.max(unusedHeapBytes(), limits.headroomBytes);
    }

    // ---- the state of the node ----

    public boolean isOverLimit() {
        return usage.isAbove(limitBytes());
    }

    public boolean isOverTolerance() {
        return usage.isAbove(toleratedBytes());
    }

    /** Whether the node is over its limit, and no eviction will change that. */
    public boolean isFull() {
        return isOverLimit()
                && !mayEvict()
                && !(limits.evictors == MemoryLimits.Evictors.ALL_PRIMARIES
                        && limits.rules.policy().evicts());
    }

    /** Whether the heap is full, regardless of maxmemory. */
    public boolean isHeapFull() {
        return usage.isAbove(limits.heapBytes);
    }

    /** Whether the heap counts as full, but the next measurement will probably find room. */
    public boolean awaitsMeasurement() {
        return limits.isHeapUnconfirmed && isHeapFull();
    }

    /** Whether the heap, and not maxmemory, keeps the data from growing. The operator should know that. */
    public boolean isLimitedByHeap() {
        return !awaitsMeasurement() && (isHeapFull() || limits.rules.maxBytes() == 0 && isOverLimit() && !isCache());
    }

    /** Whether served slots have keys that maxmemory-policy evicts. */
    public boolean mayEvict() {
        EvictionPolicy policy = limits.rules.policy();
        return policy.evicts() && (policy.isVolatileOnly() ? usage.expiringBytes() : usage.servedBytes()) > 0;
    }

    /** Whether evictions can make room for the replicas of a lost node: maxmemory-policy evicts most of the data. */
    public boolean isCache() {
        EvictionPolicy policy = limits.rules.policy();
        return policy.evicts() && (!policy.isVolatileOnly() || usage.expiringBytes() > usage.servedBytes() / 2);
    }

    // ---- eviction ----

    /**
     * Whether a request must evict or may be refused, apart from what other owners request. Every request asks this,
     * and a cache is always at its limit. So a large cache goes by the estimates, and evicts after each step of them.
     */
    public boolean needsRoom() {
        if (!limits.rules.policy().evicts()) {
            return isOverLimit();
        }
        long mostBytes = limits.evictors == MemoryLimits.Evictors.ALL_PRIMARIES ? toleratedBytes() : limitBytes();
        return mostBytes < MIN_ESTIMATED_LIMIT_BYTES
                ? usage.isAbove(mostBytes)
                : usage.estimatedStoredBytes() > mostBytes && usage.renewStoredBytes() > mostBytes;
    }

    /** Whether this node is over its limit, and has no replicas whose primaries could share the evictions. */
    public boolean mustEvictAlone() {
        return limits.evictors == MemoryLimits.Evictors.ALONE && isOverLimit();
    }

    /**
     * What this node evicts without waiting for the requests of owners, which can come late. Negative if it has room.
     */
    public long excessBytes() {
        long mostBytes = limits.evictors == MemoryLimits.Evictors.ALONE ? limitBytes() : toleratedBytes();
        return usage.renewStoredBytes() - mostBytes;
    }

    /** The level down to which this node asks the primaries of its slots to evict. */
    public long evictionTargetBytes(boolean isSyncWaiting) {
        return isSyncWaiting ? watermarkBytes() : limitBytes();
    }

    /** What a write of this size evicts in advance, while keys must be evicted. */
    public long bytesToEvictForWrite(long writtenBytes) {
        return Math.min(EVICTED_PER_WRITTEN_BYTE * (writtenBytes + KEY_OVERHEAD_BYTES), freeHeapBytes());
    }

    // ---- writes, before they run ----

    /** Whether the allowance covers {@code bytes} more. Only its last megabytes need the exact sum. */
    public boolean allowanceCovers(long bytes) {
        long mostBytes = limits.maxGrowthBytes;
        return bytes <= limits.maxWriteBytes
                && (usage.estimatedGrowthBytes() + OVERDRAFT_BYTES + bytes <= mostBytes
                        || usage.growthBytes() + bytes <= mostBytes);
    }

    public boolean isAllowanceUsedUp() {
        return !allowanceCovers(0);
    }

    /** Whether a slot must not grow, because one of its replicas has no room. */
    public boolean hasFullReplica(int slot) {
        return limits.fullSlots.get(slot);
    }

    /** Whether a slot must not grow, because one of its owners is full or the allowance is used up. */
    public boolean isExhausted(int slot) {
        return isAllowanceUsedUp() || isFull() || hasFullReplica(slot);
    }

    /**
     * Whether a write or transaction is small enough to run now. A Raft log must also have room for a request that adds
     * no data.
     */
    public boolean mayAdmitWrite(long requestBytes, boolean addsData) {
        return requestBytes <= UNRESERVED_BYTES
                || (!addsData || allowanceCovers(requestBytes)) && (!hasRaftLog() || mayCommit(requestBytes));
    }

    /** Whether a refused write should wait for the next measurement of the heap. */
    public boolean mayAwaitMeasurement() {
        return awaitsMeasurement() && !mayEvict();
    }

    /** Whether a refused write of this size should wait, because the next allowance or evictions can cover it. */
    public boolean mayAwaitAllowance(long requestBytes) {
        long missingBytes = Math.max(0, requestBytes - maxRequestBytes());
        return mayEvict() && EVICTED_PER_AWAITED_BYTE * missingBytes <= maxEvictedForOneWriteBytes()
                || missingBytes == 0 && !isFull();
    }

    /** What must be evicted so that the next allowance covers a write of this size. Usually 0. */
    public long bytesToEvictForAllowance(long requestBytes) {
        return requestBytes <= maxRequestBytes()
                ? 0
                : Math.min(EVICTED_PER_AWAITED_BYTE * requestBytes, maxEvictedForOneWriteBytes());
    }

    /** Whether a waiting write will get room for sure. A cache always does, but a large value may never fit a grant. */
    public boolean willGetAllowance(long requestBytes) {
        return requestBytes <= Math.max(maxRequestBytes(), UNRESERVED_BYTES) && isCache();
    }

    /** The size of the largest write that a renewed allowance would cover. */
    private long maxRequestBytes() {
        long grantedBytes = limits.maxWriteBytes;
        return hasRaftLog() ? Math.min(grantedBytes, maxCommitBytes()) : grantedBytes;
    }

    /** One value may cost a cache half of its keys. */
    private long maxEvictedForOneWriteBytes() {
        return usage.servedBytes() / 2;
    }

    private boolean hasRaftLog() {
        return limits.carrier == EffectCarrier.RAFT_LOG;
    }

    // ---- commands and scripts, while they run ----

    /** Whether this node and its replicas can store {@code bytes} more for a request that was admitted. */
    public boolean mayGrowBy(long bytes) {
        return allowanceCovers(bytes - OVERDRAFT_BYTES) && !usage.isAbove(hardLimitBytes() - bytes);
    }

    /** As {@link #mayGrowBy}, for memory that {@link #mayReserve} bounds. The next request awaits a measurement. */
    boolean mayReserveGrowth(long bytes) {
        return awaitsMeasurement() ? allowanceCovers(bytes - OVERDRAFT_BYTES) : mayGrowBy(bytes);
    }

    /** Whether one value may have this size. A cache would evict all its keys for one above the limit. */
    public boolean mayStoreValue(long valueBytes) {
        return valueBytes <= UNRESERVED_BYTES || valueBytes <= nominalLimitBytes();
    }

    /** Whether a value that arrives in compressed pieces may grow further. Only the pieces were admitted. */
    public boolean mayExpandPieces() {
        return !usage.isAbove(withTolerance(awaitsMeasurement() ? nominalLimitBytes() : limitBytes()));
    }

    /** Whether arguments or effects of this size fit beside a copy of them. They may not be measured yet. */
    public boolean mayCopy(long bytes) {
        return bytes <= UNRESERVED_BYTES || 2 * bytes <= freeHeapBytes();
    }

    /** Whether this node and its replicas have room to encode, send and decode a commit of this size now. */
    public boolean mayCommit(long effectBytes) {
        return effectBytes <= UNRESERVED_BYTES || effectBytes <= maxCommitBytes();
    }

    private long maxCommitBytes() {
        int copies = limits.carrier.copies;
        long grantedBytes = limits.maxWriteBytes;
        long ofReplicas = hasRaftLog() ? grantedBytes / 3 * 2 : grantedBytes; // with three nodes, a sixth of their room
        return Math.max(limits.headroomBytes / copies, Math.min(freeHeapBytes() / copies, ofReplicas));
    }

    /**
     * Whether the allowance lets a script begin to write. Its request has waited for the allowance already. In a cache,
     * it must not fail because other clients have used that up since.
     */
    public boolean hasAllowanceForScript() {
        return !isAllowanceUsedUp() || isCache();
    }

    /**
     * Whether a script that has begun may go on to add data, and whether another script may be stored. They may unless
     * the heap is full, and not merely until the next evictions.
     */
    public boolean mayScriptsGrow() {
        return !isHeapFull() || (isCache() || mayEvict()) && !isOverTolerance();
    }

    /** The limit for the values of running scripts. */
    public long maxScriptBytes() {
        return freeHeapBytes();
    }

    /** The free heap that a node has even at its highest limit. No value may need more to be loaded. */
    public long maxLoadingBytes() {
        return limits.defaultLimitBytes / SPARE_DIVISOR;
    }

    /** Whether all {@link MemoryReservations} together may have this size. */
    boolean mayReserve(long totalBytes) {
        return totalBytes <= freeHeapBytes() - usage.clientBytes() - usage.snapshotBytes();
    }

    /** Whether so many bytes of flushed keys and new objects fit into the heap. If not, the keys must be freed now. */
    public boolean mayFreeLazily(long bytes) {
        return bytes <= unusedHeapBytes();
    }

    // ---- clients ----

    /**
     * What the buffers of all clients may keep. A replica can't wait for their eviction when a granted write arrives.
     */
    public long maxClientBytes() {
        return maxClientBytesBeside(limits.keptForWritesBytes);
    }

    /** What they may keep while a write from another node adds {@code growthBytes}. */
    public long maxClientBytesBeside(long growthBytes) {
        return Math.max(unusedHeapBytes() - growthBytes, limits.headroomBytes);
    }

    /** Whether clients may have to be closed before such a write runs. What they share with keys counts too. */
    boolean mayDisplaceClients(long growthBytes) {
        return usage.clientBytes() > maxClientBytesBeside(growthBytes);
    }

    /**
     * What a replica of a replicated server keeps free of clients. It has granted no allowance, and a commit of its
     * primary arrives in several copies.
     */
    public long roomForCommitsBytes() {
        return freeHeapBytes() / 2;
    }

    /** The limit for clients that have not logged in. Most memory is left to users, for large requests and replies. */
    public long maxUnauthenticatedClientBytes() {
        return maxClientBytes() / 8;
    }

    // ---- replication and the placement of replicas ----

    /** What this node divides into allowances for the primaries that write to it. Negative if it has too much. */
    public long grantableBytes() {
        return unusedHeapBytes();
    }

    /** The limit for the writes that wait to be sent: in all replication streams, or to one replica that runs Redis. */
    public long maxBacklogBytes() {
        return freeHeapBytes() / 2;
    }

    /**
     * How many bytes all syncs together may add. Negative if the node is too full.
     *
     * <ul>
     *   <li>A new replica must fit below the watermark. The rest is for writes.
     *   <li>A replica that catches up may use that rest, up to the tolerance. Writes could have taken the node as far,
     *       and a short interruption must not cost replicas.
     *   <li>A node that has returned empty may do so for the replicas that it had.
     *   <li>A cache may do so for each replica, because its writes make room for themselves.
     * </ul>
     *
     * @param isNew whether the syncs are for replicas that this node did not have before
     */
    long roomForSyncsBytes(boolean isNew) {
        return (isNew && !isCache() ? watermarkBytes() : toleratedBytes()) - usage.storedBytes();
    }

    /**
     * The room that the only running sync of a Raft group needs to begin. A refusal makes a cache evict only down to
     * its watermark. It evicts the rest once it is a member. Until then, the heap must hold the group.
     */
    public long bytesToBeginSync(long missingBytes) {
        return isCache() && missingBytes <= unusedHeapBytes()
                ? Math.min(missingBytes, (limitBytes() - watermarkBytes()) / 2)
                : missingBytes;
    }

    /** Whether this node may get back replicas of this size in all. */
    public boolean mayRefill(long totalBytes) {
        return totalBytes <= toleratedBytes();
    }

    /** The same level as in {@link #mayRefill}, but steady, for the planner. */
    public long nominalRefillBytes() {
        return withTolerance(nominalLimitBytes());
    }

    /** The size of all slots that the planner may give this node as new replicas. */
    public long replicaCapacityBytes() {
        return Math.max(1, watermarkBytes() - usage.otherBytes());
    }

    /** The size of all slots when writes have filled a node with this {@link #replicaCapacityBytes}. */
    public static long fullBytesAt(long capacityBytes) {
        return withTolerance(capacityBytes / WATERMARK_PERCENT * 100);
    }

    /** The most data with which this node joins a replicated server. One above its maxmemory needs replicas too. */
    public long maxReplicatedDataBytes() {
        return withTolerance(Math.max(1, limits.heapBytes));
    }

    /**
     * Whether the entries of slots that have moved away may stay. They must not take the room of replicas or writes.
     */
    public boolean mayKeepOldEntries() {
        return usage.storedBytes() <= watermarkBytes();
    }

    /**
     * Whether the owners of a slot can store a key from the other side of a split. A cache is usually a little above
     * its limit. A key that it must keep gets in even then, as it would from a client, and other keys are evicted for
     * it.
     */
    public boolean mayMergeKey(int slot, boolean isEvictable) {
        boolean displacesOthers = mayEvict() && !isEvictable;
        return !isFull() && (!isOverTolerance() || displacesOthers) && !hasFullReplica(slot) && mayGrowBy(0);
    }

    // ---- repairs ----

    /** The limit for the writes that a replica holds back during a repair. */
    public long maxHeldForRepairBytes() {
        return freeHeapBytes() / 4;
    }

    /** The limit for the writes of a primary while it answers a repair. It is well below what a replica holds back. */
    public long maxWrittenDuringRepairBytes() {
        return maxHeldForRepairBytes() / 2;
    }

    /** Whether a repair may keep an old value while a new one of this size arrives. */
    public boolean mayKeepOldValue(long newValueBytes) {
        return newValueBytes <= freeHeapBytes() / 2;
    }

    // ---- snapshots, the AOF and imports ----

    /**
     * Above a quarter of the free heap, writes wait for the largest snapshot. Above half, it is given up. After
     * a measurement that may have counted garbage and the old values themselves, it may take all of the free heap.
     *
     * @param copiedBytes the copies of old values
     * @param removedBytes old values that stay in their place. They count only when new keys need their room
     */
    SnapshotPressure snapshotPressure(long copiedBytes, long removedBytes) {
        long inPlaceBytes = Math.min(removedBytes, roomForDataBytes());
        long roomBytes = Math.max(0, freeHeapBytes() - inPlaceBytes);
        long bytes = copiedBytes + removedBytes - inPlaceBytes;
        if (bytes > (limits.isHeapUnconfirmed ? roomBytes : roomBytes / 2)) {
            return SnapshotPressure.GIVE_UP;
        }
        return bytes > roomBytes / 4 ? SnapshotPressure.WRITES_WAIT : SnapshotPressure.NONE;
    }

    /** How much more data fits below the limit, for example from a backup. */
    public long roomForDataBytes() {
        return Math.max(0, limitBytes() - usage.storedBytes());
    }

    /** The largest value that the AOF takes as a payload. Its array doubles while it grows, and is then copied. */
    public long maxAofPayloadBytes() {
        return maxLoadingBytes() / 4;
    }

    /** The most data that REPLICAOF takes from its source. As in Redis, maxmemory does not limit a replica. */
    public long maxImportedBytes() {
        return limits.heapBytes;
    }

    /** The largest value of such a source that can be decoded now. */
    public long maxImportedValueBytes() {
        return freeHeapBytes();
    }
}
