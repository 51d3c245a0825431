package dev.rondo.compat.checks;

import dev.rondo.runtime.Waits;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;

/**
 * Lets the steps of clients pass, or holds them back. A lock would do the same, but a simulated thread may wait only
 * through its runtime. One thread opens and closes the gate, and any thread may pass.
 */
final class Gate {
    private final Waits waits;
    private int inside;
    private @Nullable Closure closure;

    private record Closure(CountDownLatch emptied, CountDownLatch opened) {}

    Gate(Waits waits) {
        this.waits = waits;
    }

    /** Runs a step as soon as the gate is open. */
    void pass(Runnable step) {
        for (Closure closed = enter(); closed != null; closed = enter()) {
            waits.awaitUninterruptibly(closed.opened::await, Waits.FOREVER);
        }
        try {
            step.run();
        } finally {
            leave();
        }
    }

    /** Returns null if the caller has entered. */
    private synchronized @Nullable Closure enter() {
        inside += closure == null ? 1 : 0;
        return closure;
    }

    private synchronized void leave() {
        if (--inside == 0 && closure != null) {
            closure.emptied.countDown();
        }
    }

    /** Returns when no step runs any more. */
    void close() {
        waits.awaitUninterruptibly(beginClosure().emptied::await, Waits.FOREVER);
    }

    private synchronized Closure beginClosure() {
        if (closure == null) {
            closure = new Closure(new CountDownLatch(inside == 0 ? 0 : 1), new CountDownLatch(1));
        }
        return closure;
    }

    synchronized void open() {
        if (closure != null) {
            closure.opened.countDown();
            closure = null;
        }
    }

    synchronized boolean isOpen() {
        return closure == null;
    }
}
