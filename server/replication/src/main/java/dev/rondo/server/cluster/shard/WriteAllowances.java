package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.server.cluster.proto.AllowanceProtos.Report;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.memory.MemoryUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Shares the free heap of each node among the primaries that write to it. A replica can't refuse a write, so each
 * primary stays within an allowance that its replicas have granted in advance, like a sender within a TCP window.
 *
 * <ul>
 *   <li>A node divides its free heap into one share for each member, and one in reserve for reports that are under way.
 *   <li>A primary reports the size of the slots that a replica follows. What the replica has less, it has yet to apply.
 *       That memory is not free.
 *   <li>A grant is a limit for the primary's {@linkplain MemoryUsage#growthBytes growth}: its reported growth plus a
 *       share. So a report may be lost or repeated.
 *   <li>Grants protect the heap. The same reports keep nodes within their limits; see {@link OwnerLimits}.
 *   <li>A node that is gone or silent holds nobody back. Without a grant, only a write that exceeds the whole limit
 *       of a replica is refused.
 * </ul>
 *
 * <p>Thread-safe. It takes no slot lock, and sends nothing under its own monitor.
 */
final class WriteAllowances {
    /** A node reports at least this often. */
    static final long REPEAT_NS = TimeUnit.SECONDS.toNanos(2);
    /** A report is forgotten after this time. */
    static final long VALID_NS = 3 * REPEAT_NS;
    /** A node reports at once when its memory has changed by its share divided by this number. */
    private static final int CHANGE_DIVISOR = 16;

    private static final long QUIET_PERIOD_MS = 100;
    private static final long BUSY_PERIOD_MS = 10;

    private record Received(Report report, long atNs) {}

    private final Member self;
    private final Keyspace keyspace;
    private final NodeMemory memory;
    private final BiConsumer<NodeId, Report> bus;
    private final LongSupplier nanoTime;
    private final Map<NodeId, Received> peers = new HashMap<>(); // guarded by this, like the fields below
    private final OwnerLimits limits;
    private @Nullable MemoryMeasurement last; // null before the first tick
    private long reportedShareBytes;
    private boolean isBusy; // whether the last report was due before its time

    /** @param bus sends a message without waiting */
    WriteAllowances(Member self, Keyspace keyspace, BiConsumer<NodeId, Report> bus, LongSupplier nanoTime) {
        this.self = self;
        this.keyspace = keyspace;
        this.memory = keyspace.memory();
        this.bus = bus;
        this.nanoTime = nanoTime;
        this.limits = new OwnerLimits(Identity.of(self), memory, nanoTime.getAsLong());
    }

    /** The time until the next tick. It is short while memory changes fast or is full, so that news come in time. */
    synchronized long periodMs() {
        return isBusy || memory.policy().isOverLimit() ? BUSY_PERIOD_MS : QUIET_PERIOD_MS;
    }

    /** Measures and reports, if there is news. Must be called after each {@link #periodMs}. */
    void tick(SlotTable table, Supplier<List<Member>> reachable) {
        if (isDue(table)) {
            measure(table, reachable.get()).forEach(bus);
        }
    }

    private synchronized boolean isDue(SlotTable table) {
        if (last == null || !last.table().equals(table) || nanoTime.getAsLong() - last.atNs() >= REPEAT_NS) {
            return true;
        }
        long nowNs = nanoTime.getAsLong();
        if (limits.needsReport(nowNs - last.atNs() < TimeUnit.MILLISECONDS.toNanos(QUIET_PERIOD_MS), nowNs)) {
            return true;
        }
        long grownBytes = Math.abs(memory.usage().growthBytes() - last.growthBytes());
        long shareChange = Math.abs(shareBytes(last, memory.policy().grantableBytes()) - reportedShareBytes);
        return grownBytes > 0 && !memory.policy().allowanceCovers(CHANGE_DIVISOR * grownBytes)
                || shareChange > Math.abs(reportedShareBytes) / CHANGE_DIVISOR;
    }

    /** Returns the reports for the other nodes. */
    private synchronized Map<NodeId, Report> measure(SlotTable table, List<Member> reachable) {
        limits.beginMeasurement(nanoTime.getAsLong());
        MemoryMeasurement now = MemoryMeasurement.of(self.id(), keyspace, table, nanoTime.getAsLong());
        boolean hasGrown = last == null || last.growthBytes() != now.growthBytes();
        isBusy = last != null && now.atNs() - last.atNs() < REPEAT_NS;
        last = now;
        Set<NodeId> others = reachable.stream()
                .map(Member::id)
                .filter(id -> !id.equals(self.id()))
                .collect(Collectors.toSet());
        peers.keySet().retainAll(others);
        peers.values().removeIf(peer -> now.atNs() - peer.atNs >= VALID_NS);
        reportedShareBytes = shareBytes(now, now.freeBytes());
        memory.limits().keptForWritesBytes(now.followed().isEmpty() ? 0 : Math.max(0, reportedShareBytes));
        limits.request(now, this::reportOf);
        applyGrants(now, reportedShareBytes);
        Map<NodeId, Report> reports = new HashMap<>();
        others.forEach(id -> reports.put(id, reportFor(now, id, reportedShareBytes, hasGrown || grantOf(id) == null)));
        return reports;
    }

    /** Takes the report of another node. Does not block. */
    void received(NodeId from, Report message) {
        Report answer = note(from, message);
        if (answer != null) {
            bus.accept(from, answer);
        }
    }

    private synchronized @Nullable Report note(NodeId from, Report report) {
        limits.noteChange(reportOf(from), report);
        Received before = peers.put(from, new Received(report, nanoTime.getAsLong()));
        if (last == null) {
            return null;
        }
        long shareBytes = shareBytes(last, last.freeBytes());
        applyGrants(last, shareBytes);
        boolean isNew = before == null || before.report.getIncarnation() != report.getIncarnation();
        return report.getWantsAnswer() || isNew ? reportFor(last, from, shareBytes, false) : null;
    }

    private Report reportFor(MemoryMeasurement own, NodeId id, long shareBytes, boolean wantsAnswer) {
        Received peer = peers.get(id);
        SharedSlots replicated = own.replicated().getOrDefault(id, SharedSlots.NONE);
        return Report.newBuilder()
                .setIncarnation(self.incarnation())
                .setGrowthBytes(own.growthBytes())
                .setReplicatedSlots(replicated.completeSlots)
                .setReplicatedBytes(replicated.bytes)
                .setGrantee(peer == null ? 0 : peer.report.getIncarnation())
                .setGrantedBytes(peer == null ? 0 : peer.report.getGrowthBytes() + shareBytes)
                .setShareBytes(shareBytes)
                .setEviction(limits.reportFor(new Identity(id, reportOf(id).getIncarnation()), replicated))
                .setWantsAnswer(wantsAnswer)
                .build();
    }

    /** What each primary may add to this node. Negative if this node has too much already. */
    private long shareBytes(MemoryMeasurement own, long freeBytes) {
        long unappliedBytes = 0;
        for (Map.Entry<NodeId, Received> peer : peers.entrySet()) {
            Report there = peer.getValue().report;
            SharedSlots here = own.followed().getOrDefault(peer.getKey(), SharedSlots.NONE);
            // While slots are moving, the sizes can't be compared.
            if (there.getReplicatedSlots() == here.completeSlots) {
                unappliedBytes += Math.max(0, there.getReplicatedBytes() - here.bytes);
            }
        }
        return (freeBytes - unappliedBytes) / (own.table().members().size() + 1);
    }

    private Report reportOf(NodeId id) {
        Received peer = peers.get(id);
        return peer == null ? Report.getDefaultInstance() : peer.report;
    }

    /** The last report of a node, if it has a grant for this run of this node. */
    private @Nullable Report grantOf(NodeId id) {
        Received peer = peers.get(id);
        return peer != null && peer.report.getGrantee() == self.incarnation() ? peer.report : null;
    }

    /** Limits the writes of this node by the smallest grant. The node gets a share of its own heap, like the others. */
    private void applyGrants(MemoryMeasurement own, long ownShareBytes) {
        limits.followRequests(own, this::reportOf);
        if (own.replicated().isEmpty() && own.followed().isEmpty()) {
            memory.limits().allowGrowthTo(Long.MAX_VALUE, Long.MAX_VALUE);
            return;
        }
        long totalBytes = own.growthBytes() + ownShareBytes;
        long atOnceBytes = ownShareBytes;
        for (NodeId replica : own.replicated().keySet()) {
            Report grant = grantOf(replica);
            if (grant != null) {
                totalBytes = Math.min(totalBytes, grant.getGrantedBytes());
                atOnceBytes = Math.min(atOnceBytes, grant.getShareBytes());
            } else {
                atOnceBytes = Math.min(atOnceBytes, knownLimitBytes(own.table(), replica));
            }
        }
        memory.limits().allowGrowthTo(totalBytes, atOnceBytes);
    }

    private static long knownLimitBytes(SlotTable table, NodeId node) {
        return table.placement().shares().stream()
                .filter(share -> share.id().equals(node) && share.limitBytes() > 0)
                .mapToLong(Placement.Share::limitBytes)
                .findAny()
                .orElse(Long.MAX_VALUE);
    }
}
