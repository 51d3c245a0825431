package dev.rondo.server.cluster;

import dev.rondo.membership.Member;
import dev.rondo.membership.SlotTable;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/** Measures how long slots have been moving. The membership thread reports the tables. Any thread may ask. */
final class MoveTimer {
    private static final long NO_MOVES_NS = -1;

    private final LongSupplier nanoTime;
    private final Predicate<SlotTable> hasMoves;
    private volatile boolean isRunning;
    private volatile long sinceNs; // while it is running

    private MoveTimer(LongSupplier nanoTime, Predicate<SlotTable> hasMoves) {
        this.nanoTime = nanoTime;
        this.hasMoves = hasMoves;
    }

    static MoveTimer ofAllMoves(LongSupplier nanoTime) {
        return new MoveTimer(nanoTime, SlotTable::hasMoves);
    }

    /** Counts only the slots that move because a node is leaving. */
    static MoveTimer ofUrgentMoves(LongSupplier nanoTime) {
        return new MoveTimer(nanoTime, MoveTimer::isUrgent);
    }

    void tableChanged(SlotTable next) {
        boolean moves = hasMoves.test(next);
        if (moves && !isRunning) {
            sinceNs = nanoTime.getAsLong();
        }
        isRunning = moves;
    }

    /** How long the slots have been moving, in nanoseconds; negative if none are. */
    long lastsNs() {
        return isRunning ? Math.max(0, nanoTime.getAsLong() - sinceNs) : NO_MOVES_NS;
    }

    /** Whether any slot must leave a node that is about to leave the cluster. */
    private static boolean isUrgent(SlotTable table) {
        return table.anyRun(first -> table.isMoving(first) && isUrgent(table.owners(first), table.target(first)));
    }

    private static boolean isUrgent(List<Member> owners, List<Member> target) {
        return owners.stream().anyMatch(owner -> owner.weight() == 0 && !target.contains(owner));
    }
}
