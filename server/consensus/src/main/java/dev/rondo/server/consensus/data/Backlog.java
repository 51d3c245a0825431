package dev.rondo.server.consensus.data;

import dev.rondo.raft.node.LeaderTerm;
import dev.rondo.server.consensus.placement.ServedGroups;
import dev.rondo.server.dispatch.PauseGate;
import java.util.List;

/**
 * Holds a node's writes back before they run, while too many are not committed or wait for a repair, or when a disk
 * has just become full. One slow group among several holds back nobody, unless its records take too much memory.
 * Thread-safe.
 */
final class Backlog {
    /** The most that may wait for a majority, in all groups together. */
    static final long MAX_WAITING_BYTES = 64L << 20;

    private final List<GroupLog> logs;
    private final ServedGroups served;
    private final PauseGate pauseGate;
    private volatile boolean holdsBack; // changed under the monitor

    Backlog(List<GroupLog> logs, ServedGroups served, PauseGate pauseGate) {
        this.logs = logs;
        this.served = served;
        this.pauseGate = pauseGate;
    }

    /** Called after each write. Costs little unless its group is behind. */
    void appended(GroupLog log, LeaderTerm term) {
        if (term.isBacklogFull() || log.isOverLimit()) {
            review();
        }
    }

    /** Holds writes back, or lets them go on, if that has to change. */
    void review() {
        if (holdsBack == isFull()) {
            return;
        }
        synchronized (this) {
            while (holdsBack != isFull()) { // again, since another thread may have returned above meanwhile
                holdsBack = !holdsBack;
                if (holdsBack) {
                    pauseGate.pause(PauseGate.Cause.BACKLOG, PauseGate.Mode.WRITE, Long.MAX_VALUE);
                } else {
                    pauseGate.unpause(PauseGate.Cause.BACKLOG);
                }
            }
        }
    }

    /** Leaves out the groups that refuse writes anyway, because held writes could not get their error. */
    private boolean isFull() {
        long waitingBytes = 0;
        int groups = 0;
        int fullGroups = 0;
        for (int group = 0; group < logs.size(); group++) {
            LeaderTerm term = logs.get(group).term();
            if (term != null && !served.refuses(group)) {
                if (logs.get(group).isOverLimit() || served.awaitsDisk(group)) {
                    return true;
                }
                waitingBytes += term.waitingBytes();
                groups++;
                fullGroups += term.isBacklogFull() ? 1 : 0;
            }
        }
        return waitingBytes > MAX_WAITING_BYTES || groups > 0 && fullGroups == groups;
    }
}
