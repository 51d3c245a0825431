package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.cluster.proto.AllowanceProtos.Eviction;
import dev.rondo.server.cluster.proto.AllowanceProtos.Report;
import dev.rondo.server.cluster.shard.EvictionShares.Holding;
import dev.rondo.server.keyspace.EvictionRequests;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.MemoryLimits.Evictors;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Keeps all owners of a slot within their memory limits. Only the primary can evict a key or refuse a write. So each
 * node has two roles:
 *
 * <ul>
 *   <li>As an owner, it adds up the sizes that the primaries report for its slots, and asks them to evict the excess.
 *       Slots count before they have arrived. So a cache makes room for a missing replica as soon as the table names
 *       an owner for it.
 *   <li>As a primary, it keeps these requests in {@link EvictionRequests}. If it can't evict, it refuses writes to the
 *       slots of a full owner.
 * </ul>
 *
 * <p>The numbers travel in the reports of {@link WriteAllowances}. Its monitor guards this class.
 */
final class OwnerLimits {
    /** After a sync has lacked room, a cache aims at its watermark for this time. */
    private static final long MAKES_ROOM_NS = TimeUnit.SECONDS.toNanos(3);

    /** A change needs a report if it exceeds the room of the fullest owner divided by this number. */
    private static final int ROOM_DIVISOR = 16;

    /** A report can wait if the change is less than the stored bytes divided by this number. */
    private static final int URGENT_DIVISOR = 1024;

    /**
     * How much more the slots of a primary take here than there. Equal entries can differ in size, for example between
     * heaps. Deletions that are under way look the same, so only the least difference of some seconds counts.
     */
    private static final class SizeDifference {
        private static final long PERIOD_NS = TimeUnit.SECONDS.toNanos(2);

        private long sinceNs;
        private long leastBytes;
        private long leastBeforeBytes;

        long update(long bytes, long nowNs) {
            if (Math.abs(nowNs - sinceNs) >= PERIOD_NS) {
                sinceNs = nowNs;
                leastBeforeBytes = leastBytes;
                leastBytes = bytes;
            }
            leastBytes = Math.min(leastBytes, bytes);
            return Math.max(0, Math.min(leastBytes, leastBeforeBytes));
        }
    }

    /** The numbers of this node that can make a new report necessary. */
    private record Levels(long targetBytes, long storedBytes, long evictedBytes, boolean isFull, boolean mayEvict) {}

    private final Identity self;
    private final NodeMemory memory;
    private final EvictionShares shares = new EvictionShares();
    private final Map<NodeId, SizeDifference> differences = new HashMap<>();
    private final Map<NodeId, EvictionRequests.Account> accounts = new HashMap<>();
    private final Map<NodeId, Long> evictedBytes = new HashMap<>(); // of each account, before the last measurement
    private Levels levels = new Levels(0, 0, 0, false, false); // at the same time
    private long makesRoomUntilNs;
    private long roomBytes;
    private long leastRoomBytes; // of all owners
    private long reportedChangeBytes; // of other primaries, since the last measurement

    OwnerLimits(Identity self, NodeMemory memory, long nowNs) {
        this.self = self;
        this.memory = memory;
        this.makesRoomUntilNs = nowNs;
    }

    private Levels presentLevels(long nowNs) {
        if (memory.syncBudget().takeRoomRequest()) {
            makesRoomUntilNs = nowNs + MAKES_ROOM_NS;
        }
        long targetBytes = memory.policy().evictionTargetBytes(/* isSyncWaiting= */ nowNs - makesRoomUntilNs < 0);
        return new Levels(
                targetBytes,
                memory.usage().storedBytes(),
                memory.eviction().requests().totalEvictedBytes(),
                memory.policy().isFull(),
                memory.policy().mayEvict());
    }

    /** Whether a new measurement is needed. With {@code onlyUrgent}, small changes don't count. */
    boolean needsReport(boolean onlyUrgent, long nowNs) {
        Levels now = presentLevels(nowNs);
        long changeBytes = Math.max(
                Math.abs(now.targetBytes - levels.targetBytes),
                Math.abs(now.storedBytes - levels.storedBytes)
                        + (now.evictedBytes - levels.evictedBytes)
                        + reportedChangeBytes);
        return now.isFull != levels.isFull
                || now.mayEvict != levels.mayEvict
                || changeBytes
                        > Math.max(leastRoomBytes / ROOM_DIVISOR, onlyUrgent ? now.storedBytes / URGENT_DIVISOR : 0);
    }

    /** Notes how a report differs from the one before it. */
    void noteChange(Report before, Report now) {
        reportedChangeBytes += Math.abs(now.getReplicatedBytes() - before.getReplicatedBytes());
    }

    /** Must be called before each measurement. An eviction in between then counts twice, and is not requested again. */
    void beginMeasurement(long nowNs) {
        levels = presentLevels(nowNs);
        reportedChangeBytes = 0;
        evictedBytes.clear();
        accounts.forEach((owner, account) -> evictedBytes.put(owner, account.evictedBytes()));
    }

    private long evictedBytes(NodeId owner) {
        return evictedBytes.getOrDefault(owner, levels.evictedBytes);
    }

    /**
     * Renews the requests of this node as an owner.
     *
     * @param reports returns the last report of a node; an empty one if the node is gone or silent
     */
    void request(MemoryMeasurement own, Function<NodeId, Report> reports) {
        differences.keySet().retainAll(own.followed().keySet());
        List<Holding> holdings = new ArrayList<>();
        long neededBytes = own.otherBytes() + own.served().bytes;
        for (Map.Entry<NodeId, SharedSlots> each : own.followed().entrySet()) {
            Report report = reports.apply(each.getKey());
            long bytes = expectedBytes(each.getKey(), each.getValue(), report, own.atNs());
            neededBytes += bytes;
            if (report.getEviction().getCanEvict()) {
                Identity primary = new Identity(each.getKey(), report.getIncarnation());
                holdings.add(new Holding(primary, bytes, report.getEviction().getEvictedBytes()));
            }
        }
        if (own.followed().isEmpty()) {
            memory.limits().evictors(Evictors.ALONE);
        } else {
            memory.limits().evictors(holdings.isEmpty() ? Evictors.ONLY_THIS_NODE : Evictors.ALL_PRIMARIES);
        }
        if (own.served().canEvict) {
            holdings.add(new Holding(self, own.served().bytes, evictedBytes(self.id())));
        }
        roomBytes = levels.targetBytes - neededBytes;
        shares.divide(holdings, -roomBytes);
    }

    /**
     * What the slots of a primary will take here. Its report counts only if it is about the same slots. Otherwise a
     * slot could count for its old and its new primary, and a failover would evict keys.
     */
    private long expectedBytes(NodeId primary, SharedSlots here, Report there, long nowNs) {
        if (!there.getEviction().getCanEvict() || there.getEviction().getSlotsHash() != here.slotsHash()) {
            return here.bytes;
        }
        SizeDifference difference = differences.computeIfAbsent(primary, id -> new SizeDifference());
        return there.getReplicatedBytes() + difference.update(here.bytes - there.getReplicatedBytes(), nowNs);
    }

    /** Follows the requests of all owners as their primary. The arguments are those of {@link #request}. */
    void followRequests(MemoryMeasurement own, Function<NodeId, Report> reports) {
        accounts.keySet()
                .removeIf(owner -> !owner.equals(self.id()) && !own.replicated().containsKey(owner));
        noteRequest(self.id(), own.served(), shares.requestedBytes(self));
        leastRoomBytes = roomBytes;
        BitSet fullSlots = new BitSet();
        own.replicated().forEach((replica, shared) -> {
            Report report = reports.apply(replica);
            Eviction request = report.getEviction();
            noteRequest(replica, shared, report.getGrantee() == self.incarnation() ? request.getRequestedBytes() : 0);
            if (report.hasEviction()) {
                leastRoomBytes = Math.min(leastRoomBytes, request.getRoomBytes());
            }
            if (request.getFull() && !shared.canEvict) {
                fullSlots.or(shared.slots);
            }
        });
        memory.eviction().requests().replaceAll(accounts.values());
        memory.limits().fullSlots(fullSlots);
    }

    private void noteRequest(NodeId owner, SharedSlots shared, long requestedBytes) {
        accounts.computeIfAbsent(owner, id -> memory.eviction().requests().newAccount())
                .request(shared.canEvict ? requestedBytes : 0, shared.slots);
    }

    /** This node's part of a report. {@code replicated} has the slots that the receiver follows. */
    Eviction reportFor(Identity receiver, SharedSlots replicated) {
        return Eviction.newBuilder()
                .setSlotsHash(replicated.slotsHash())
                .setCanEvict(replicated.canEvict)
                .setEvictedBytes(evictedBytes(receiver.id()))
                .setRequestedBytes(shares.requestedBytes(receiver))
                .setRoomBytes(roomBytes)
                .setFull(levels.isFull)
                .build();
    }
}
