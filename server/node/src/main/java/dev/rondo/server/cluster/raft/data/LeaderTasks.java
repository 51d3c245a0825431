package dev.rondo.server.cluster.raft.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.runtime.Guard;
import dev.rondo.server.cluster.raft.GroupParts;
import dev.rondo.server.dispatch.Scripts;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs what a primary appends to the log besides writes: its quarantined keys, the answers to repairs, and the digests
 * of the scrub. Each tick starts at most one bounded step in the background. Thread-safe.
 */
final class LeaderTasks {
    /** One step of the scrub in each second. */
    private static final int SCRUB_TICKS = 10;

    /**
     * What repairs may append while the log refuses writes. A primary with a full disk can hand over only to a repaired
     * replica. This fits into the margin that the disk keeps free.
     */
    private static final long MAX_BYTES_WHILE_FULL = 16L << 20;

    /** A replica takes up to so many ticks to apply an answer and to report that it is healthy. */
    private static final int REPORT_TICKS = 20;

    private static final Logger logger = LoggerFactory.getLogger(LeaderTasks.class);

    private final GroupParts parts;
    private final GroupState state;
    private final Scripts scripts;
    private final RepairSender repairs;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final Runnable progress;
    private volatile int ticksSinceRepair = REPORT_TICKS;
    private int ticks;
    private long bytesBeforeFull;

    /** @param progress lets the writes go on that have waited for a repair */
    LeaderTasks(GroupParts parts, GroupState state, Scripts scripts, Runnable progress) {
        this.progress = progress;
        this.parts = parts;
        this.state = state;
        this.scripts = scripts;
        this.repairs = new RepairSender(parts.databases(), state.log());
    }

    void repairRequested(NodeId from, byte[] request) {
        repairs.requested(from, request);
    }

    /** Whether a replica is getting keys from this node. */
    boolean isRepairing() {
        return repairs.hasWork() || ticksSinceRepair < REPORT_TICKS;
    }

    /** Called ten times a second, by one thread. */
    void tick() {
        ticksSinceRepair = repairs.hasWork() ? 0 : Math.min(ticksSinceRepair + 1, REPORT_TICKS);
        LeaderTerm term = state.log().term();
        boolean isFull = parts.served().refuses(GroupStateMachine.GROUP);
        state.log().markFull(isFull);
        bytesBeforeFull = isFull ? bytesBeforeFull : repairs.sentBytes();
        if (term != null && (term.isBacklogFull() || repairs.sentBytes() - bytesBeforeFull > MAX_BYTES_WHILE_FULL)) {
            progress.run(); // writes must not wait for a repair that waits for room
            return;
        }
        boolean scrubs = ++ticks % SCRUB_TICKS == 0 && !isFull && state.scrub().isDue();
        boolean hasWork =
                repairs.hasWork() || term != null && (scrubs || state.repair().isNeeded());
        if (hasWork && !isRunning.getAndSet(true)) {
            parts.replayer().execute(() -> step(scrubs));
        }
    }

    private void step(boolean scrubs) {
        try {
            scripts.betweenScripts(() -> readKeys(scrubs));
            repairs.sendPieces();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException | Error e) {
            Guard.tell(logger, "Keys can't be read for a repair or for the scrub", e);
            repairs.abandon();
        } finally {
            isRunning.set(false);
            progress.run();
        }
    }

    private void readKeys(boolean scrubs) {
        state.suspects().announce(state.log(), parts.clock().nowMs());
        repairs.begin();
        LeaderTerm term = state.log().term();
        if (scrubs && term != null && !state.repair().isNeeded()) {
            state.scrub().step(term);
        }
    }
}
