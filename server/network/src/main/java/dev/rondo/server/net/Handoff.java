package dev.rondo.server.net;

import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Takes a client from its {@link Connection} between two requests, with all input that has not run. For the handler,
 * the connection ends. Confined to the connection's event loop.
 */
public final class Handoff {
    /** The time for a client to take the last replies of a node that gives it up. */
    public static final long LAST_REPLIES_MS = 30_000;

    /** The most that one node hands back to another, for the input of one client, and for its note. */
    static final int MAX_BYTES = 64 << 20;

    private static final long POLL_MS = 2;
    private static final long MAX_POLL_MS = 100;

    private final Connection connection;
    private final Consumer<String> whenLost;

    private Handoff(Connection connection, Consumer<String> whenLost) {
        this.connection = connection;
        this.whenLost = whenLost;
    }

    /**
     * Runs an action in a task of its own, as soon as all replies and messages are written to the channel. The handler
     * must run no request meanwhile.
     *
     * @param whenLost gets the reason if the client can't be handed off; its connection closes after these replies
     */
    public static void whenReady(Connection connection, Consumer<Handoff> action, Consumer<String> whenLost) {
        connection.beginHandoff();
        connection.execute(() -> new Handoff(connection, whenLost).poll(action, POLL_MS));
    }

    private void poll(Consumer<Handoff> action, long pauseMs) {
        connection.sendPushes();
        if (connection.isClosing()) {
            return;
        }
        if (!connection.isSocketOpen()) {
            close();
        } else if (!connection.canGiveInput()) {
            giveUp("a part of its input was dropped");
        } else if (connection.hasHeldOutput()) {
            Runnable again = () -> poll(action, Math.min(2 * pauseMs, MAX_POLL_MS));
            connection.loop().schedule(() -> connection.execute(again), pauseMs, TimeUnit.MILLISECONDS);
        } else {
            action.accept(this);
        }
    }

    /** Whether the client has more input than can go with a session. */
    public boolean isTooLarge() {
        return connection.pendingInputBytes() + connection.suspendedBytes() > MAX_BYTES;
    }

    /** Closes the connection after its replies. The other requests do not run. */
    public void giveUp(String reason) {
        whenLost.accept(reason);
        close();
    }

    private void close() {
        connection.giveUpRequest();
        connection.dismiss();
    }

    /**
     * For a client of this node.
     *
     * @param request the suspended request, which has not run; null if there is none
     * @return a pipe that waits
     */
    public ClientPipe toPipe(byte @Nullable [][] request) {
        ClientPipe pipe = new ClientPipe(connection.channel(), connection.listener());
        pipe.register(); // first, so that a stop finds either the connection or the pipe
        boolean hasEnded = connection.hasInputEnded() || connection.listener().isFinishing();
        pipe.start(connection.detach(request), hasEnded);
        return pipe;
    }

    /**
     * For a client that another node relays. The pipe at that node gets the note.
     *
     * @param request as for {@link #toPipe}
     */
    public void toOrigin(byte @Nullable [][] request, byte[] note) {
        boolean hasEnded = connection.hasInputEnded();
        new InputEcho(connection.channel(), connection.newReservation(), whenLost)
                .begin(note, connection.detach(request), hasEnded);
    }
}
