package dev.rondo.server.client;

import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.KeyspacePass;
import dev.rondo.server.net.Connection;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The present request of a client, or its last one: what the request keeps while it waits, runs again, or runs on
 * another thread. Confined to the thread that has the request. Any thread may read its command and its time.
 */
public final class RequestState {
    private final Connection connection;
    private volatile long lastRequestMs;
    private volatile @Nullable CommandSpec lastCommand;
    private volatile @Nullable CompletableFuture<String> confirmation;
    private @Nullable RequestSlots suspended;
    private @Nullable Object unfinished; // state of a suspended command that will run again
    private @Nullable KeyspacePass keyspacePass;
    private long lacksAllowanceSinceNs;
    private @Nullable Object onScriptThread; // the request; confined to the event loop

    RequestState(Connection connection, long connectedAtMs) {
        this.connection = connection;
        this.lastRequestMs = connectedAtMs;
    }

    public void received(CommandSpec spec, long nowMs) {
        if (lastCommand != spec) {
            lastCommand = spec;
        }
        if (lastRequestMs != nowMs) {
            lastRequestMs = nowMs;
        }
    }

    public long lastRequestMs() {
        return lastRequestMs;
    }

    public @Nullable CommandSpec lastCommand() {
        return lastCommand;
    }

    /** The request that has begun and has no reply yet; null if there is none. Event loop only. */
    public @Nullable RequestSlots suspended() {
        return connection.isSuspended() ? suspended : null;
    }

    /** Sets the request that waits for its reply, and returns the one before. Event loop only. */
    public @Nullable RequestSlots swapSuspended(@Nullable RequestSlots request) {
        RequestSlots before = suspended;
        suspended = request;
        return before;
    }

    /**
     * Returns and removes the state that a suspended command has stored with {@link #unfinished}. Returns null if the
     * command runs for the first time.
     */
    public <T> @Nullable T takeUnfinished(Class<T> type) {
        T present = type.isInstance(unfinished) ? type.cast(unfinished) : null;
        unfinished = null;
        return present;
    }

    /** Stores the state of a command that is suspended and will run again. */
    public void unfinished(Object state) {
        unfinished = state;
    }

    /** Whether a request that will run again has done a part of its work. */
    public boolean hasBegun() {
        return unfinished != null || keyspacePass != null && keyspacePass.hasChanges();
    }

    /** The progress of the request if it is a single command on all keys; otherwise null. */
    public @Nullable KeyspacePass keyspacePass() {
        return keyspacePass;
    }

    public void keyspacePass(@Nullable KeyspacePass pass) {
        keyspacePass = pass;
    }

    /** The {@link System#nanoTime} since which no write has fitted into the memory of the replicas; otherwise 0. */
    public long lacksAllowanceSinceNs() {
        return lacksAllowanceSinceNs;
    }

    public void lacksAllowanceSinceNs(long atNs) {
        lacksAllowanceSinceNs = atNs;
    }

    /**
     * Holds back the reply to the present request until other nodes have confirmed its changes.
     *
     * @param outcome an error that replaces the reply, or an empty text
     */
    public void awaitConfirmation(CompletableFuture<String> outcome) {
        CompletableFuture<String> earlier = confirmation; // of the same request or transaction
        confirmation = earlier == null
                ? outcome
                : earlier.thenCombine(outcome, (first, second) -> first.isEmpty() ? second : first);
    }

    public boolean awaitsConfirmation() {
        return confirmation != null;
    }

    /** Removes and returns what the reply waits for. */
    public CompletableFuture<String> takeConfirmation() {
        CompletableFuture<String> taken = confirmation;
        confirmation = null;
        return taken == null ? CompletableFuture.completedFuture("") : taken;
    }

    /** Called when a script thread receives the client's request. From now on that thread uses the client's state. */
    public void entersScriptThread(Object request) {
        onScriptThread = request;
    }

    /** Whether a script thread processes the client's request. */
    public boolean isOnScriptThread() {
        return onScriptThread != null;
    }

    /** Called when that thread has finished its work on the request. Does not affect a later request. */
    @SuppressWarnings("ReferenceEquality")
    public void leavesScriptThread(Object request) {
        if (onScriptThread == request) {
            onScriptThread = null;
        }
    }
}
