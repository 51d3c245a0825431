package dev.rondo.server.gateway;

import static java.util.Objects.requireNonNull;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.client.session.Tracking;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Errors;
import dev.rondo.server.command.Flag;
import dev.rondo.server.command.KeyspacePass;
import dev.rondo.server.command.Routing.ResponsePolicy;
import dev.rondo.server.command.ScanOptions;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.FormerSlotInterceptor;
import dev.rondo.server.resp.ReplyWriter;
import java.util.BitSet;
import java.util.function.Consumer;

/**
 * Runs SCAN, KEYS, FLUSHDB and FLUSHALL of a cluster client as the gateway does, for the slots that this node serves
 * and those that have left it. A client that sends them to all nodes of an outdated map so reaches every slot. While a
 * slot has no node, they are refused, because no node would answer for it. After READONLY, reads of former slots are
 * forwarded too.
 *
 * <p>Confined to one event loop.
 */
final class FormerSlotForwarder implements FormerSlotInterceptor {

    private final NodeRuntime runtime;
    private final Dispatcher dispatcher;
    private final Topology topology;
    private final Router router;

    FormerSlotForwarder(NodeRuntime runtime, Dispatcher dispatcher, Topology topology, Router router) {
        this.runtime = runtime;
        this.dispatcher = dispatcher;
        this.topology = topology;
        this.router = router;
    }

    @Override
    public void noteRequest(Client client, CommandSpec spec) {
        if (concerns(client, spec)) {
            topology.noteClient();
        }
    }

    @Override
    public boolean isNeeded(Client client, CommandSpec spec, byte[][] arguments) {
        return concerns(client, spec) && (topology.hasFormerSlots() || lacksSlots(spec, arguments));
    }

    private static boolean concerns(Client client, CommandSpec spec) {
        return spec.isWholeKeyspace() && mayForward(client) && mayOverlap(spec);
    }

    private static boolean mayForward(Client client) {
        return !client.options().isLocal() && !client.connection().isFromNode();
    }

    /** Whether it does no harm that two nodes answer for a slot. DBSIZE would count its keys twice. */
    private static boolean mayOverlap(CommandSpec spec) {
        ResponsePolicy response = spec.routing().response();
        return switch (Route.of(spec)) {
            case SCAN -> true;
            case ALL_SLOTS -> response == ResponsePolicy.DEFAULT || response == ResponsePolicy.ALL_SUCCEEDED;
            default -> false;
        };
    }

    /** A scan is checked only at its start. If a node fails later, the client's map names it, and it gets an error. */
    private boolean lacksSlots(CommandSpec spec, byte[][] arguments) {
        boolean isStart = Route.of(spec) != Route.SCAN || ScanOptions.cursor(arguments[1]) == 0;
        return isStart && topology.lacksSlots();
    }

    @Override
    public void intercept(Client client, CommandSpec spec, byte[][] arguments, ReplyWriter reply) {
        if (lacksSlots(spec, arguments)) {
            reply.error(Errors.SLOT_NOT_SERVED);
            return;
        }
        boolean isScan = Route.of(spec) == Route.SCAN;
        long cursor = isScan ? ScanOptions.cursor(arguments[1]) : 0;
        BitSet slots = topology.servedAndFormerSlots();
        KeyspacePass pass = requireNonNull(client.request().keyspacePass());
        pass.leaveOutChanged(slots); // a flush may have begun before the first slot left
        if (slots.isEmpty() && pass.hasChanges()) {
            reply.ok();
            return;
        }
        if (slots.isEmpty()) { // the time of the last former slot has just ended
            client.connection().suspend();
            client.connection().retry(arguments);
            return;
        }
        ProxySession session = new ProxySession(runtime, client, router);
        Consumer<byte[]> onReply = suspend(session);
        if (isScan) {
            new ScanRequest(session, arguments, slots, onReply).start(cursor);
        } else {
            new AllSlotsRequest(session, router, arguments, slots, ReplyAggregator.of(spec, session.runtime()), onReply)
                    .start();
        }
    }

    /** Tools such as {@code redis-cli --bigkeys} ask a node about the keys that it has named, and follow no MOVED. */
    @Override
    @SuppressWarnings("ReferenceEquality")
    public boolean interceptsRead(Client client, CommandSpec spec, byte[][] arguments) {
        boolean isPlainRead = spec.is(Flag.READONLY) && Route.of(spec) == Route.BY_KEYS;
        if (!topology.hasFormerSlots() || !isPlainRead || !mayForward(client)) {
            return false;
        }
        if (client.tracking() != Tracking.NONE || client.fence().isUp()) {
            return false; // it would miss invalidations, or overtake a request
        }
        int slot = GatewayHandler.commonSlot(spec, arguments);
        if (slot < 0 || !topology.isFormerWithoutCopy(slot)) {
            return false;
        }
        ProxySession session = new ProxySession(runtime, client, router);
        session.submit(new ForwardedRequest(session, arguments, slot, true, suspend(session)));
        return true;
    }

    /** Returns the receiver of the reply, which resumes the client. */
    private Consumer<byte[]> suspend(ProxySession session) {
        Client client = session.client();
        client.connection().suspend(session::close);
        return answer -> {
            session.close();
            client.connection()
                    .resumeAnswered(late -> dispatcher.answerIntercepted(client, late, to -> to.raw(answer)));
        };
    }
}
