package dev.rondo.server.relay;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.server.net.ClientPipe;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Handoff;
import dev.rondo.server.net.RelayLink;
import dev.rondo.server.relay.proto.RelayProtos.ClientSocket;
import dev.rondo.server.relay.proto.RelayProtos.HandBack;
import dev.rondo.server.relay.proto.RelayProtos.Session;
import dev.rondo.server.relay.proto.RelayProtos.StreamHeader;
import java.io.UncheckedIOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Finds the primary for the {@link ClientPipe}s of one event loop. A pipe waits after its first request, and each time
 * a node hands it back. The wait ends in one of three ways:
 *
 * <ul>
 *   <li>There is a link to the primary, and the pipe gets a stream on it.
 *   <li>This node is the primary, and serves the client itself.
 *   <li>The time is over.
 * </ul>
 *
 * <p>Confined to the event loop.
 */
final class WaitingClients {
    static final long POLL_MS = 20;

    /** Stands for {@link ServedClients#adopt}. The two classes pass clients to each other, and this one comes first. */
    interface Server {
        void adopt(Connection connection, Epoch epoch, @Nullable Session session);
    }

    /** A client for as long as it has a pipe. */
    private static final class Piped {
        final ClientPipe pipe;
        final ClientSocket socket;

        @Nullable Session session; // only while it waits

        long waitsSinceNs;

        Piped(ClientPipe pipe, ClientSocket socket) {
            this.pipe = pipe;
            this.socket = socket;
        }
    }

    private final RelayParts parts;
    private final PrimaryRouter router;
    private final ScheduledExecutorService loop;
    private final Server server;
    private final Set<Piped> waiting = new LinkedHashSet<>();
    private @Nullable CompletableFuture<RelayLink> call; // the last one that was under way
    private boolean isPollDue;

    WaitingClients(RelayParts parts, ScheduledExecutorService loop, Server server) {
        this.parts = parts;
        this.router = parts.router();
        this.loop = loop;
        this.server = server;
    }

    /**
     * Takes a client of this node from its connection.
     *
     * @param session null for a new client
     */
    void add(Connection connection, Handoff handoff, byte @Nullable [][] request, @Nullable Session session) {
        ClientSocket socket = RelayedClient.socketOf(connection);
        Piped client = new Piped(handoff.toPipe(request), socket);
        client.pipe.whenEnded(() -> waiting.remove(client));
        client.session = session;
        client.waitsSinceNs = parts.node().runtime().nanoTime();
        begin(client);
    }

    private void begin(Piped client) {
        Epoch epoch = router.epoch();
        if (!tryToEndWait(client, epoch, linkOf(epoch))) {
            waiting.add(client);
            pollLater();
        }
    }

    /** Looks at all waiting clients. Called after each change of the primary. */
    void poll() {
        if (waiting.isEmpty()) {
            return;
        }
        pollLater();
        Epoch epoch = router.epoch();
        RelayLink link = linkOf(epoch);
        for (Piped client : List.copyOf(waiting)) {
            if (tryToEndWait(client, epoch, link)) {
                waiting.remove(client);
            }
        }
    }

    private void pollLater() {
        if (!isPollDue) {
            isPollDue = true;
            Runnable again = () -> {
                isPollDue = false;
                poll();
            };
            loop.schedule(again, POLL_MS, TimeUnit.MILLISECONDS);
        }
    }

    /** Returns the link to another node that is the primary, or null. Begins to open it if it is missing. */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable RelayLink linkOf(Epoch epoch) {
        Member primary = epoch.primary;
        if (primary == null || epoch.isOwn() || !epoch.mayRelay() || !router.hears(primary.id())) {
            return null;
        }
        CompletableFuture<RelayLink> link = parts.links().to(Identity.of(primary), loop);
        if (link.state() == Future.State.SUCCESS) {
            return link.resultNow();
        }
        if (link != call) {
            call = link;
            link.whenCompleteAsync((open, failure) -> called(epoch, failure), loop);
        }
        return null;
    }

    private void called(Epoch epoch, @Nullable Throwable failure) {
        if (failure == null) {
            epoch.callSucceeded();
            poll();
        } else {
            epoch.callFailed(String.valueOf(failure.getMessage()));
        }
    }

    private boolean tryToEndWait(Piped client, Epoch epoch, @Nullable RelayLink link) {
        Session session = client.session;
        if (!client.pipe.isOpen()) {
            return true;
        } else if (session != null
                && session.getIsBlocked()
                && !session.getIsAwaited()
                && client.pipe.hasInputEnded()) {
            client.pipe.close(); // as in Redis, a blocked client that leaves pops nothing
        } else if (router.serves(epoch) || session != null && session.getIsLocal()) {
            server.adopt(client.pipe.serveHere(), epoch, session);
        } else if (link != null && link.isOpen() && (session == null || knowsSuccessor(session))) {
            relay(client, epoch, link);
        } else if (router.isWaitOver(epoch, client.waitsSinceNs)
                || epoch.primary == null && parts.listener().isFinishing()) {
            giveUp(client, epoch);
        } else {
            return false;
        }
        return true;
    }

    /** Whether this node knows of a later primary than the one that has given the session up. */
    private boolean knowsSuccessor(Session session) {
        return router.term() > session.getTerm();
    }

    private void relay(Piped client, Epoch epoch, RelayLink link) {
        StreamHeader.Builder header = StreamHeader.newBuilder().setSocket(client.socket);
        if (client.session != null) {
            header.setSession(client.session);
            client.session = null;
        }
        client.pipe.relay(link, header.build().toByteArray(), note -> handedBack(client, epoch, note));
    }

    private void handedBack(Piped client, Epoch from, byte[] note) {
        HandBack back;
        try {
            back = HandBack.parseFrom(note);
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
        client.session = back.hasSession() ? back.getSession() : null;
        if (back.getRefusal().isEmpty()) {
            client.waitsSinceNs = parts.node().runtime().nanoTime();
        } else {
            from.refused(back.getRefusal());
        }
        begin(client);
    }

    /** A new client learns why it gets no primary. One with a session may be in a state that takes no error. */
    private void giveUp(Piped client, Epoch epoch) {
        if (client.session == null) {
            server.adopt(client.pipe.serveHere(), epoch, null);
        } else {
            parts.lostSessions().happened(client.socket.getRemoteAddress() + ", it has found no primary");
            client.pipe.close();
        }
    }
}
