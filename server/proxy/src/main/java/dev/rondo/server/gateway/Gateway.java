package dev.rondo.server.gateway;

import dev.rondo.membership.Identity;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.config.Config;
import dev.rondo.server.dispatch.Dispatcher;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.dispatch.NodeParts;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountMessage;
import dev.rondo.server.metrics.InfoSection;
import dev.rondo.server.metrics.InfoSections;
import dev.rondo.server.net.RequestHandler;
import dev.rondo.server.transport.Purpose;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The gateway of one node: a port at which the whole cluster looks like one plain server. Every node of a sharded
 * cluster has this object, because it tells the gateways of other nodes its subscribers. Thread-safe.
 */
public final class Gateway {
    public static final long TICK_MS = 200;

    /** The channels of all other nodes may take this fraction of the heap: 1/32. */
    private static final int PARTS_OF_HEAP = 32;

    private final NodeRuntime runtime;
    private final Topology topology;
    private final NodeParts parts;
    private final GatewayStats stats = new GatewayStats();
    private final KeyspaceEventRelay events;
    private final SubscriberCounts subscribers;

    public Gateway(Topology topology, NodeParts parts) {
        this.runtime = parts.runtime();
        this.topology = topology;
        this.parts = parts;
        this.events = new KeyspaceEventRelay(runtime, topology, stats, parts.broker());
        this.subscribers = new SubscriberCounts(
                runtime,
                parts.broker(),
                new OtherNodes(topology),
                parts.config().get(Config.GATEWAY_PORT) > 0,
                Runtime.getRuntime().maxMemory() / PARTS_OF_HEAP);
    }

    /** Begins to exchange the numbers of subscribers with the other nodes. */
    public void countSubscribers() {
        parts.broker().remote(subscribers);
        topology.transport()
                .receive(
                        Purpose.SUBSCRIBERS,
                        (from, message, length) ->
                                subscribers.received(from, CountMessage.parser().parseFrom(message, 0, length)));
    }

    /** Must be called every {@link #TICK_MS}, by one thread. */
    public void tick() {
        subscribers.tick();
    }

    /** Creates the handler of one event loop for the clients of the gateway. */
    public RequestHandler newHandler() {
        Node node = parts.node().get();
        return new GatewayHandler(
                node,
                new Router(node, topology, stats),
                events,
                subscribers,
                new CrossSlotHint(parts.config().get(Config.COMMIT_MODE)));
    }

    /** Creates the handler of one event loop for cluster clients. It needs the links of a gateway for former slots. */
    public RequestHandler newClusterHandler() {
        Node node = parts.node().get();
        Dispatcher dispatcher = new Dispatcher(node);
        dispatcher.formerSlotInterceptor(
                new FormerSlotForwarder(runtime, dispatcher, topology, new Router(node, topology, stats)));
        return dispatcher;
    }

    /** Adds the section of INFO. */
    public void addTo(InfoSections info) {
        info.add(InfoSection.of("Gateway", stats::write));
    }

    private record OtherNodes(Topology topology) implements SubscriberCounts.Peers {
        @Override
        public Set<Identity> reachable() {
            return topology.members().stream()
                    .filter(member -> !member.id().equals(topology.self().id()))
                    .map(Identity::of)
                    .collect(Collectors.toSet());
        }

        @Override
        public void send(Identity to, CountMessage message) {
            byte[] bytes = message.toByteArray();
            topology.transport().send(to.id(), Purpose.SUBSCRIBERS, bytes, bytes.length);
        }
    }
}
