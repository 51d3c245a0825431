package dev.rondo.server.cluster;

import dev.rondo.server.dispatch.ServingLease;
import dev.rondo.server.jvm.Guard;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renews the lease that allows this node to serve its slots, on a thread that does nothing else, ten times per lease.
 * If the lease ended before it was renewed, the process stood still. Then this node asks the other nodes whether it is
 * still a member.
 */
final class LeaseRenewal implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LeaseRenewal.class);
    private static final int BEATS_PER_LEASE = 10;

    private final ServingLease lease;
    private final long lengthNs;
    private final Runnable stoodStill;
    private final Thread thread;
    private volatile boolean closed;

    /**
     * Starts the thread.
     *
     * @param lengthNs the length of the lease: the longest standstill that no other node can mistake for this node's
     *     death
     * @param stoodStill called at every attempt to renew the lease, until it is restored
     */
    LeaseRenewal(ServingLease lease, long lengthNs, Runnable stoodStill) {
        this.lease = lease;
        this.lengthNs = lengthNs;
        this.stoodStill = stoodStill;
        this.thread = new Thread(this::beat, "lease-renewal");
        thread.setDaemon(true);
        thread.start();
    }

    private void renew() {
        if (!lease.renew(lengthNs, System.nanoTime(), System.currentTimeMillis())) {
            stoodStill.run();
        }
    }

    private void beat() {
        Runnable renewal = this::renew;
        while (!closed) {
            Guard.run(log, "The lease could not be renewed", renewal); // if this thread ended, the node could not serve
            LockSupport.parkNanos(lengthNs / BEATS_PER_LEASE);
        }
    }

    /** Ends the lease, because other nodes say that they went on without this node. */
    void doubt() {
        lease.end();
    }

    /** Restores the lease. It counts from {@code trueAtNs}, when this node's role was last confirmed. */
    void restore(long trueAtNs) {
        lease.restore(lengthNs, trueAtNs, System.nanoTime(), System.currentTimeMillis());
    }

    @Override
    public void close() {
        closed = true;
        LockSupport.unpark(thread);
    }
}
