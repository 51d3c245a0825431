package dev.rondo.server.cluster.safety;

import org.jspecify.annotations.Nullable;

/** The node that a {@link SafetyCheck} reports on and stops. Thread-safe. */
public interface LocalNode {
    /** Why the node does not serve clients, as a sentence; null if it does. Never blocks. */
    @Nullable String outage();

    /** Whether the node has begun to stop or to leave. */
    boolean isStopping();

    /** Why the node would not start again, as a sentence; null if it would. May read files. */
    @Nullable String restartRefusal();

    /** Begins to stop the node, which then starts again. Unless forced, it stays if its handover gets stuck. */
    void restart(boolean isForced);

    /** Begins to leave for good. Unless forced, the node stays if its handover gets stuck. */
    void leave(boolean isForced);
}
