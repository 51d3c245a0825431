package dev.rondo.server.client.session;

import org.jspecify.annotations.Nullable;

/** Whether the command of a client waits, as BLPOP and WAIT do. Any thread may read it. */
public final class Blocking {
    private final Runnable whenResized;
    private volatile @Nullable Blocked current;

    /** @param whenResized called after each change of {@link #bytes} */
    public Blocking(Runnable whenResized) {
        this.whenResized = whenResized;
    }

    /** The wait of the client's command; null if it does not wait. */
    public @Nullable Blocked current() {
        return current;
    }

    public void begin(Blocked wait) {
        current = wait;
        whenResized.run();
    }

    /** Called when the reply is sent, or the request runs again. */
    public void end() {
        current = null;
        whenResized.run();
    }

    /** Whether the client's command still waits. False if only the reply is on its way. */
    public boolean isBlocked() {
        Blocked wait = current;
        return wait != null && !wait.isOver();
    }

    /** The memory of the wait. */
    public long bytes() {
        Blocked wait = current;
        return wait == null ? 0 : wait.memoryBytes();
    }
}
