package dev.rondo.server.net;

import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;

/**
 * Tells a regular task whether a client has used memory, so that the task can leave all others alone. A node can have
 * thousands of clients without pending input or output. Noting a use costs one volatile read, except the first time
 * after each look of the task. Thread-safe, but only one task may look.
 */
public final class ClientActivity {
    private enum State {
        /** Used since the last look. */
        USED,
        /** Not used since the last look. */
        QUIET,
        /** The task does not look any more, and must be told of the next use. */
        IDLE
    }

    private static final AtomicReferenceFieldUpdater<ClientActivity, State> STATE =
            AtomicReferenceFieldUpdater.newUpdater(ClientActivity.class, State.class, "state");

    private volatile State state = State.USED;
    private Runnable whenUsedAgain = () -> {}; // written before the state becomes IDLE

    /** Notes a use. Must be called after the change of the memory, not before it. */
    public void note() {
        if (state != State.USED && STATE.getAndSet(this, State.USED) == State.IDLE) {
            whenUsedAgain.run();
        }
    }

    /** Whether the connection was used since the last call. */
    public boolean takeUse() {
        return STATE.compareAndSet(this, State.USED, State.QUIET);
    }

    /**
     * Ends the looking. {@code action} runs once at the next use, on any thread. It runs at once if there was a use
     * since the last call of {@link #takeUse}.
     */
    public void awaitUse(Runnable action) {
        whenUsedAgain = action;
        if (!STATE.compareAndSet(this, State.QUIET, State.IDLE)) {
            action.run();
        }
    }
}
