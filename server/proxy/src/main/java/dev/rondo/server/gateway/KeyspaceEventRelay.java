package dev.rondo.server.gateway;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Guard;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.net.Connection;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The keyspace events of all other nodes, for the clients of this gateway. A node tells only its own subscribers, so
 * the gateway subscribes on each of them while it has a client that listens. Thread-safe.
 */
final class KeyspaceEventRelay {
    private static final Logger log = LoggerFactory.getLogger(KeyspaceEventRelay.class);
    private static final List<String> PREFIXES = List.of("__key", "__subkey");
    private static final long TICK_MS = 20;
    /** Maximum time for which a client waits for the other nodes. */
    private static final long SUBSCRIBE_TIMEOUT_NS = 2_000_000_000L;

    /** A client that has not subscribed yet, because events of other nodes would still be missing. */
    private record Waiting(Runnable action, long sinceNs) {}

    private final NodeRuntime runtime;
    private final Topology topology;
    private final LinkFactory linkFactory;
    private final Broker broker;
    private final Map<Client, Boolean> listeners = new HashMap<>(); // this field and the next ones are guarded by this
    private final List<Waiting> waiting = new ArrayList<>();
    private @Nullable Connection near; // its event loop runs the relay; null while nobody listens

    /** The connections, and whether the node sends its events. Confined to the event loop of the relay. */
    private final Map<NodeId, Source> sources = new HashMap<>();

    KeyspaceEventRelay(NodeRuntime runtime, Topology topology, GatewayStats stats, Broker broker) {
        this.runtime = runtime;
        this.topology = topology;
        this.linkFactory = new LinkFactory(runtime, topology, stats);
        this.broker = broker;
    }

    /** Whether a channel or pattern can be one of keyspace events. */
    static boolean concerns(byte[] name, boolean isPattern) {
        String text = Ascii.string(name);
        int literal = 0;
        while (literal < text.length() && (!isPattern || "*?[\\".indexOf(text.charAt(literal)) < 0)) {
            literal++;
        }
        String start = text.substring(0, literal);
        boolean hasWildcard = literal < text.length();
        return PREFIXES.stream()
                .anyMatch(prefix -> start.startsWith(prefix) || hasWildcard && prefix.startsWith(start));
    }

    // ---- clients ----

    synchronized boolean hasListener(Client client) {
        return listeners.containsKey(client);
    }

    /** Adds a client. Runs the action when all nodes send their events, or after a while. */
    synchronized void add(Client client, Runnable whenReady) {
        listeners.put(client, true);
        waiting.add(new Waiting(whenReady, runtime.nanoTime()));
        if (near == null) {
            near = client.connection();
            near.loop().execute(this::tick);
        }
    }

    synchronized void remove(Client client) {
        listeners.remove(client);
    }

    // ---- the event loop of the relay ----

    private void tick() {
        // Close the sources before the relay ends. Afterwards, another event loop may restart it.
        if (!hasListeners()) {
            sources.values().forEach(source -> source.link.close("nobody listens"));
            sources.clear();
        }
        Connection home = home();
        if (home == null) {
            return;
        }
        Guard.run(log, "The keyspace events of other nodes can't be followed", () -> follow(home));
        home.loop().schedule(this::tick, TICK_MS, TimeUnit.MILLISECONDS);
    }

    private synchronized boolean hasListeners() {
        return !listeners.isEmpty();
    }

    /** Returns {@link #near}. Ends the relay first if it has no listeners and no sources, and then returns null. */
    private synchronized @Nullable Connection home() {
        if (listeners.isEmpty() && sources.isEmpty()) {
            near = null;
            waiting.clear();
        }
        return near;
    }

    private void follow(Connection home) {
        Set<Member> others = new HashSet<>(topology.members());
        others.removeIf(member -> member.id().equals(topology.self().id()));
        Set<Identity> present = Identity.ofAll(others);
        for (Iterator<Source> each = sources.values().iterator(); each.hasNext(); ) {
            Source source = each.next();
            if (source.link.isClosed() || !present.contains(Identity.of(source.link.member))) {
                each.remove();
                source.link.close("it is down or cut off");
            }
        }
        boolean isComplete = true;
        for (Member member : others) {
            Source source =
                    sources.computeIfAbsent(member.id(), id -> new Source(linkFactory.open(member, false, home)));
            source.subscribe();
            isComplete &= source.isOpen;
        }
        release(isComplete);
    }

    private void release(boolean isComplete) {
        List<Waiting> ready = new ArrayList<>();
        long nowNs = runtime.nanoTime();
        synchronized (this) {
            for (Waiting each : waiting) {
                if (isComplete || nowNs - each.sinceNs > SUBSCRIBE_TIMEOUT_NS) {
                    ready.add(each);
                }
            }
            waiting.removeAll(ready);
        }
        ready.forEach(each -> each.action.run());
    }

    /** One node's events. */
    private final class Source implements Link.ReplyHandler {
        final Link link;
        private boolean isAsked;
        boolean isOpen;

        Source(Link link) {
            this.link = link;
            link.pushes(this);
        }

        void subscribe() {
            if (!isAsked && link.isReady()) {
                isAsked = true;
                link.send(this, Link.RONDO, Ascii.bytes("EVENTS"));
            }
        }

        @Override
        public void replied(byte[] bytes, int from, int to) {
            if (bytes[from] != '*') {
                isOpen = bytes[from] == '+';
                return;
            }
            List<byte[]> parts = EncodedReplies.elements(Arrays.copyOfRange(bytes, from, to));
            if (parts.size() == 4) { // pmessage, pattern, channel, message
                broker.deliverEventOfOtherNode(EncodedReplies.text(parts.get(2)), EncodedReplies.text(parts.get(3)));
            }
        }

        @Override
        public void replyIsTooLarge() {} // only this event is lost

        @Override
        public void lost(String reason, boolean wasSent) {
            isOpen = false;
        }
    }
}
