package dev.rondo.server.relay;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.ExternalWait;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Handoff;
import dev.rondo.server.relay.proto.RelayProtos.HandBack;
import dev.rondo.server.relay.proto.RelayProtos.Session;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** The clients of one event loop that this node answers in place of "the primary". Confined to that loop. */
final class ServedClients {
    private static final long REST_POLL_MS = 1;
    private static final long MAX_REST_POLL_MS = 20;

    private final RelayParts parts;
    private final ScheduledExecutorService loop;
    private final WaitingClients waiting;
    private final Map<Connection, ServedClient> clients = new LinkedHashMap<>();

    ServedClients(RelayParts parts, ScheduledExecutorService loop, WaitingClients waiting) {
        this.parts = parts;
        this.loop = loop;
        this.waiting = waiting;
    }

    @Nullable ServedClient find(Connection connection) {
        return clients.get(connection);
    }

    /** The epoch must have been read in the present task of the loop. Then its end finds the client. */
    void add(Connection connection, Epoch epoch) {
        clients.put(connection, new ServedClient(connection, epoch, false));
    }

    void remove(Connection connection) {
        clients.remove(connection);
    }

    /** Serves a new connection, which goes on with a session unless that is null. */
    void adopt(Connection connection, Epoch epoch, @Nullable Session session) {
        if (session == null || !session.getIsLocal()) {
            clients.put(connection, new ServedClient(connection, epoch, session != null && session.getIsBlocked()));
        }
        if (session == null) {
            return;
        }
        String failure = parts.sessions().restore(Client.of(connection), session);
        if (failure != null) {
            connection.dismiss(); // before the barrier opens, so that it gets no message
        }
        if (session.getIsAwaited() && !parts.barrier().arrived(session.getTerm()) && failure == null) {
            failure = "it may have missed messages";
            connection.dismiss();
        }
        if (failure != null) {
            lost(connection, failure);
        }
    }

    private void lost(Connection connection, String reason) {
        parts.lostSessions().happened(connection.remoteAddress() + ", " + reason);
    }

    private List<ServedClient> of(Epoch epoch) {
        return clients.values().stream().filter(each -> each.epoch == epoch).toList();
    }

    /** Closes each connection of an epoch after its last reply. */
    void close(Epoch epoch) {
        List<ServedClient> ended = of(epoch);
        ended.stream().filter(ServedClient::stays).forEach(ServedClient::close);
        if (!ended.isEmpty()) {
            loop.schedule(() -> of(epoch).forEach(this::cutOff), Handoff.LAST_REPLIES_MS, TimeUnit.MILLISECONDS);
        }
    }

    private void cutOff(ServedClient client) {
        if (!client.isDismissed()) {
            lost(client.connection, "it has not taken its last replies");
        }
        client.connection.close();
    }

    // ---- an orderly switch ----

    /**
     * Brings the clients of a halted epoch to rest. A client that caches keys is told to forget them.
     *
     * @param redirectTargets gets the ids of the clients that receive the invalidation messages of others
     * @return completes when no request runs or awaits its commit
     */
    CompletableFuture<Void> bringToRest(Epoch epoch, Set<Long> redirectTargets) {
        CompletableFuture<Void> atRest = new CompletableFuture<>();
        poll(of(epoch), redirectTargets, atRest, REST_POLL_MS);
        return atRest;
    }

    private void poll(
            List<ServedClient> busy, Set<Long> redirectTargets, CompletableFuture<Void> atRest, long pauseMs) {
        List<ServedClient> stillBusy = new ArrayList<>();
        for (ServedClient each : busy) {
            if (!each.epoch.isHalted() || find(each.connection) != each) {
                continue;
            }
            if (each.comeToRest()) {
                each.client.tracking().invalidateAll();
                redirectTargets.add(each.client.tracking().redirection());
            } else {
                stillBusy.add(each);
            }
        }
        if (stillBusy.isEmpty()) {
            atRest.complete(null);
            return;
        }
        if (stillBusy.stream().anyMatch(each -> each.client.blocking().current() == ExternalWait.PAUSE)) {
            parts.node().pauseGate().retryAll(); // the handler holds them now
        }
        Runnable again = () -> poll(stillBusy, redirectTargets, atRest, Math.min(2 * pauseMs, MAX_REST_POLL_MS));
        loop.schedule(again, pauseMs, TimeUnit.MILLISECONDS);
    }

    /** Goes on with the clients of an epoch that is no longer halted. */
    void resume(Epoch epoch) {
        of(epoch).forEach(ServedClient::resume);
    }

    /**
     * Sends the clients of an epoch to the next primary, and closes those that can't move.
     *
     * @return the number of sessions that the {@link SwitchBarrier} must await
     */
    int move(Epoch epoch, Set<Long> redirectTargets) {
        int awaited = 0;
        for (ServedClient each : of(epoch)) {
            if (!each.stays() || !each.connection.isSocketOpen()) {
                continue;
            }
            boolean isAwaited = each.client.subscriptions().isSubscribed()
                    || each.client.tracking().options() != null
                    || redirectTargets.contains(each.client.id());
            boolean delaysAll = isAwaited && each.connection.waitsForClient();
            if (each.canMove() && !delaysAll) {
                move(each, session -> session.setTerm(epoch.ownTerm).setIsAwaited(isAwaited));
                awaited += isAwaited ? 1 : 0;
            } else if (each.connection.isServed()) {
                lost(each.connection, "it can't move");
            }
        }
        close(epoch);
        return awaited;
    }

    /** Gives a relayed client to the node that has its socket, which then runs this request itself. */
    void sendHome(ServedClient client, byte[][] request) {
        client.hold(request);
        client.client.tracking().invalidateAll();
        move(client, session -> session.setIsLocal(true));
    }

    private void move(ServedClient served, UnaryOperator<Session.Builder> completion) {
        served.beginMove();
        Handoff.whenReady(
                served.connection,
                handoff -> handOff(served, handoff, completion),
                reason -> lost(served.connection, reason));
    }

    private void handOff(ServedClient served, Handoff handoff, UnaryOperator<Session.Builder> completion) {
        if (handoff.isTooLarge()) {
            handoff.giveUp("too many of its requests wait");
            return;
        }
        Session session = completion
                .apply(parts.sessions().save(served.client))
                .setIsBlocked(served.isBlocked())
                .build();
        if (served.connection.origin() == null) {
            waiting.add(served.connection, handoff, served.heldRequest(), session);
        } else {
            handoff.toOrigin(
                    served.heldRequest(),
                    HandBack.newBuilder().setSession(session).build().toByteArray());
        }
    }
}
