package dev.rondo.server.relay;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.ClientPipe;
import dev.rondo.server.net.Connection;
import dev.rondo.server.transport.RelayedClient;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The first request of a connection, while it waits for a primary. The wait ends in one of three ways:
 *
 * <ul>
 *   <li>Another node accepts the client, and the connection becomes a {@link ClientPipe}.
 *   <li>This node becomes the primary.
 *   <li>The time is over.
 * </ul>
 *
 * <p>Confined to the connection's event loop.
 */
final class PrimaryWait {
    static final long POLL_MS = 20;

    private final PrimaryRouter router;
    private final Connection connection;
    private final byte[][] request;
    private final Predicate<Epoch> attach;
    private final long sinceNs;
    private @Nullable Epoch dialing;
    private boolean isOver;

    /** @param attach makes this node answer the connection; returns false if the epoch has ended */
    PrimaryWait(
            NodeRuntime runtime,
            PrimaryRouter router,
            Connection connection,
            byte[][] request,
            Predicate<Epoch> attach) {
        this.sinceNs = runtime.nanoTime();
        this.router = router;
        this.connection = connection;
        this.request = request;
        this.attach = attach;
    }

    void begin() {
        connection.suspend(() -> isOver = true);
        poll();
    }

    /** Goes on during a call, because a frozen primary takes longer to time out than to be replaced. */
    private void poll() {
        if (isOver) {
            return;
        }
        Epoch epoch = router.epoch();
        if (connection.isFinishing() || !connection.isSocketOpen()) {
            connection.giveUpRequest();
            connection.dismiss();
        } else if ((router.serves(epoch) || router.isWaitOver(epoch, sinceNs)) && attach.test(epoch)) {
            isOver = true;
            connection.retry(request);
        } else {
            Member primary = epoch.primary;
            if (primary != null
                    && !epoch.isOwn()
                    && dialing != epoch
                    && router.hears(primary.id())
                    && epoch.tryDial()) {
                dial(epoch, primary);
            }
            connection.loop().schedule(() -> connection.execute(this::poll), POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void dial(Epoch epoch, Member primary) {
        dialing = epoch;
        ChannelOpener node = router.transport()
                .relayTo(
                        Identity.of(primary), RelayedClient.headerOf(connection).build());
        // The turn ends with the handshake. The pipe may wait much longer, for a client that does not read.
        ChannelOpener inTurn = node.whenDone(epoch::endDial);
        ClientPipe.open(connection, inTurn, request, () -> !isOver && router.epoch() == epoch)
                .whenComplete((pipe, failure) -> {
                    if (pipe != null) {
                        epoch.add(pipe, primary.id());
                    } else if (dialing == epoch) {
                        dialing = null;
                    }
                });
    }
}
