package dev.rondo.server.relay;

import dev.rondo.server.client.Client;
import dev.rondo.server.client.Clients;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Flag;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Handoff;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves the main ports of a replicated server. The first request that is not one of the {@link NodeCommands} decides
 * about a connection:
 *
 * <ul>
 *   <li>On the primary, the {@link Dispatcher} answers it until the {@link Epoch} ends.
 *   <li>On another node, it becomes one of the {@link WaitingClients}.
 *   <li>If no primary is found, the client may log in and administer this node. Any other request gets an error that
 *       ends the connection. Otherwise a later request could run without the SELECT or MULTI before it.
 * </ul>
 *
 * <p>One instance serves one event loop.
 */
final class RelayHandler implements RequestHandler {
    private final PrimaryRouter router;
    private final Clients clients;
    private final CommandTable commands;
    private final Dispatcher dispatcher;
    private final NodeCommands nodeCommands;
    private final Function<Executor, LoopClients> loops;
    private final boolean isAtLocalPort;

    RelayHandler(RelayParts parts, Function<Executor, LoopClients> loops, boolean isAtLocalPort) {
        this.router = parts.router();
        this.clients = parts.node().clients();
        this.commands = parts.node().commands();
        this.dispatcher = new Dispatcher(parts.node());
        this.nodeCommands = new NodeCommands(parts, dispatcher, connection -> loops.apply(connection.loop()).served);
        this.loops = loops;
        this.isAtLocalPort = isAtLocalPort;
        dispatcher.interceptor(nodeCommands);
    }

    private LoopClients loopOf(Connection connection) {
        return loops.apply(connection.loop());
    }

    @Override
    public Object opened(Connection connection) {
        Client client = dispatcher.serve(clients.openedWithGlobalId(connection));
        if (isAtLocalPort || connection.isFromNode()) {
            client.options().becomesLocal();
        }
        return client;
    }

    @Override
    public void request(Connection connection, byte[][] arguments, BorrowedValue value, ReplyWriter reply) {
        ServedClient served = loopOf(connection).served.find(connection);
        if (served != null && !served.epoch.isHalted() && router.leads(served.epoch)) {
            dispatcher.request(connection, arguments, value, reply);
        } else {
            request(connection, value.copyIntoAndEnd(arguments), reply);
        }
    }

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        ServedClient served = loopOf(connection).served.find(connection);
        if (served == null) {
            route(connection, arguments, reply);
            return;
        }
        boolean isHalted = served.epoch.isHalted(); // read once, since a switch can end at any time
        if ((!isHalted || served.client.request().hasBegun()) && router.leads(served.epoch)) {
            dispatcher.request(connection, arguments, reply);
        } else if (isHalted && !served.isDismissed()) {
            served.hold(arguments);
        } else if (served.epoch.isOwn()) {
            connection.dismiss();
        } else {
            answerWithoutPrimary(served.epoch, connection, arguments, reply);
        }
    }

    private void route(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Epoch present = router.epoch();
        if (Client.of(connection).options().isLocal()) {
            answerLocalClient(connection, arguments, reply);
        } else if (nodeCommands.contains(commands.named(arguments))) {
            dispatcher.request(connection, arguments, reply);
        } else if (router.serves(present)) {
            loopOf(connection).served.add(connection, present);
            dispatcher.request(connection, arguments, reply);
        } else {
            connection.suspend();
            WaitingClients waiting = loopOf(connection).waiting;
            // Behind a whole request, no input was dropped. So the client can't get lost.
            Handoff.whenReady(connection, handoff -> waiting.add(connection, handoff, arguments, null), reason -> {});
        }
    }

    /** Such a connection outlasts a switch. Its writes wait until it is clear which role this node has. */
    private void answerLocalClient(Connection connection, byte[][] arguments, ReplyWriter reply) {
        if (router.isSwitching() && mayWrite(commands.named(arguments))) {
            connection.suspend();
            connection
                    .loop()
                    .schedule(() -> connection.retry(arguments), WaitingClients.POLL_MS, TimeUnit.MILLISECONDS);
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
            reply.error(router.refuse(epoch, connection.remoteAddress()));
            connection.dismiss();
        }
    }

    @Override
    public void closed(Connection connection) {
        loopOf(connection).served.remove(connection);
        dispatcher.closed(connection);
    }

    @Override
    public MemoryBudget budget() {
        return dispatcher.budget();
    }

    @Override
    public ChunkPool chunks() {
        return dispatcher.chunks();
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
        ServedClient served = loopOf(connection).served.find(connection);
        return served != null && served.isBlocked() || dispatcher.abandon(connection);
    }
}
