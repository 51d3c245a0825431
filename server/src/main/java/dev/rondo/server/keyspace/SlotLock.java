package dev.rondo.server.keyspace;

import java.util.concurrent.locks.AbstractQueuedSynchronizer;

/**
 * The reentrant, unfair lock of a {@link Slot}. A {@code ReentrantLock} consists of two objects, which would cost each
 * request one more cache miss. The state is the number of times that the owner holds the lock. Thread-safe.
 */
@SuppressWarnings("serial") // never serialized
final class SlotLock extends AbstractQueuedSynchronizer {
    /** A thread spins for up to about ten microseconds before it sleeps. Waking it would take longer. */
    private static final int MAX_SPINS = 200;

    void lock() {
        for (int spins = 0; spins < MAX_SPINS; spins++) {
            if (tryLock()) {
                return;
            }
            Thread.onSpinWait();
        }
        acquire(1);
    }

    boolean tryLock() {
        return tryAcquire(1);
    }

    /**
     * Ends one hold.
     *
     * @throws IllegalMonitorStateException if this thread does not hold the lock
     */
    void unlock() {
        release(1);
    }

    /** How many times any thread holds the lock; 0 if it is free. */
    int holds() {
        return getState();
    }

    @Override
    protected boolean isHeldExclusively() {
        return getExclusiveOwnerThread() == Thread.currentThread();
    }

    @Override
    protected boolean tryAcquire(int more) {
        int holds = getState();
        if (holds == 0 && compareAndSetState(0, more)) {
            setExclusiveOwnerThread(Thread.currentThread());
            return true;
        } else if (isHeldExclusively()) {
            setState(holds + more);
            return true;
        }
        return false;
    }

    @Override
    protected boolean tryRelease(int fewer) {
        if (!isHeldExclusively()) {
            throw new IllegalMonitorStateException();
        }
        int holds = getState() - fewer;
        if (holds == 0) {
            setExclusiveOwnerThread(null);
        }
        setState(holds);
        return holds == 0;
    }
}
