package dev.rondo.server.relay;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.transport.RelayedClient;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Serves the main ports of a replicated server. The first request that is not one of the {@link NodeCommands} decides
 * about a connection:
 *
 * <ul>
 *   <li>On the primary, the {@link Dispatcher} answers it until the {@link Epoch} ends.
 *   <li>On another node, it {@linkplain PrimaryWait waits} until it can be relayed.
 *   <li>If no primary is found, the client may log in and administer this node. Any other request gets an error that
 *       ends the connection. Otherwise a later request could run without the SELECT or MULTI before it.
 * </ul>
 *
 * <p>One instance serves one event loop.
 */
final class RelayHandler implements RequestHandler {

    private final NodeRuntime runtime;
    private final PrimaryRouter router;
    private final CommandTable commands;
    private final Dispatcher dispatcher;
    private final NodeCommands nodeCommands;
    private final IdentityHashMap<Connection, Epoch> epochs = new IdentityHashMap<>();

    RelayHandler(PrimaryRouter router, Node node) {
        this.runtime = node.runtime();
        this.router = router;
        this.commands = node.commands();
        this.dispatcher = new Dispatcher(node);
        this.nodeCommands = new NodeCommands(router, dispatcher, node);
        dispatcher.interceptor(nodeCommands);
    }

    @Override
    public Object opened(Connection connection) {
        Client client = (Client) dispatcher.opened(connection);
        if (connection.isFromNode()) {
            client.options().becomesLocal();
        } else if (connection.origin() instanceof RelayedClient relayed
                && relayed.header().hasLocal()) {
            nodeCommands.restore(client, relayed.header().getLocal());
        }
        return client;
    }

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Epoch epoch = epochs.get(connection);
        if (Client.of(connection).options().isLocal()) {
            answerLocalClient(connection, arguments, reply);
        } else if (epoch == null) {
            route(connection, arguments, reply);
        } else if (router.serves(epoch)) {
            dispatcher.request(connection, arguments, reply);
        } else if (epoch.isOwn()) {
            connection.dismiss();
        } else {
            answerWithoutPrimary(epoch, connection, arguments, reply);
        }
    }

    private void route(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Epoch present = router.epoch();
        if (nodeCommands.contains(commands.named(arguments)) || router.serves(present) && attach(connection, present)) {
            dispatcher.request(connection, arguments, reply);
        } else if (connection.origin() != null) { // a client is never relayed twice
            connection.dismiss();
        } else {
            new PrimaryWait(runtime, router, connection, arguments, epoch -> attach(connection, epoch)).begin();
        }
    }

    private boolean attach(Connection connection, Epoch epoch) {
        boolean isAdded = epoch.add(connection);
        if (isAdded) {
            epochs.put(connection, epoch);
        }
        return isAdded;
    }

    /** Such a connection outlasts a switch. Its writes wait until it is clear which role this node has. */
    private void answerLocalClient(Connection connection, byte[][] arguments, ReplyWriter reply) {
        if (router.isSwitching() && mayWrite(commands.named(arguments))) {
            connection.suspend();
            connection.loop().schedule(() -> connection.retry(arguments), PrimaryWait.POLL_MS, TimeUnit.MILLISECONDS);
        } else {
            dispatcher.request(connection, arguments, reply);
        }
    }

    private static boolean mayWrite(@Nullable CommandSpec spec) {
        return spec != null
                && (spec.is(Flag.WRITE) || spec.is(Flag.MAY_REPLICATE) || spec.is(CommandSpec.TransactionRole.EXEC));
    }

    private void answerWithoutPrimary(Epoch epoch, Connection connection, byte[][] arguments, ReplyWriter reply) {
        CommandSpec spec = commands.named(arguments);
        if (nodeCommands.contains(spec) || spec != null && spec.is(Flag.NO_AUTH)) {
            dispatcher.request(connection, arguments, reply);
        } else {
            reply.error(router.refuse(epoch, connection));
            connection.dismiss();
        }
    }

    @Override
    public void closed(Connection connection) {
        Epoch epoch = epochs.remove(connection);
        if (epoch != null) {
            epoch.remove(connection);
        }
        dispatcher.closed(connection);
    }

    @Override
    public MemoryBudget budget() {
        return dispatcher.budget();
    }

    @Override
    public void beginBatch() {
        dispatcher.beginBatch();
    }

    @Override
    public void upcoming(Connection connection, List<byte[][]> requests) {
        dispatcher.upcoming(connection, requests);
    }

    @Override
    public @Nullable Hold hold(Connection connection, ReplyWriter reply) {
        return dispatcher.hold(connection, reply);
    }

    @Override
    public boolean finishesPipelines(Connection connection) {
        return dispatcher.finishesPipelines(connection);
    }

    @Override
    public boolean abandon(Connection connection) {
        return dispatcher.abandon(connection);
    }
}
