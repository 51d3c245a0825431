package dev.rondo.server.relay;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.bus.RateLimitedWarning;
import dev.rondo.server.commit.WriteProgress;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.dispatch.PauseGate;
import dev.rondo.server.net.AcceptedStream;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Listener;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.relay.proto.RelayProtos.HandBack;
import dev.rondo.server.relay.proto.RelayProtos.Session;
import dev.rondo.server.relay.proto.RelayProtos.StreamHeader;
import dev.rondo.server.relay.proto.RelayProtos.SwitchNotice;
import dev.rondo.server.replicated.Group;
import dev.rondo.server.transport.RelayLinks;
import dev.rondo.server.transport.Transport;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lets one node of a replicated server stand for the primary. It assembles this package. Thread-safe. */
public final class RelayService {
    private static final Logger log = LoggerFactory.getLogger(RelayService.class);

    /** After so much DEBUG SLEEP, the primary hands over. A Sentinel would take it for down. */
    private static final long MAX_SLEEP_NS = TimeUnit.SECONDS.toNanos(2);

    /** New clients wait so long after a switch was announced. The old primary may stop before it can refuse them. */
    private static final long SWITCH_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final NodeParts node;
    private final Group group;
    private final RelayLinks links;
    private final PrimaryRouter router;
    private final RateLimitedWarning lostSessions;
    private final Map<Executor, LoopClients> loops = new LinkedHashMap<>(); // filled before the first client
    private @Nullable RelayParts started; // likewise
    private long awakeAtNs; // confined to the thread of tick

    public RelayService(NodeParts node, Group group, Transport transport) {
        this.node = node;
        this.group = group;
        this.links = new RelayLinks(transport);
        this.router = new PrimaryRouter(node.runtime(), group, node.config(), new EpochObserver());
        this.lostSessions = new RateLimitedWarning(node.runtime(), log, "Clients whose sessions could not move");
        this.awakeAtNs = node.runtime().nanoTime();
    }

    /** Begins to follow the group, and lets the listener serve the clients that other nodes relay. */
    public void start(Listener listener, WriteProgress.Source writes) {
        Node shared = node.node().get();
        SwitchBarrier barrier = new SwitchBarrier(shared.pauseGate(), node.timer());
        RelayParts parts =
                new RelayParts(shared, listener, links, router, barrier, new SessionCodec(node), lostSessions);
        started = parts;
        listener.executors().forEach(loop -> loops.put(loop, new LoopClients(parts, loop)));
        links.accept(listener, caller -> refusalOf(caller, listener), this::accept);
        group.whenChanged(router::refresh);
        group.whenChanged(this::unblockLocalClients);
        group.drainBy(new OrderlySwitch(parts, group, writes, node.config(), List.copyOf(loops.values())));
        router.refresh();
    }

    /** Other clients move or close when the node ceases to be the primary. A local one stays, and would hang. */
    private void unblockLocalClients() {
        if (!group.isPrimary()) {
            Runnable unblock = () -> Dispatcher.unblockWriters(
                    parts().node(), client -> client.options().isLocal());
            Connection.unlessStopped(() -> node.timer().after(0, unblock));
        }
    }

    private RelayParts parts() {
        return requireNonNull(started);
    }

    private LoopClients clientsOf(Executor loop) {
        return requireNonNull(loops.get(loop));
    }

    /** Creates the handler of the main ports for one event loop. */
    public RequestHandler newHandler() {
        return new RelayHandler(parts(), this::clientsOf, false);
    }

    /** Creates the handler of {@code local-port} for one event loop. */
    public RequestHandler newLocalHandler() {
        return new RelayHandler(parts(), this::clientsOf, true);
    }

    private final class EpochObserver implements PrimaryRouter.Observer {
        private boolean wasLastPrimary; // guarded by the router

        @Override
        public void begins(Epoch next) {
            if (next.primary == null) {
                return;
            }
            parts().barrier().begins(next, group.term());
            if (wasLastPrimary && !next.isOwn()) { // CLIENT UNPAUSE goes to the other node from now on
                parts().node().pauseGate().unpause(PauseGate.Cause.CLIENT_PAUSE);
            }
            wasLastPrimary = next.isOwn();
        }

        @Override
        public void replaced(Epoch old) {
            boolean hasEnded = !old.isHalted(); // otherwise the switch decides about its clients
            for (LoopClients each : loops.values()) {
                each.execute(loop -> {
                    if (hasEnded) {
                        loop.served.close(old);
                    }
                    loop.waiting.poll();
                });
            }
        }
    }

    // ---- streams of other nodes ----

    private @Nullable String refusalOf(Identity caller, Listener listener) {
        if (!listener.isServing()) {
            return "the node is starting or stopping";
        }
        return group.hears(caller.id()) ? null : "it does not hear this node";
    }

    private void accept(Identity caller, AcceptedStream stream) {
        StreamHeader header;
        try {
            header = StreamHeader.parseFrom(stream.header());
        } catch (InvalidProtocolBufferException e) {
            throw new UncheckedIOException(e);
        }
        if (header.hasNotice()) {
            noticed(caller, header.getNotice());
            stream.close();
        } else {
            accept(
                    new RelayedClient(caller, header.getSocket()),
                    header.hasSession() ? header.getSession() : null,
                    stream);
        }
    }

    private void accept(RelayedClient client, @Nullable Session session, AcceptedStream stream) {
        if (!router.epoch().isOwn() && group.isPrimary()) { // the caller has heard of the election first
            router.refresh();
        }
        Epoch epoch = router.epoch();
        boolean isForThisNode = session != null && session.getIsLocal(); // a request that the caller has checked
        if (isForThisNode || router.serves(epoch) && parts().listener().isServing()) {
            Connection connection = stream.serve(client, session != null);
            if (connection != null) {
                if (isForThisNode) {
                    connection.useRealNames();
                }
                clientsOf(stream.loop()).served.adopt(connection, epoch, session);
            }
        } else {
            HandBack.Builder back = HandBack.newBuilder().setRefusal("it is not the primary now");
            stream.handBack(
                    (session == null ? back : back.setSession(session)).build().toByteArray());
        }
    }

    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    private void noticed(Identity sender, SwitchNotice notice) {
        switch (notice.getMomentCase()) {
            case TIMEOUT_MS -> announced(sender, notice);
            case AWAITED -> parts().barrier().expect(notice.getTerm(), notice.getAwaited());
            case MOMENT_NOT_SET -> {} // from a newer release
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private void announced(Identity sender, SwitchNotice notice) {
        parts().barrier().announced(notice.getTerm(), notice.getTimeoutMs());
        Epoch epoch = router.epoch();
        if (epoch.primary != null && epoch.primary.id().equals(sender.id())) {
            epoch.pauseRelay("a switch is under way", SWITCH_PAUSE_NS);
        }
    }

    /** Opens streams on which a node runs requests of a client without any check. The caller has checked them. */
    public ChannelOpener trustedBy(Member other, Connection client) {
        Session.Builder session = Session.newBuilder()
                .setIsLocal(true)
                .setLogin(Session.Login.newBuilder().setIsNode(true));
        StreamHeader header = StreamHeader.newBuilder()
                .setSocket(RelayedClient.socketOf(client))
                .setSession(session)
                .build();
        return links.opener(Identity.of(other), header.toByteArray());
    }

    // ---- regular work ----

    /**
     * Must be called regularly, by one thread. Ends the links with nodes that have fallen silent. Their clients would
     * wait for ever, and their blocked pops would swallow elements.
     */
    public void tick() {
        router.refresh();
        links.keepOnly(group::hears);
        long nowNs = node.runtime().nanoTime();
        if (!parts().node().pauseGate().has(PauseGate.Cause.DEBUG_SLEEP) || !group.canSwitch()) {
            awakeAtNs = nowNs;
        } else if (nowNs - awakeAtNs > MAX_SLEEP_NS) {
            log.info("The primary hands over, because of DEBUG SLEEP");
            group.switchPrimary();
        }
    }

    // ---- state ----

    /** Why a new client would find no primary, as a sentence; null if it would, perhaps after an orderly switch. */
    public @Nullable String outage() {
        return router.outage();
    }

    /** The number of clients that were refused for lack of a primary. */
    public long refusedClients() {
        return router.refusedClients();
    }

    /** The number of clients that this node has disconnected because their sessions could not move. */
    public long lostSessions() {
        return lostSessions.count();
    }
}
