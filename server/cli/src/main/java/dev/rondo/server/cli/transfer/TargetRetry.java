package dev.rondo.server.cli.transfer;

import dev.rondo.server.psync.UnfollowableException;
import java.util.concurrent.locks.LockSupport;
import redis.clients.jedis.exceptions.JedisException;

/** Repeats a step of an import until the target is back from a failover or restart. */
final class TargetRetry {
    /** Opens its own connections, and does no harm if it runs twice. */
    interface Step {
        void run() throws UnfollowableException;
    }

    private TargetRetry() {}

    /** @param failure begins the message of the exception, if the target refuses the step or stays away */
    static void run(String failure, Step step) throws UnfollowableException {
        Long firstFailureNs = null;
        while (true) {
            try {
                step.run();
                return;
            } catch (JedisException e) {
                if (firstFailureNs == null) {
                    firstFailureNs = System.nanoTime();
                }
                if (!TargetWriter.isTemporary(e) || System.nanoTime() - firstFailureNs > TargetWriter.MAX_RETRY_NS) {
                    throw new UnfollowableException(failure + ": " + Remote.reason(e));
                }
                LockSupport.parkNanos(TargetWriter.PAUSE_NS);
            }
        }
    }
}
