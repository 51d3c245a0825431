package dev.rondo.server.relay;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A time in which this node sends its clients to one primary, or has none for them. The clients that this node answers
 * belong to one epoch. They close when it ends, unless an {@link OrderlySwitch} has halted it. Thread-safe.
 */
final class Epoch {
    /** A failed call counts only for this time, because a node that is not ready gets no clients that try again. */
    private static final long FAILURE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final NodeRuntime runtime;
    final @Nullable Member primary;

    /** The Raft term if this node is the primary; otherwise 0. */
    final long ownTerm;

    final long beganAtNs;

    private volatile boolean isHalted;
    private volatile long relaysFromNs;
    private volatile long callsFailUntilNs;
    private volatile String failure = "it does not answer";

    Epoch(NodeRuntime runtime, @Nullable Member primary, long ownTerm) {
        this.runtime = runtime;
        this.beganAtNs = runtime.nanoTime();
        this.relaysFromNs = beganAtNs;
        this.callsFailUntilNs = beganAtNs;
        this.primary = primary;
        this.ownTerm = ownTerm;
    }

    boolean isOwn() {
        return ownTerm > 0;
    }

    /** Whether no request may begin, because this node hands its role over, or has done so. */
    boolean isHalted() {
        return isHalted;
    }

    void halted(boolean yes) {
        isHalted = yes;
    }

    // ---- another node is the primary ----

    /** Whether waiting clients may be sent to the primary now. */
    boolean mayRelay() {
        return runtime.nanoTime() - relaysFromNs >= 0;
    }

    /** Sends no further clients to the primary for some time. */
    void pauseRelay(String reason, long durationNs) {
        failure = reason;
        relaysFromNs = runtime.nanoTime() + durationNs;
    }

    /** Called when the primary has not taken a client. */
    void refused(String reason) {
        pauseRelay(reason, RETRY_NS);
    }

    /** Called when no link to the primary could be opened. */
    void callFailed(String reason) {
        refused(reason);
        callsFailUntilNs = runtime.nanoTime() + FAILURE_NS;
    }

    void callSucceeded() {
        callsFailUntilNs = beganAtNs;
    }

    /** Whether the last call of the primary has failed, and is recent. */
    boolean areCallsFailing() {
        return runtime.nanoTime() - callsFailUntilNs < 0;
    }

    /** Why the primary was last of no use. */
    String failure() {
        return failure;
    }
}
