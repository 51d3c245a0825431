package dev.rondo.server.relay;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Blocked;
import dev.rondo.server.client.session.ExternalWait;
import dev.rondo.server.net.Connection;
import org.jspecify.annotations.Nullable;

/**
 * A client whose requests this node answers in an {@link Epoch}. In an orderly switch it comes to rest between two
 * requests. Then it goes on here, moves, or is closed. Confined to its event loop.
 */
final class ServedClient {
    private enum Fate {
        STAYS,
        MOVES,
        CLOSES
    }

    final Connection connection;
    final Client client;
    final Epoch epoch;
    private final boolean beginsBlocked;
    private Fate fate = Fate.STAYS;
    private byte @Nullable [][] held; // the next request, which suspends the connection
    private boolean wasBlocked; // the held request goes on with a wait

    /** @param beginsBlocked whether the first request goes on with a wait that began on another node */
    ServedClient(Connection connection, Epoch epoch, boolean beginsBlocked) {
        this.beginsBlocked = beginsBlocked;
        this.connection = connection;
        this.client = Client.of(connection);
        this.epoch = epoch;
    }

    boolean stays() {
        return fate == Fate.STAYS;
    }

    boolean isDismissed() {
        return fate == Fate.CLOSES;
    }

    /** Whether the client is in a blocking command that was withdrawn, and has not run again yet. */
    boolean isBlocked() {
        boolean isFirstRequest = connection.traffic().requests() <= 1;
        return held != null
                ? wasBlocked
                : beginsBlocked && isFirstRequest && client.blocking().current() == ExternalWait.PAUSE;
    }

    /** Keeps the request that the connection is processing, and runs no further one. */
    void hold(byte[][] request) {
        held = request;
        wasBlocked = false;
        client.request().swapSuspended(null);
        connection.suspend(() -> held = null);
    }

    /** Withdraws a blocking command, and returns whether nothing runs for the client. The epoch must be halted. */
    boolean comeToRest() {
        Blocked wait =
                held == null && connection.isSuspended() ? client.blocking().current() : null;
        byte[][] request = wait == null ? null : wait.withdraw();
        if (request != null) {
            hold(request);
            wasBlocked = true;
        }
        return (held != null || !connection.runsRequest()) && !connection.awaitsCommit();
    }

    /** Goes on after a switch that has failed. */
    void resume() {
        byte[][] request = held;
        if (request != null && stays()) {
            held = null;
            connection.retry(request);
        }
    }

    /** Whether the client is at rest, and all of its state could go to another node. */
    boolean canMove() {
        return (held != null || !connection.isSuspended()) && connection.isServed() && SessionCodec.canMove(client);
    }

    /** The client will leave as soon as its replies have. */
    void beginMove() {
        fate = Fate.MOVES;
    }

    /** The request that has not run; null if there is none. */
    byte @Nullable [][] heldRequest() {
        return held;
    }

    /** Closes the connection after the last reply. */
    void close() {
        fate = Fate.CLOSES;
        if (held == null) {
            connection.finish();
        } else {
            connection.giveUpRequest();
            connection.dismiss();
        }
    }
}
