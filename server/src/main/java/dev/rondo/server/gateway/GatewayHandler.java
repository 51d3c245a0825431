package dev.rondo.server.gateway;

import dev.rondo.server.command.Blocked;
import dev.rondo.server.command.Client;
import dev.rondo.server.command.CommandException;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.CommandTable;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.RequestSlots;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.RequestOrder;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.net.Connection;
import dev.rondo.server.net.Hold;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.security.ChannelUse;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Answers the clients of the gateway. The {@link Dispatcher} of the event loop runs what concerns the connection, and
 * commands whose slot this node serves. All other commands go to the nodes of their keys, which apply the same gates.
 *
 * <ul>
 *   <li>Commands on keys are sent at once, however many are under way.
 *   <li>All other commands wait until the earlier ones are answered, and later ones wait for them. So PUBLISH comes
 *       after the writes before it.
 * </ul>
 */
final class GatewayHandler implements RequestHandler {
    private static final byte[] MOVED = Ascii.bytes("-" + Errors.MOVED);
    private static final byte[] CLUSTER_DOWN = Ascii.bytes("-CLUSTERDOWN ");
    private static final int NO_KEYS = -1;
    private static final int SEVERAL_SLOTS = -2;
    /** The wait of a client whose command blocks on another node. CLIENT UNBLOCK can't end it. */
    private static final Blocked ELSEWHERE = new Blocked() {
        @Override
        public boolean isOver() {
            return false;
        }

        @Override
        public boolean hasTimeout() {
            return false;
        }

        @Override
        public boolean unblock(boolean withError) {
            return false;
        }
    };

    private final Dispatcher local;
    private final Node node;
    private final CommandTable commands;
    private final Route[] routes;
    private final Peers peers;
    private final Transactions transactions;
    private final EventFeed events;
    private final Advice advice;
    private final boolean redirectsLate;
    private @Nullable Batch batch; // the replies since the last call of hold, if some are still to come
    private long nowMs;

    GatewayHandler(Node node, Peers peers, EventFeed events, Advice advice) {
        this.local = new Dispatcher(node);
        this.node = node;
        this.commands = node.commands();
        this.routes = node.commands().all().stream().map(Route::of).toArray(Route[]::new);
        this.peers = peers;
        this.transactions = new Transactions(peers, advice);
        this.advice = advice;
        this.events = events;
        this.redirectsLate = local.redirectsLate();
    }

    // ---- connections ----

    @Override
    public Object opened(Connection connection) {
        Client client = (Client) local.opened(connection);
        client.guest(new Guest(client, peers));
        peers.figures().clients.increment();
        return client;
    }

    private static Guest guest(Client client) {
        return (Guest) Objects.requireNonNull(client.guest());
    }

    @Override
    public void closed(Connection connection) {
        Client client = (Client) connection.session();
        peers.figures().clients.decrement();
        events.remove(client);
        local.closed(connection);
        guest(client).close();
    }

    @Override
    public boolean abandon(Connection connection) {
        return local.abandon(connection);
    }

    // ---- replies ----

    @Override
    public MemoryBudget budget() {
        return local.budget();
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
        Batch present = batch;
        if (present == null) {
            return local.hold(connection, reply);
        }
        batch = null;
        addWritten(present, connection, reply);
        return present;
    }

    /** Moves the replies that this node has written to the batch. */
    private void addWritten(Batch to, Connection connection, ReplyWriter reply) {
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
    private Consumer<byte[]> place(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Batch present = batchOf(client, reply);
        return guest(client).keepingOrder(slotsOf(client, spec, arguments), reserve(client, present));
    }

    private RequestSlots slotsOf(Client client, CommandSpec spec, byte[][] arguments) {
        return new RequestSlots(
                spec,
                arguments,
                routes[spec.id()] == Route.EXEC ? client.transaction().queue() : List.of());
    }

    /** Returns the batch for a reply that will come. All earlier replies are in it. */
    private Batch batchOf(Client client, ReplyWriter reply) {
        Batch present = batch;
        if (present == null) {
            present = new Batch(guest(client));
            batch = present;
        }
        addWritten(present, client.connection(), reply);
        return present;
    }

    private static Consumer<byte[]> reserve(Client client, Batch in) {
        boolean isWanted = client.replies() == Client.Replies.ON;
        if (!isWanted) {
            client.replyDropped();
        }
        return in.reserve(isWanted);
    }

    // ---- requests ----

    @Override
    public void request(Connection connection, byte[][] arguments, ReplyWriter reply) {
        Client client = (Client) connection.session();
        boolean isLetIn = client.isAuthenticated() || !node.access().users().isLoginNeeded();
        CommandSpec spec = isLetIn ? commands.named(arguments) : null;
        if (spec == null) {
            local.request(connection, arguments, reply);
            return;
        }
        Guest guest = guest(client);
        Route route = route(client, spec, arguments);
        if (route != Route.HERE
                && !node.access().mayRun(client.user(), spec, arguments)
                && (!isFirst(guest, arguments) || isDenied(guest, spec, arguments, reply))) {
            return;
        }
        String fenced = client.fence().isUp() && route != Route.HERE
                ? client.fence().error(slotsOf(client, spec, arguments))
                : null;
        if (fenced != null) {
            RequestOrder.fence(client, slotsOf(client, spec, arguments), fenced);
            local.reject(client, spec, reply, fenced);
            unwatchIfExec(guest, spec);
        } else if (route == Route.BY_KEYS || route == Route.SPLIT) {
            byKeys(guest, spec, route, arguments, reply);
        } else if (isFirst(guest, arguments)) {
            client.requested(spec, nowMs);
            inOrder(guest, spec, route, arguments, reply);
        }
    }

    /** Refuses a command that its user may not run. The nodes check this too, but each sees only its own part. */
    private boolean isDenied(Guest guest, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        String denial = node.access().refusal(guest.client(), spec, arguments, nowMs);
        if (denial != null) {
            local.reject(guest.client(), spec, reply, denial);
            unwatchIfExec(guest, spec);
        }
        return denial != null;
    }

    /** As in Redis, an EXEC that a gate refuses ends the watches. */
    private void unwatchIfExec(Guest guest, CommandSpec spec) {
        if (routes[spec.id()] == Route.EXEC) {
            transactions.unwatch(guest);
        }
    }

    private Route route(Client client, CommandSpec spec, byte[][] arguments) {
        Route route = routes[spec.id()];
        boolean isListening = client.isSubscribed() && client.protocol() == 2;
        if (!spec.acceptsArity(arguments.length) || isListening && route != Route.SUBSCRIBE) {
            return Route.HERE; // the dispatcher refuses it, if necessary
        }
        if (client.isInTransaction() && route != Route.EXEC && route != Route.UNWATCH) {
            return spec.isNotQueued() || Route.mayBeQueued(spec) ? Route.HERE : Route.REFUSED;
        }
        return route;
    }

    /** Whether all earlier requests are answered. Otherwise, this one comes again when they are. */
    private static boolean isFirst(Guest guest, byte[][] arguments) {
        if (guest.isIdle()) {
            return true;
        }
        await(guest, arguments);
        return false;
    }

    private static void await(Guest guest, byte[][] arguments) {
        Connection connection = guest.client().connection();
        connection.suspend(() -> guest.whenIdle(null));
        guest.whenIdle(() -> connection.retry(arguments));
    }

    // ---- commands on keys ----

    private void byKeys(Guest guest, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        int slot = spec.hasSingleKey() ? KeySlot.of(arguments[1]) : commonSlot(spec, arguments);
        if (slot == NO_KEYS) {
            local.request(guest.client().connection(), arguments, reply);
            return;
        }
        boolean isHere = slot >= 0 && peers.isHere(slot);
        if (!guest.mayPipeline()) {
            await(guest, arguments);
            return;
        }
        if (!guest.isIdle() && spec.is(Flag.WRITE)) {
            guest.countPipelinedWrite();
        }
        if (slot == SEVERAL_SLOTS && route == Route.SPLIT && !peers.mayCrossSlots()) {
            guest.client().requested(spec, nowMs);
            split(guest, spec, arguments, reply);
        } else if (slot == SEVERAL_SLOTS) {
            if (isFirst(guest, arguments)) {
                guest.client().requested(spec, nowMs);
                alone(guest, spec, arguments, reply);
            }
        } else if (isHere && mayRunHere(guest)) {
            here(guest, spec, slot, arguments, reply);
        } else {
            guest.client().requested(spec, nowMs);
            forward(guest, spec, slot, arguments, reply);
        }
    }

    /**
     * Whether a command for this node may run at once. Otherwise it goes over a link, as to any other node. That is
     * necessary if {@link #here} would not see a redirection: the reply is dropped, or can still change.
     */
    private boolean mayRunHere(Guest guest) {
        return !guest.waitsForThisNode() && guest.client().replies() == Client.Replies.ON && !redirectsLate;
    }

    /** The slot of all keys, {@link #NO_KEYS} or {@link #SEVERAL_SLOTS}. */
    private static int commonSlot(CommandSpec spec, byte[][] arguments) {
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

    private void here(Guest guest, CommandSpec spec, int slot, byte[][] arguments, ReplyWriter reply) {
        int start = reply.size();
        local.request(guest.client().connection(), arguments, reply);
        if (reply.continuesWith(start, MOVED) || reply.continuesWith(start, CLUSTER_DOWN)) {
            reply.truncate(start); // the slot has just left
            forward(guest, spec, slot, arguments, reply);
        }
    }

    private void forward(Guest guest, CommandSpec spec, int slot, byte[][] arguments, ReplyWriter reply) {
        Batch present = batchOf(guest.client(), reply);
        guest.submit(new Request(guest, arguments, slot, spec.is(Flag.READONLY), reserve(guest.client(), present)));
    }

    private void split(Guest guest, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Consumer<byte[]> place = place(guest.client(), spec, arguments, reply);
        if (!Split.isComplete(spec, arguments)) {
            place.accept(
                    Request.error(CommandException.wrongArity(spec.fullName()).getMessage()));
            return;
        }
        Split split = Split.of(spec, arguments);
        Gathered gathered = new Gathered(guest, split.parts().size(), replies -> place.accept(split.merge(replies)));
        for (int i = 0; i < split.parts().size(); i++) {
            Split.Part part = split.parts().get(i);
            guest.submit(new Request(guest, part.arguments(), part.slot(), spec.is(Flag.READONLY), gathered.answerOf(i))
                    .partOf(gathered));
        }
    }

    // ---- commands that wait for the earlier ones ----

    private void inOrder(Guest guest, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        Client client = guest.client();
        switch (route) {
            case REFUSED -> refuse(client, spec, reply);
            case ALONE -> alone(guest, spec, arguments, reply);
            case EVERYWHERE, ALL_SLOTS -> broadcast(guest, spec, route, arguments, reply);
            case SCAN -> scan(guest, spec, arguments, reply);
            case SUBSCRIBE -> subscribe(client, spec, arguments, reply);
            case WATCH -> transactions.watch(guest, arguments, place(client, spec, arguments, reply));
            case UNWATCH, EXEC -> {
                if (route == Route.EXEC && transactions.isForOtherNodes(guest)) {
                    transactions.exec(guest, arguments, place(client, spec, arguments, reply));
                } else {
                    if (endsWatch(client, spec)) {
                        transactions.unwatch(guest);
                    }
                    guest.mayChange();
                    local.request(client.connection(), arguments, reply);
                }
            }
            case HERE, BY_KEYS, SPLIT -> {
                unwatchIfExec(guest, spec);
                guest.mayChange();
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

    private void broadcast(Guest guest, CommandSpec spec, Route route, byte[][] arguments, ReplyWriter reply) {
        Merge merge = Merge.of(spec);
        Consumer<byte[]> place = place(guest.client(), spec, arguments, reply);
        if (route == Route.ALL_SLOTS) {
            new AllSlots(guest, peers, arguments, merge, place).start();
        } else {
            new Everywhere(guest, peers, arguments, merge, place).start();
        }
    }

    private void scan(Guest guest, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        long cursor;
        try {
            cursor = ScanOptions.cursor(arguments[1]);
        } catch (CommandException e) {
            local.reject(guest.client(), spec, reply, e.getMessage());
            return;
        }
        new KeyScan(guest, arguments, place(guest.client(), spec, arguments, reply)).start(cursor);
    }

    /** Runs a command on the node of its first key, on a connection that no other client uses meanwhile. */
    private void alone(Guest guest, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        Client client = guest.client();
        byte[][] keys = spec.keys(arguments);
        if (keys == null || keys.length == 0) {
            local.request(client.connection(), arguments, reply);
            return;
        }
        Consumer<byte[]> place =
                advice.onCrossSlot(Dispatcher.couldCrossSlots(spec), place(client, spec, arguments, reply));
        boolean blocks = spec.is(Flag.BLOCKING);
        Request request = new Request(guest, arguments, KeySlot.of(keys[0]), spec.is(Flag.READONLY), late -> {
                    if (blocks) {
                        client.blocked(null);
                        client.connection().resume(nothing -> {});
                    }
                    place.accept(late);
                })
                .alone()
                .of(spec);
        if (blocks) { // a client that goes away must not get an element
            client.blocked(ELSEWHERE);
            client.connection().block(request::abandon);
        }
        guest.submit(request);
    }

    /** Subscribes here, since every node passes published messages on. Only keyspace events must be fetched. */
    private void subscribe(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        boolean isForEvents = false;
        for (int i = 1; i < arguments.length; i++) {
            isForEvents |= EventFeed.concerns(arguments[i], spec.channelUse() == ChannelUse.SUBSCRIBE_PATTERN);
        }
        Connection connection = client.connection();
        if (isForEvents && !events.isHeardBy(client)) {
            connection.suspend(() -> events.remove(client));
            events.add(client, () -> connection.retry(arguments));
        } else {
            local.request(connection, arguments, reply);
        }
    }
}
