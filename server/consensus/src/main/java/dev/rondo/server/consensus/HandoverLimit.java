package dev.rondo.server.consensus;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.function.LongSupplier;

/**
 * Limits how many groups a node hands over at the same time to balance the leaders. Nobody serves a group during its
 * handover, and the one raft thread of the successor works on all elections together. Without a limit, the clients of
 * each group would wait until the last group has moved. Thread-safe.
 */
final class HandoverLimit {
    static final int MAX_HANDOVERS = 4;
    /** After this time a handover counts as failed, so that it does not hold up those of other groups. */
    static final long TIMEOUT_NS = TimeUnit.SECONDS.toNanos(1);

    private final LongSupplier nanoTime;
    private final Map<Integer, Long> beganAtNs = new HashMap<>(); // by group; guarded by this

    HandoverLimit(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Counts the handover of a group. Returns false if it must not begin now. */
    synchronized boolean tryBegin(int group) {
        return beganAtNs.size() < MAX_HANDOVERS && beganAtNs.putIfAbsent(group, nanoTime.getAsLong()) == null;
    }

    /** Ends the handovers that are done or have failed. Must be called regularly. */
    synchronized void tick(IntPredicate isLedElsewhere) {
        long nowNs = nanoTime.getAsLong();
        beganAtNs
                .entrySet()
                .removeIf(each -> nowNs - each.getValue() >= TIMEOUT_NS || isLedElsewhere.test(each.getKey()));
    }
}
