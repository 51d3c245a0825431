package dev.rondo.server.relay;

import dev.rondo.membership.NodeId;
import dev.rondo.server.acl.Account;
import dev.rondo.server.acl.Users;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.RequestInterceptor;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.ClientPipe;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.transport.RelayedClient;
import dev.rondo.server.transport.proto.TransportProtos.RelayHeader;
import java.util.BitSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The commands that act on the node that a client has connected to. A node does not look at the bytes that it relays.
 * So the primary gets these commands too, checks them, and sends them back together with the client's user. One
 * instance serves one event loop.
 */
final class NodeCommands implements RequestInterceptor {
    private static final String LOCAL = "rondo|local";

    private final PrimaryRouter router;
    private final Dispatcher dispatcher;
    private final Users users;
    private final BitSet ids = new BitSet();

    NodeCommands(PrimaryRouter router, Dispatcher dispatcher, Node node) {
        this.router = router;
        this.dispatcher = dispatcher;
        this.users = node.access().users();
        node.commands().all().forEach(spec -> ids.set(spec.id(), !spec.hasKeys() && isForNode(spec.fullName())));
    }

    /** A backup needs the primary's data, so its steps are relayed like other reads. */
    private static boolean isForNode(String name) {
        return name.equals("shutdown")
                || name.equals("cluster|leave")
                || name.startsWith("rondo|") && !name.equals("rondo|snapshot");
    }

    boolean contains(@Nullable CommandSpec spec) {
        return spec != null && ids.get(spec.id());
    }

    @Override
    public boolean intercepts(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        if (!contains(spec) || client.options().isLocal()) {
            return false;
        }
        if (client.isInTransaction()) {
            client.transaction().markBroken();
            reply.error("ERR Command not allowed inside a transaction");
            return true;
        }
        boolean becomesLocal = spec.fullName().equals(LOCAL);
        if (client.connection().origin() instanceof RelayedClient relayed) {
            ChannelOpener node = router.transport().relayTo(relayed.via(), headerOf(client));
            if (becomesLocal) {
                sendConnectionBack(client, node, relayed.via().id(), arguments);
            } else {
                sendRequestBack(client, node, arguments);
            }
            return true;
        }
        if (becomesLocal) {
            client.options().becomesLocal();
            router.epoch().remove(client.connection());
        }
        return false;
    }

    private static RelayHeader headerOf(Client client) {
        RelayHeader.LocalSession.Builder session = RelayHeader.LocalSession.newBuilder()
                .setProtocol(client.options().protocol())
                .setDatabase(client.options().database());
        if (client.login().isAuthenticated()) {
            session.setUser(client.login().account().name());
        }
        return RelayedClient.headerOf(client.connection()).setLocal(session).build();
    }

    /** Gives a client that was sent to this node the state that it had on the other one. */
    void restore(Client client, RelayHeader.LocalSession session) {
        client.options().becomesLocal();
        client.options().protocol(session.getProtocol() == 3 ? 3 : 2);
        client.options().database(session.getDatabase());
        if (session.getIsAuthorized()) {
            client.login().account(Account.ofNode());
            client.login().authenticated(true);
        } else if (session.hasUser()) {
            Account account = users.find(session.getUser());
            client.login().account(account == null ? Account.ofNobody(session.getUser()) : account);
            client.login().authenticated(true);
        }
    }

    private void sendRequestBack(Client client, ChannelOpener node, byte[][] request) {
        RemoteCommand.send(client.connection(), node, request).whenComplete((bytes, failure) -> {
            if (bytes != null) {
                answer(client, reply -> reply.raw(bytes));
            } else if (failure instanceof RemoteCommand.NotSentException) {
                refuse(client, failure);
            } else { // as after SHUTDOWN
                client.connection().resume(reply -> client.connection().dismiss());
            }
        });
    }

    private void sendConnectionBack(Client client, ChannelOpener node, NodeId id, byte[][] request) {
        Epoch epoch = router.epoch();
        client.connection().suspend();
        ClientPipe.open(client.connection(), node, request, () -> true).whenComplete((pipe, failure) -> {
            if (pipe != null) {
                epoch.add(pipe, id);
            } else if (client.connection().isSocketOpen()) {
                refuse(client, failure);
            } else { // the rest of its pipeline was meant for the other node
                client.connection().close();
            }
        });
    }

    private void refuse(Client client, Throwable cause) {
        answer(
                client,
                reply -> reply.error("ERR The primary can't pass this command back (" + cause.getMessage()
                        + "). Begin a new connection with RONDO LOCAL."));
    }

    private void answer(Client client, Consumer<ReplyWriter> answer) {
        client.connection().resume(reply -> dispatcher.answerIntercepted(client, reply, answer));
    }
}
