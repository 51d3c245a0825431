package dev.rondo.compat.simulation.kernel;

import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A real thread that runs only while it has the baton. One carrier runs the events. If a task waits, its carrier keeps
 * the task's stack, and passes the baton to another carrier.
 */
final class Carrier {

    /** As deep as that of a thread for scripts. */
    private static final long STACK_BYTES = 16L << 20;

    final Thread thread;

    private volatile boolean hasBaton;

    /** The wait in which the task on this carrier is; null if it runs. */
    @Nullable Wait wait;

    /** The interrupt status while the task waits. A real one would keep the thread from parking. */
    boolean isInterrupted;

    /** The thread that calls this constructor. */
    Carrier() {
        this.thread = Thread.currentThread();
    }

    /** A new thread. It runs {@code work} when it first gets the baton. */
    Carrier(Scheduler scheduler, Consumer<Carrier> work) {
        this.thread = new CarrierThread(scheduler, () -> {
            awaitBaton();
            work.accept(this);
        });
        thread.setDaemon(true);
        thread.start();
    }

    void giveBaton() {
        hasBaton = true;
        LockSupport.unpark(thread);
    }

    void awaitBaton() {
        while (!hasBaton) {
            LockSupport.park(this);
            isInterrupted |= Thread.interrupted();
        }
        hasBaton = false;
    }

    /** Returns false if the baton has not come in this real time. */
    boolean awaitBaton(long timeoutNs) {
        long endNs = System.nanoTime() + timeoutNs;
        while (!hasBaton
                && System.nanoTime() - endNs < 0
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(this, timeoutNs);
        }
        if (!hasBaton) {
            return false;
        }
        hasBaton = false;
        return true;
    }

    /** Interrupts the task on this carrier. */
    void interrupt() {
        if (wait == null) {
            thread.interrupt();
        } else {
            isInterrupted = true;
            wait.interrupted();
        }
    }

    /** The scheduler whose events the current thread runs; null for any other thread. */
    static @Nullable Scheduler schedulerOfCurrentThread() {
        return Thread.currentThread() instanceof CarrierThread thread ? thread.scheduler : null;
    }

    private final class CarrierThread extends Thread {

        private final Scheduler scheduler;

        CarrierThread(Scheduler scheduler, Runnable work) {
            super(null, work, "simulation", STACK_BYTES);
            this.scheduler = scheduler;
        }

        /** A task may know another task's thread, and interrupt it. */
        @Override
        public void interrupt() {
            if (wait == null) {
                super.interrupt();
            } else {
                Carrier.this.interrupt();
            }
        }

        /** The low bits of the id choose the allocator's stripe. The JVM's ids differ from run to run. */
        @Override
        @SuppressWarnings("deprecation") // since Java 19
        public long getId() {
            return super.getId() << Short.SIZE;
        }
    }
}
