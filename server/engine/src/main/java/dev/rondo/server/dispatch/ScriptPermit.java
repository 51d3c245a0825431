package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/**
 * Lets only one script run at a time on a server without a cluster, as Redis does. There a script may use any key, and
 * nobody knows in advance which ones. Two scripts at the same time could deadlock, because each could occupy a slot
 * that the other one needs. In a cluster, scripts have their own slots and need no permit. Any thread may release it.
 */
final class ScriptPermit {
    /** Maximum time to spin. A script on another event loop ends sooner than a notification would arrive. */
    private static final long SPIN_NS = 20_000;

    private final NodeRuntime runtime;

    /** Fair, so that a script thread with a queue of scripts does not starve checkpoints and replication. */
    private final Semaphore permit = new Semaphore(1, true);

    private final boolean isNeeded;

    ScriptPermit(NodeRuntime runtime, boolean isNeeded) {
        this.runtime = runtime;
        this.isNeeded = isNeeded;
    }

    /** Takes the permit for a script on an event loop. Returns false if another script keeps it for too long. */
    boolean tryAcquire() {
        if (!isNeeded || permit.tryAcquire()) {
            return true;
        }
        long untilNs = runtime.nanoTime() + SPIN_NS;
        while (runtime.nanoTime() - untilNs < 0) {
            if (permit.tryAcquire()) {
                return true;
            }
            Thread.onSpinWait();
        }
        return false;
    }

    /** Waits for the permit. Returns false after {@code waitMs} milliseconds. */
    boolean tryAcquire(long waitMs) throws InterruptedException {
        return !isNeeded || runtime.await(permit::tryAcquire, TimeUnit.MILLISECONDS.toNanos(waitMs));
    }

    void release() {
        if (isNeeded) {
            permit.release();
        }
    }
}
