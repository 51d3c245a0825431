package dev.rondo.server.gateway;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.RequestSlots;
import dev.rondo.server.client.session.ExternalWait;
import dev.rondo.server.client.session.Transaction;
import dev.rondo.server.command.ChannelUse;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.RequestOrder;
import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the clients of the gateway. The {@link Dispatcher} of the event loop runs what concerns the connection, and
 * commands for the slots of this node. All other commands go to the nodes of their keys, which apply the same gates.
 *
 * <ul>
 *   <li>Commands on keys are sent at once, however many are in flight.
 *   <li>All other commands wait until the earlier ones are answered, and later ones wait for them. So PUBLISH comes
 *       after the writes before it.
 * </ul>
 */
final class GatewayHandler implements RequestHandler {
    private static final byte[] MOVED = Ascii.bytes("-" + Errors.MOVED);
    private static final byte[] CLUSTER_DOWN = Ascii.bytes("-CLUSTERDOWN ");
    private static final BitSet ALL_SLOTS = allSlots(); // never changed
    private static final int NO_KEYS = -1;
    private static final int SEVERAL_SLOTS = -2;

    private final NodeRuntime runtime;
    private final Dispatcher local;
    private final Node node;
    private final CommandTable commands;
    private final Route[] routes;
    private final Router router;
    private final TransactionForwarder transactions;
    private final KeyspaceEventRelay events;
    private final SubscriberCounts subscribers;
    private final ScriptForwarder scripts;
    private final CrossSlotHint crossSlotHint;
    private final boolean redirectsLate;
    private @Nullable PendingReplies batch; // the replies since the last call of hold, if some are still to come
    private long nowMs;

    GatewayHandler(
            Node node,
            Router router,
            KeyspaceEventRelay events,
            SubscriberCounts subscribers,
            CrossSlotHint crossSlotHint) {
        this.runtime = node.runtime();
        this.local = new Dispatcher(node);
        this.node = node;
        this.commands = node.commands();
        this.routes = node.commands().all().stream().map(Route::of).toArray(Route[]::new);
        this.router = router;
        this.subscribers = subscribers;
        this.scripts = new ScriptForwarder(node, router);
        this.transactions = new TransactionForwarder(router, scripts, crossSlotHint);
        this.crossSlotHint = crossSlotHint;
        this.events = events;
        this.redirectsLate = local.redirectsLate();
    }

    private static BitSet allSlots() {
        BitSet slots = new BitSet();
        slots.set(0, KeySlot.SLOTS);
        return slots;
    }

    // ---- connections ----

    @Override
    public Object opened(Connection connection) {
        Client client = node.clients().openedWithGlobalId(connection);
        client.home(local);
        client.gateway().becomesClient(new ProxySession(runtime, client, router));
        router.stats().clients.increment();
        return client;
    }

    private static ProxySession session(Client client) {
        return (ProxySession) Objects.requireNonNull(client.gateway().proxySession());
    }

    @Override
    public void closed(Connection connection) {
        Client client = Client.of(connection);
        router.stats().clients.decrement();
        events.remove(client);
        local.closed(connection);
        session(client).close();
    }

    @Override
    public boolean abandon(Connection connection) {
        return local.abandon(connection);
    }

    @Override
    public boolean finishesPipelines(Connection connection) {
        return true;
    }

    // ---- replies ----

    @Override
    public MemoryBudget budget() {
        return local.budget();
    }

    @Override
    public ChunkPool chunks() {
        return local.chunks();
    }

    @Override
    public void beginBatch() {
        batch = null;
        nowMs = node.clock().nowMs();
        local.beginBatch();
    }

    @Override
    public void upcoming(Connection connection, List<byte[][]> requests) {
        local.upcoming(connection, requests);
    }

    @Override
    public @Nullable Hold hold(Connection connection, ReplyWriter reply) {
        PendingReplies present = batch;
        if (present == null) {
            return local.hold(connection, reply);
        }
        batch = null;
        addWritten(present, connection, reply);
        return present;
    }

    /** Moves the replies that this node has written to the batch. */
    private void addWritten(PendingReplies to, Connection connection, ReplyWriter reply) {
        if (reply.size() > 0) {
            Hold hold = local.hold(connection, reply);
            if (hold == null) {
                to.add(reply);
            } else {
                to.add(hold);
            }
            reply.reset();
        }
    }

    /** Reserves the place of the next reply. The result must get it once. */
    private Consumer<byte[]> reserveReply(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        PendingReplies present = batchOf(client, reply);
        return session(client).keepingOrder(slotsOf(client, spec, arguments), reserve(client, present));
    }

    private RequestSlots slotsOf(Client client, CommandSpec spec, byte[][] arguments) {
        return new RequestSlots(
                spec,
                arguments,
                routes[spec.id()] == Route.EXEC ? client.transaction().queue() : List.of());
    }

    /** Returns the batch for a reply that will come. All earlier replies are in it. */
    private PendingReplies batchOf(Client client, ReplyWriter reply) {
        PendingReplies present = batch;
        if (present == null) {
            present = new PendingReplies(session(client));
            batch = present;
        }
        addWritten(present, client.connection(), reply);
        return present;
    }

    private static Consumer<byte[]> reserve(Client client, PendingReplies in) {
        boolean isWanted = client.replyMode().isOn();
        if (!isWanted) {
            client.replyMode().replyDropped();
        }
        return in.reserve(isWanted);
    }

    // ---- requests ----

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Client client = Client.of(connection);
        boolean isAuthenticated =
                client.login().isAuthenticated() || !node.access().users().isLoginNeeded();
        CommandSpec spec = isAuthenticated ? commands.named(arguments) : null;
        if (spec == null) {
            local.request(connection, arguments, reply);
            return;
        }
        ProxySession session = session(client);
        Route route = route(client, spec, arguments);
        if (route != Route.LOCAL
                && !node.access().mayRun(client, spec, arguments)
                && (!isFirst(session, arguments) || isDenied(session, spec, arguments, reply))) {
            return;
        }
        String fenced = client.fence().isUp() && route != Route.LOCAL
                ? client.fence().error(slotsOf(client, spec, arguments))
                : null;
        if (fenced != null) {
            RequestOrder.fence(client, slotsOf(client, spec, arguments), fenced);
            local.reject(client, spec, reply, fenced);
            unwatchIfExec(session, spec);
        } else if (route == Route.BY_KEYS || route == Route.MULTI_SHARD) {
            byKeys(session, spec, route, arguments, reply);
        } else if (isFirst(session, arguments) && isPrepared(session, spec, route, arguments)) {
            client.request().received(spec, nowMs);
            inOrder(session, spec, route, arguments, reply);
        }
    }

    /** Refuses a command that its user may not run. The nodes check this too, but each sees only its own part. */
    private boolean isDenied(ProxySession session, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        String denial = node.access().refusal(session.client(), spec, arguments, nowMs);
        if (denial != null) {
            local.reject(session.client(), spec, reply, denial);
            unwatchIfExec(session, spec);
        }
        return denial != null;
    }

    /** As in Redis, an EXEC that a gate refuses ends the watches. */
    private void unwatchIfExec(ProxySession session, CommandSpec spec) {
        if (routes[spec.id()] == Route.EXEC) {
            transactions.unwatch(session);
        }
    }

    private Route route(Client client, CommandSpec spec, byte[][] arguments) {
        Route route = routes[spec.id()];
        boolean isListening =
                client.subscriptions().isSubscribed() && client.options().protocol() == 2;
        if (!spec.acceptsArity(arguments.length) || isListening && !spec.is(Flag.ALLOW_SUBSCRIBED)) {
            return Route.LOCAL; // the dispatcher refuses it
        }
        if (client.isInTransaction() && route != Route.EXEC && route != Route.WATCH && route != Route.UNWATCH) {
            return spec.isNotQueued() || spec.needsOnlyOneNode() ? Route.LOCAL : Route.UNSUPPORTED;
        }
        if (spec.isOnShardChannels() && arguments.length == 1) {
            return Route.LOCAL; // libraries end all kinds of subscriptions before they reuse a connection
        }
        if (route == Route.ALL_NODES && spec.isClusterWide(arguments)) {
            return Route.LOCAL; // each part would be a change of its own, and a late one would undo newer changes
        }
        return route;
    }

    /** Whether all earlier requests are answered. Otherwise, this one comes again when they are. */
    private static boolean isFirst(ProxySession session, byte[][] arguments) {
        if (session.isIdle()) {
            return true;
        }
        await(session, arguments);
        return false;
    }

    /**
     * Whether this node knows what the request needs. Otherwise it asks the others once, and the request comes again.
     */
    private boolean isPrepared(ProxySession session, CommandSpec spec, Route route, byte[][] arguments) {
        if (session.takePrepared(arguments)) {
            return true;
        }
        Client client = session.client();
        CompletableFuture<?> preparation = switch (route) {
            case PUBSUB -> subscribers.whenKnown();
            case EXCLUSIVE -> scripts.fetchUnknown(session, List.of(new Transaction.Queued(spec, arguments)));
            case EXEC -> scripts.fetchUnknown(session, client.transaction().queue());
            default -> null;
        };
        if (preparation == null || preparation.isDone()) {
            return true;
        }
        session.prepared(arguments);
        client.connection().suspend();
        preparation.thenRun(() -> client.connection().retry(arguments));
        return false;
    }

    private static void await(ProxySession session, byte[][] arguments) {
        Connection connection = session.client().connection();
        connection.suspend(() -> session.whenIdle(null));
        session.whenIdle(() -> connection.retry(arguments));
    }

    // ---- commands on keys ----

    private void byKeys(ProxySession session, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        int slot = spec.hasSingleKey() ? KeySlot.of(arguments[1]) : commonSlot(spec, arguments);
        if (slot == NO_KEYS) {
            local.request(session.client().connection(), arguments, reply);
            return;
        }
        boolean isLocal = slot >= 0 && router.isLocal(slot);
        if (!session.mayPipeline()) {
            await(session, arguments);
            return;
        }
        if (!session.isIdle() && spec.is(Flag.WRITE)) {
            session.countPipelinedWrite();
        }
        if (slot == SEVERAL_SLOTS
                && route == Route.MULTI_SHARD
                && !router.mayCrossSlots()
                && spec.maySplit(arguments)) {
            session.client().request().received(spec, nowMs);
            split(session, spec, arguments, reply);
        } else if (slot == SEVERAL_SLOTS) {
            if (isFirst(session, arguments)) {
                session.client().request().received(spec, nowMs);
                exclusive(session, spec, arguments, reply);
            }
        } else if (isLocal && mayRunLocally(session)) {
            runLocally(session, spec, slot, arguments, reply);
        } else {
            session.client().request().received(spec, nowMs);
            forward(session, spec, slot, arguments, reply);
        }
    }

    /**
     * Whether a command for this node may run at once. Otherwise it goes over a link, as to any other node. That is
     * necessary if {@link #runLocally} would not see a redirection: the reply is dropped, or can still change.
     */
    private boolean mayRunLocally(ProxySession session) {
        return !session.waitsForThisNode() && session.client().replyMode().isOn() && !redirectsLate;
    }

    /** The slot of all keys, {@link #NO_KEYS} or {@link #SEVERAL_SLOTS}. */
    static int commonSlot(CommandSpec spec, byte[][] arguments) {
        byte[][] keys = spec.keys(arguments);
        if (keys == null || keys.length == 0) {
            return NO_KEYS;
        }
        int slot = KeySlot.of(keys[0]);
        for (int i = 1; i < keys.length; i++) {
            if (KeySlot.of(keys[i]) != slot) {
                return SEVERAL_SLOTS;
            }
        }
        return slot;
    }

    private void runLocally(ProxySession session, CommandSpec spec, int slot, byte[][] arguments, ReplyWriter reply) {
        int start = reply.size();
        local.request(session.client().connection(), arguments, reply);
        if (reply.continuesWith(start, MOVED) || reply.continuesWith(start, CLUSTER_DOWN)) {
            reply.truncate(start); // the slot has just left
            forward(session, spec, slot, arguments, reply);
        }
    }

    private void forward(ProxySession session, CommandSpec spec, int slot, byte[][] arguments, ReplyWriter reply) {
        PendingReplies present = batchOf(session.client(), reply);
        session.submit(new ForwardedRequest(
                session, arguments, slot, spec.is(Flag.READONLY), reserve(session.client(), present)));
    }

    private void split(ProxySession session, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Consumer<byte[]> onReply = reserveReply(session.client(), spec, arguments, reply);
        if (!MultiShardRequest.isComplete(spec, arguments)) {
            onReply.accept(ForwardedRequest.error(
                    CommandException.wrongArity(spec.fullName()).getMessage()));
            return;
        }
        MultiShardRequest split = MultiShardRequest.of(runtime, spec, arguments);
        ReplyCollector collector =
                new ReplyCollector(session, split.parts().size(), replies -> onReply.accept(split.merge(replies)));
        for (int i = 0; i < split.parts().size(); i++) {
            MultiShardRequest.Part part = split.parts().get(i);
            session.submit(new ForwardedRequest(
                            session, part.arguments(), part.slot(), spec.is(Flag.READONLY), collector.callbackFor(i))
                    .partOf(collector));
        }
    }

    // ---- commands that wait for the earlier ones ----

    private void inOrder(ProxySession session, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        Client client = session.client();
        switch (route) {
            case UNSUPPORTED -> refuse(client, spec, reply);
            case EXCLUSIVE -> exclusive(session, spec, arguments, reply);
            case ALL_NODES, ALL_SLOTS -> broadcast(session, spec, route, arguments, reply);
            case SCAN -> scan(session, spec, arguments, reply);
            case SUBSCRIBE -> subscribe(client, spec, arguments, reply);
            case WATCH -> transactions.watch(session, arguments, reserveReply(client, spec, arguments, reply));
            case UNWATCH, EXEC -> {
                if (route == Route.EXEC && transactions.isForOtherNodes(session)) {
                    transactions.exec(session, arguments, reserveReply(client, spec, arguments, reply));
                } else {
                    if (endsWatch(client, spec)) {
                        transactions.unwatch(session);
                    }
                    session.invalidateHeader();
                    local.request(client.connection(), arguments, reply);
                }
            }
            case LOCAL, PUBSUB, BY_KEYS, MULTI_SHARD -> {
                unwatchIfExec(session, spec);
                session.invalidateHeader();
                local.request(client.connection(), arguments, reply);
            }
        }
    }

    /** In a transaction, UNWATCH is only queued. Outside of one, DISCARD and EXEC fail. */
    private static boolean endsWatch(Client client, CommandSpec spec) {
        return switch (spec.transactionRole()) {
            case UNWATCH -> !client.isInTransaction();
            case DISCARD, EXEC -> client.isInTransaction();
            case RESET -> true;
            case NONE, MULTI, WATCH -> false;
        };
    }

    private void refuse(Client client, CommandSpec spec, ReplyWriter reply) {
        String error = client.isInTransaction()
                ? "ERR " + spec.fullName() + " can't be part of a transaction through the gateway"
                : spec.routing().error();
        local.reject(client, spec, reply, error);
    }

    private void broadcast(ProxySession session, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        ReplyAggregator aggregator = ReplyAggregator.of(spec, session.runtime());
        Consumer<byte[]> onReply = reserveReply(session.client(), spec, arguments, reply);
        if (route == Route.ALL_SLOTS) {
            new AllSlotsRequest(session, router, arguments, ALL_SLOTS, aggregator, onReply).start();
        } else {
            new AllNodesRequest(session, router, arguments).start(aggregator, onReply);
        }
    }

    private void scan(ProxySession session, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        long cursor;
        try {
            cursor = ScanOptions.cursor(arguments[1]);
        } catch (CommandException e) {
            local.reject(session.client(), spec, reply, e.getMessage());
            return;
        }
        new ScanRequest(session, arguments, ALL_SLOTS, reserveReply(session.client(), spec, arguments, reply))
                .start(cursor);
    }

    /** Runs a command on the node of its first key, on a connection that no other client uses meanwhile. */
    private void exclusive(ProxySession session, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Client client = session.client();
        byte[][] keys = spec.keys(arguments);
        if (keys == null || keys.length == 0) {
            local.request(client.connection(), arguments, reply);
            return;
        }
        Consumer<byte[]> onReply = crossSlotHint.onCrossSlot(
                Dispatcher.couldCrossSlots(spec), reserveReply(client, spec, arguments, reply));
        if (spec.scriptArgument() != CommandSpec.ScriptArgument.NONE) {
            scripts.forward(session, new Transaction.Queued(spec, arguments), KeySlot.of(keys[0]), onReply);
            return;
        }
        boolean blocks = spec.is(Flag.BLOCKING);
        ForwardedRequest request = new ForwardedRequest(
                        session, arguments, KeySlot.of(keys[0]), spec.is(Flag.READONLY), late -> {
                            if (blocks) {
                                client.blocking().end();
                                client.connection().resume(nothing -> {});
                            }
                            onReply.accept(late);
                        })
                .exclusive()
                .of(spec);
        if (blocks) { // a client that goes away must not get an element
            client.blocking().begin(ExternalWait.OTHER_NODE);
            client.connection().block(request::abandon);
        }
        session.submit(request);
    }

    /** Subscribes here, since every node passes published messages on. Only keyspace events must be fetched. */
    private void subscribe(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        boolean isForEvents = false;
        for (int i = 1; i < arguments.length; i++) {
            isForEvents |= KeyspaceEventRelay.concerns(arguments[i], spec.channelUse() == ChannelUse.SUBSCRIBE_PATTERN);
        }
        Connection connection = client.connection();
        if (isForEvents && !events.hasListener(client)) {
            connection.suspend(() -> events.remove(client));
            events.add(client, () -> connection.retry(arguments));
        } else {
            local.request(connection, arguments, reply);
        }
    }
}
