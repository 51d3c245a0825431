package dev.rondo.server.relay;

import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Timer;
import dev.rondo.server.net.ClientPipe;
import dev.rondo.server.net.Connection;
import dev.rondo.server.transport.RelayedClient;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A time in which this node sends its clients to one primary, or has none for them. A connection belongs to one epoch
 * and closes with it, because its state exists only on that primary. Thread-safe.
 */
final class Epoch {
    /** All clients reconnect at once after a failover. Their handshakes must not push out those of Raft. */
    private static final int MAX_DIALS = 16;

    private static final long DIAL_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** A failed call counts only for this time, because a node that is not ready gets no clients that try again. */
    private static final long DIAL_FAILURE_NS = TimeUnit.SECONDS.toNanos(10);
    /** Requests that were read may begin for this time after the end. */
    private static final long LAST_REQUESTS_MS = 1000;

    /** From then on, a switch waits only for requests that run, and not for clients that don't read. */
    static final long SLOW_READERS_MS = 2 * LAST_REQUESTS_MS;

    /** A client is cut off if it has not taken its replies so long after the last request has ended. */
    private static final long LAST_REPLIES_MS = 30_000;

    private final NodeRuntime runtime;
    final @Nullable Member primary;

    /** The Raft term if this node is the primary; otherwise 0. */
    final long ownTerm;

    final long beganAtNs;

    private final Set<Connection> connections = ConcurrentHashMap.newKeySet();
    private final Map<ClientPipe, NodeId> pipes = new ConcurrentHashMap<>();
    private final Semaphore dials = new Semaphore(MAX_DIALS);
    private volatile long nextDialAtNs;
    private volatile long dialsFailUntilNs;
    private volatile String dialFailure = "it does not answer";
    private volatile boolean takesRequests = true;
    private boolean hasEnded;

    Epoch(NodeRuntime runtime, @Nullable Member primary, long ownTerm) {
        this.runtime = runtime;
        this.beganAtNs = runtime.nanoTime();
        this.nextDialAtNs = beganAtNs;
        this.dialsFailUntilNs = beganAtNs;
        this.primary = primary;
        this.ownTerm = ownTerm;
    }

    boolean isOwn() {
        return ownTerm > 0;
    }

    boolean takesRequests() {
        return takesRequests;
    }

    /** Adds a connection that this node answers. Returns false if the epoch has ended. */
    synchronized boolean add(Connection connection) {
        if (!hasEnded) {
            connections.add(connection);
        }
        return !hasEnded;
    }

    void remove(Connection connection) {
        connections.remove(connection);
    }

    synchronized void add(ClientPipe pipe, NodeId to) {
        if (hasEnded) {
            pipe.finish();
        } else {
            pipes.put(pipe, to);
            pipe.whenClosed(() -> pipes.remove(pipe));
        }
    }

    /** Whether a client may call the primary now. If so, {@link #endDial} must follow. */
    boolean tryDial() {
        return runtime.nanoTime() - nextDialAtNs >= 0 && dials.tryAcquire();
    }

    void endDial(@Nullable Throwable failure) {
        if (failure instanceof IOException) {
            dialFailure = String.valueOf(failure.getMessage());
            nextDialAtNs = runtime.nanoTime() + DIAL_PAUSE_NS;
            dialsFailUntilNs = nextDialAtNs + DIAL_FAILURE_NS;
        } else if (failure == null) {
            dialsFailUntilNs = beganAtNs;
        }
        dials.release();
    }

    /** Whether the last call of the primary has failed, and is recent. */
    boolean areDialsFailing() {
        return runtime.nanoTime() - dialsFailUntilNs < 0;
    }

    /** Why the last call of the primary has failed. */
    String dialFailure() {
        return dialFailure;
    }

    /** Closes the connections that pass through one of these nodes. */
    void dropClientsOf(Set<NodeId> lost) {
        for (Connection connection : connections) {
            if (connection.origin() instanceof RelayedClient relayed
                    && lost.contains(relayed.via().id())) {
                connection.close();
            }
        }
        pipes.forEach((pipe, to) -> {
            if (lost.contains(to) && pipes.remove(pipe, to)) {
                pipe.finish();
            }
        });
    }

    /** Closes each connection after its last reply. The result completes when this node has no more to answer. */
    CompletableFuture<Void> end(Timer timer) {
        synchronized (this) {
            hasEnded = true;
        }
        timer.after(LAST_REQUESTS_MS, () -> takesRequests = false);
        try {
            pipes.keySet().forEach(ClientPipe::finish);
            CompletableFuture<Void> answered = CompletableFuture.allOf(
                    connections.stream().map(Epoch::finish).toArray(CompletableFuture<?>[]::new));
            answered.thenRun(() -> timer.after(LAST_REPLIES_MS, () -> connections.forEach(Connection::close)));
            return answered;
        } catch (RejectedExecutionException e) { // the event loops have stopped, and have closed all sockets
            return CompletableFuture.completedFuture(null);
        }
    }

    private static CompletableFuture<Void> finish(Connection connection) {
        CompletableFuture<Void> answered = connection.finish();
        connection.whenIdle(SLOW_READERS_MS, () -> answered.complete(null));
        return answered;
    }
}
