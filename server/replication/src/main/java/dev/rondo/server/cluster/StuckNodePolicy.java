package dev.rondo.server.cluster;

import dev.rondo.membership.bus.NodeCondition;
import dev.rondo.server.metrics.Watchdog.Verdict;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a stuck node lets the other nodes go on without it. It does so only if one of them works and can take
 * over. Otherwise its remaining threads serve what they can. It returns when all its threads make progress again.
 *
 * <p>Confined to the watchdog's thread, except for {@link #count}.
 */
final class StuckNodePolicy {
    private static final Logger log = LoggerFactory.getLogger(StuckNodePolicy.class);

    private final LongAdder count = new LongAdder();
    private NodeCondition condition = NodeCondition.WORKING;

    /** Returns the condition that this node must announce now. */
    NodeCondition next(Verdict verdict, boolean isReplaceable) {
        boolean wasWithdrawn = condition == NodeCondition.WITHDRAWN;
        condition = switch (verdict) {
            case WORKING -> NodeCondition.WORKING;
            case STALLED -> wasWithdrawn ? NodeCondition.WITHDRAWN : NodeCondition.STALLED;
            case STUCK -> wasWithdrawn || isReplaceable ? NodeCondition.WITHDRAWN : NodeCondition.STUCK;
        };
        if (!wasWithdrawn && condition == NodeCondition.WITHDRAWN) {
            count.increment();
            log.error("This node is stuck, and gives up the slots that other nodes can serve");
        } else if (wasWithdrawn && condition == NodeCondition.WORKING) {
            log.warn("This node makes progress again, and returns to its cluster");
        }
        return condition;
    }

    /** How often this node has withdrawn since its start. */
    long count() {
        return count.sum();
    }
}
