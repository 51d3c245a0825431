package dev.rondo.server.cluster.stream;

import dev.rondo.runtime.Agent;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Worker;
import dev.rondo.server.dispatch.ServingLease;

/**
 * Renews the lease that allows this node to serve its slots, on a thread that does nothing else, ten times per lease.
 * If the lease ended before it was renewed, the process stood still. Then this node asks the other nodes whether it is
 * still a member.
 */
final class LeaseRenewal implements AutoCloseable {

    private static final int BEATS_PER_LEASE = 10;

    private final NodeRuntime runtime;
    private final ServingLease lease;
    private final long lengthNs;
    private final Runnable stoodStill;
    private final Worker worker;
    private volatile boolean closed;

    /**
     * Starts the thread.
     *
     * @param lengthNs the length of the lease: the longest standstill that no other node can mistake for this node's
     *     death
     * @param stoodStill called at every attempt to renew the lease, until it is restored
     */
    LeaseRenewal(NodeRuntime runtime, ServingLease lease, long lengthNs, Runnable stoodStill) {
        this.runtime = runtime;
        this.lease = lease;
        this.lengthNs = lengthNs;
        this.stoodStill = stoodStill;
        this.worker = runtime.start("lease-renewal", this::step);
    }

    private long step() {
        if (closed) {
            return Agent.END;
        }
        if (!lease.renew(lengthNs, runtime.nanoTime(), runtime.wallMs())) {
            stoodStill.run();
        }
        return lengthNs / BEATS_PER_LEASE;
    }

    /** Ends the lease, because other nodes say that they went on without this node. */
    void end() {
        lease.end();
    }

    /** Restores the lease. It counts from {@code trueAtNs}, when this node's role was last confirmed. */
    void restore(long trueAtNs) {
        lease.restore(lengthNs, trueAtNs, runtime.nanoTime(), runtime.wallMs());
    }

    @Override
    public void close() {
        closed = true;
        worker.wake();
    }
}
