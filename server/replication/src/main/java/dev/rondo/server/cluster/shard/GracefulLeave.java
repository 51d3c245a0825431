package dev.rondo.server.cluster.shard;

import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.cluster.ClusterService;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a node out of its cluster gracefully, for a restart or for good:
 *
 * <ol>
 *   <li>The node announces that it takes no more slots, and whether it will return.
 *   <li>It hands its slots over, to their replicas if possible. It serves each slot until then.
 *   <li>It keeps its replicas until no slot depends on them. For a restart, the planner replaces only those that the
 *       cluster can't do without.
 *   <li>It continues to redirect clients until they know the new primaries. Clients take a closed connection for a
 *       failure, and wait before they try again.
 * </ol>
 *
 * <p>In commit mode {@code raft}, the groups change their leaders, and only the last step is done here.
 *
 * <p>Thread-safe: a node can be told to stop while it leaves.
 */
public final class GracefulLeave {
    private static final Logger log = LoggerFactory.getLogger(GracefulLeave.class);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long REPORT_NS = TimeUnit.SECONDS.toNanos(2);
    /** If no client was redirected for this time, all clients know the new primaries. */
    private static final long QUIET_NS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final long LONGEST_LINGER_NS = TimeUnit.SECONDS.toNanos(3);

    /** The same for a node that will not return. Lettuce fetches a new map at most every 5 s. */
    private static final long LONGEST_LAST_LINGER_NS = TimeUnit.SECONDS.toNanos(7);

    /** If the planner moves nothing for this time, it has no place for the rest. A silent node is excluded sooner. */
    private static final long STANDSTILL_NS = TimeUnit.SECONDS.toNanos(5);

    private final NodeRuntime runtime;
    private final ClusterService cluster;
    private final ShardService shards;
    private final CountDownLatch skipped = new CountDownLatch(1);
    private volatile MemberState announced = MemberState.UP;

    public GracefulLeave(ShardService shards) {
        this.shards = shards;
        this.cluster = shards.cluster();
        this.runtime = cluster.runtime();
    }

    /** Whether the node is leaving. */
    public boolean isUnderWay() {
        return announced != MemberState.UP;
    }

    /** Ends all waits of this class, also those that have not begun. */
    public void skipWaits() {
        skipped.countDown();
    }

    /**
     * Hands over what the cluster needs until this node returns. Ends when one of these is true:
     *
     * <ul>
     *   <li>Everything is handed over.
     *   <li>No other node can take it.
     *   <li>{@link #skipWaits} was called.
     *   <li>{@code timeoutMs} is over.
     * </ul>
     *
     * @return the time that is left for {@link #redirectClients}, in milliseconds
     */
    public long handOver(long timeoutMs) {
        if (timeoutMs <= 0 || skipped.getCount() == 0 || !hasSuccessors()) {
            return 0;
        }
        if (isFree()) {
            return isUnderWay() ? timeoutMs : 0;
        }
        announce(MemberState.STOPPING);
        return timeoutMs - awaitHandover(timeoutMs);
    }

    /**
     * Like {@link #handOver}, but other nodes take this node's places for good.
     *
     * @return whether nothing depends on this node any more
     */
    public boolean leave(long timeoutMs) {
        if (hasSuccessors()) {
            announce(MemberState.LEAVING);
            awaitHandover(timeoutMs);
        }
        return isFree();
    }

    /**
     * Like {@link #handOver}, but goes on for as long as slots move.
     *
     * @return whether other nodes have all data of this one
     */
    public boolean handOverAll() {
        handOver(Long.MAX_VALUE);
        return cluster.table().primarySlots(cluster.self().id()).isEmpty()
                && served() == 0
                && !shards.roles().isMerging();
    }

    /** Takes the announcement back, so that the node gets its slots again. */
    public synchronized void stay() {
        announced = MemberState.UP;
        cluster.bus().stay();
    }

    private synchronized void announce(MemberState next) {
        if (announced != next && announced != MemberState.LEAVING) {
            announced = next;
            log.info(
                    "{}: {} slots to hand over",
                    next == MemberState.LEAVING ? "Leaving the cluster for good" : "Stopping",
                    served());
            cluster.bus().setState(next);
        }
    }

    /** Returns how long it has waited, in milliseconds. */
    private long awaitHandover(long timeoutMs) {
        long startNs = runtime.nanoTime();
        String obstacle;
        try {
            obstacle = await(startNs, TimeUnit.MILLISECONDS.toNanos(timeoutMs));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            obstacle = "it was interrupted";
        }
        long tookMs = TimeUnit.NANOSECONDS.toMillis(runtime.nanoTime() - startNs);
        if (obstacle == null) {
            log.info("Everything is handed over after {} ms", tookMs);
        } else {
            log.warn("The handover is incomplete after {} ms, because {}: {}", tookMs, obstacle, remainder());
        }
        return tookMs;
    }

    /** Returns why the wait has ended early; null if everything is handed over. */
    private @Nullable String await(long startNs, long timeoutNs) throws InterruptedException {
        long reportedNs = startNs;
        long movedNs = startNs;
        while (!isHeard() || !isFree()) {
            long nowNs = runtime.nanoTime();
            if (!hasSuccessors()) {
                return "no other node stays";
            }
            if (nowNs - startNs > timeoutNs) {
                return "leave-timeout is over";
            }
            if (!isHeard() || cluster.table().hasMoves() || shards.roles().isMerging()) {
                movedNs = nowNs;
            } else if (nowNs - movedNs > STANDSTILL_NS) {
                return "no other node has room for the rest";
            }
            if (nowNs - reportedNs > REPORT_NS) {
                reportedNs = nowNs;
                log.info("Handing over: {}", remainder());
            }
            if (runtime.await(skipped::await, POLL_NS)) {
                return "it was told to leave now";
            }
        }
        return null;
    }

    /** Whether the planner knows of the announcement, or goes on without this node. */
    private boolean isHeard() {
        MemberState planned = cluster.table().state(cluster.self().id());
        return planned != MemberState.UP && planned != MemberState.UNFIT;
    }

    /** What still depends on this node, for the log. */
    private String remainder() {
        int served = served();
        return served + " slots are still served here, " + Math.max(0, held() - served) + " others have replicas here"
                + (shards.roles().isMerging() ? ", and writes from a network split are not merged yet" : "");
    }

    /**
     * Waits until no client was redirected for a while. Does nothing if this node still serves slots. A node that
     * leaves for good first ends the subscriptions to shard channels, so that their clients look for another node.
     *
     * @param hasClients whether clients are connected; they may not have asked since their slots have moved
     */
    public void redirectClients(long timeoutMs, boolean hasClients) {
        if (served() > 0 || !hasSuccessors()) {
            return;
        }
        shards.announceMoves();
        if (shards.isLeaving()) {
            shards.broker().dropShardSubscribers();
        }
        long shortestNs = hasClients ? QUIET_NS : 0;
        long longestNs =
                Math.min(shards.isLeaving() ? LONGEST_LAST_LINGER_NS : LONGEST_LINGER_NS, timeoutMs * 1_000_000L);
        long startNs = runtime.nanoTime();
        long nowNs = startNs;
        try {
            while (nowNs - startNs < longestNs
                    && (nowNs - startNs < shortestNs
                            || nowNs - shards.ownership().redirectedAtNs() < QUIET_NS)
                    && !runtime.await(skipped::await, POLL_NS)) {
                nowNs = runtime.nanoTime();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Whether another node is reachable that is not leaving itself. */
    private boolean hasSuccessors() {
        return cluster.reachable().stream().anyMatch(member -> !isSelf(member) && member.weight() > 0);
    }

    private boolean isSelf(Member member) {
        return member.id().equals(cluster.self().id());
    }

    /**
     * Whether no slot depends on this node: it serves none, has nothing to merge, and has no replica that the table
     * counts on.
     */
    private boolean isFree() {
        return held() == 0 && served() == 0 && !shards.roles().isMerging(); // the first is far cheaper than the second
    }

    /** The number of slots for which the table names this node as an owner. */
    private int held() {
        SlotTable table = cluster.table();
        int held = 0;
        for (int first = 0; first < SlotTable.SLOTS; first = table.runEnd(first)) {
            held += table.isOwner(cluster.self().id(), first) ? table.runEnd(first) - first : 0;
        }
        return held;
    }

    private int served() {
        return shards.keyspace().servedSlots().cardinality();
    }
}
