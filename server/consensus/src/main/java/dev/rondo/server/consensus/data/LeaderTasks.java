package dev.rondo.server.consensus.data;

import dev.rondo.membership.NodeId;
import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.runtime.Guard;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs what a primary appends to the log besides writes: its quarantined keys, the answers to repairs, and the digests
 * of the scrub. Each tick starts at most one bounded step in the background. Thread-safe.
 */
final class LeaderTasks {

    /**
     * What repairs may append while the log refuses writes. A primary with a full disk can hand over only to a repaired
     * replica. This fits into the margin that the disk keeps free.
     */
    private static final long MAX_BYTES_WHILE_FULL = 16L << 20;

    /** A replica takes up to so many ticks to apply an answer and to report that it is healthy. */
    private static final int REPORT_TICKS = 20;

    private static final Logger logger = LoggerFactory.getLogger(LeaderTasks.class);

    private final int group;
    private final GroupParts parts;
    private final GroupReplica state;
    private final GroupStateMachine machine;
    private final RepairSender repairs;
    private final AtomicBoolean isRunning = new AtomicBoolean();
    private final Runnable progress;
    private volatile int ticksSinceRepair = REPORT_TICKS;

    private long bytesBeforeFull;

    /** @param progress lets the writes go on that have waited for a repair */
    LeaderTasks(int group, GroupParts parts, GroupStateMachine machine, Runnable progress) {
        this.group = group;
        this.progress = progress;
        this.parts = parts;
        this.state = machine.state();
        this.machine = machine;
        this.repairs = new RepairSender(state.keys(), state.log());
    }

    void repairRequested(NodeId from, byte[] request) {
        repairs.requested(from, request);
    }

    /** Whether a replica is getting keys from this node. */
    boolean isRepairing() {
        return repairs.hasWork() || ticksSinceRepair < REPORT_TICKS;
    }

    /** Whether this node leads the group, and has keys to compare. */
    boolean isScrubDue() {
        return state.log().term() != null && state.scrub().isDue();
    }

    /** Called ten times a second, by one thread. */
    void tick(boolean mayScrub) {
        ticksSinceRepair = repairs.hasWork() ? 0 : Math.min(ticksSinceRepair + 1, REPORT_TICKS);
        LeaderTerm term = state.log().term();
        boolean isFull = parts.served().refuses(group);
        bytesBeforeFull = isFull ? bytesBeforeFull : repairs.sentBytes();
        if (term != null && (term.isBacklogFull() || repairs.sentBytes() - bytesBeforeFull > MAX_BYTES_WHILE_FULL)) {
            progress.run(); // writes must not wait for a repair that waits for room
            return;
        }
        boolean scrubs = mayScrub && !isFull;
        boolean hasWork =
                repairs.hasWork() || term != null && (scrubs || state.repair().isNeeded());
        if (hasWork && !isRunning.getAndSet(true)) {
            parts.replayer().execute(() -> step(scrubs));
        }
    }

    private void step(boolean scrubs) {
        try {
            machine.betweenScripts(() -> readKeys(scrubs));
            repairs.sendPieces();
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
