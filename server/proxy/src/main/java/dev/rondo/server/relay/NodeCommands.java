package dev.rondo.server.relay;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.RequestInterceptor;
import dev.rondo.server.net.ChannelOpener;
import dev.rondo.server.net.Connection;
import dev.rondo.server.relay.proto.RelayProtos.StreamHeader;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.transport.RelayLinks;
import java.util.BitSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The commands that act on the node that a client has connected to. A node does not look at the bytes that it relays.
 * So the primary gets these commands too, checks them, and sends them back together with the client's user. One
 * instance serves one event loop.
 */
final class NodeCommands implements RequestInterceptor {
    private static final String LOCAL = "rondo|local";

    private final RelayLinks links;
    private final Dispatcher dispatcher;
    private final Function<Connection, ServedClients> served;
    private final BitSet ids = new BitSet();

    /** @param served finds the clients of a connection's event loop */
    NodeCommands(RelayParts parts, Dispatcher dispatcher, Function<Connection, ServedClients> served) {
        this.links = parts.links();
        this.dispatcher = dispatcher;
        this.served = served;
        parts.node()
                .commands()
                .all()
                .forEach(spec -> ids.set(spec.id(), !spec.hasKeys() && isForNode(spec.fullName())));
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
        Connection connection = client.connection();
        if (connection.origin() instanceof RelayedClient relayed) {
            if (becomesLocal) {
                sendHome(client, arguments, reply);
            } else {
                sendRequestBack(client, relayed, arguments);
            }
            return true;
        }
        if (becomesLocal) {
            client.options().becomesLocal();
            served.apply(connection).remove(connection);
        }
        return false;
    }

    private void sendHome(Client client, byte[][] request, ReplyWriter reply) {
        ServedClients clients = served.apply(client.connection());
        if (SessionCodec.canMove(client) && !client.subscriptions().isSubscribed()) { // it would miss messages
            clients.sendHome(requireNonNull(clients.find(client.connection())), request);
        } else {
            reply.error(refusal("the state of the connection can't move"));
        }
    }

    private void sendRequestBack(Client client, RelayedClient origin, byte[][] request) {
        StreamHeader header = StreamHeader.newBuilder()
                .setSocket(origin.socket())
                .setSession(SessionCodec.forOneRequest(client))
                .build();
        ChannelOpener node = links.opener(origin.via(), header.toByteArray());
        RemoteCommand.send(client.connection(), node, request).whenComplete((bytes, failure) -> {
            if (bytes != null) {
                answer(client, reply -> reply.raw(bytes));
            } else if (failure instanceof RemoteCommand.NotSentException) {
                answer(client, reply -> reply.error(refusal(failure.getMessage())));
            } else { // as after SHUTDOWN
                client.connection().resume(reply -> client.connection().dismiss());
            }
        });
    }

    private static String refusal(@Nullable String reason) {
        return "ERR The primary can't pass this command back (" + reason
                + "). Begin a new connection with RONDO LOCAL.";
    }

    private void answer(Client client, Consumer<ReplyWriter> answer) {
        client.connection().resume(reply -> dispatcher.answerIntercepted(client, reply, answer));
    }
}
