package dev.rondo.server.transport;

import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the faults of a transport. Thread-safe. */
public final class TransportStats {
    private static final Logger log = LoggerFactory.getLogger(Transport.class);

    final RateLimitedWarning refusedCalls;
    final RateLimitedWarning invalidFrames;
    final RateLimitedWarning overflows;
    final LongAdder brokenConnections = new LongAdder();

    TransportStats(NodeRuntime runtime) {
        this.refusedCalls = new RateLimitedWarning(runtime, log, "calls refused on the transport port");
        this.invalidFrames = new RateLimitedWarning(runtime, log, "invalid frames or messages from nodes");
        this.overflows =
                new RateLimitedWarning(runtime, log, "messages dropped because their receiver does not keep up");
    }

    /** Callers with another secret, cluster or protocol version, and those that are no nodes at all. */
    public long refusedCalls() {
        return refusedCalls.count();
    }

    /** Connections to other nodes that have failed or stalled while messages were under way. */
    public long brokenConnections() {
        return brokenConnections.sum();
    }

    /** Messages that did not fit into the queue for their receiver. */
    public long droppedMessages() {
        return overflows.count();
    }
}
