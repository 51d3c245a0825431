package dev.rondo.server.gateway;

import dev.rondo.membership.Member;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.Connection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens links, and pauses after those that a node has not let in. The pause doubles with each failure. So a lasting
 * refusal does not keep both nodes busy with handshakes. Confined to one event loop at a time.
 */
final class LinkFactory {
    private static final Logger log = LoggerFactory.getLogger(LinkFactory.class);
    private static final long INITIAL_BACKOFF_NS = 20_000_000;
    private static final int MAX_DOUBLINGS = 5;
    /** A node that dies leaves the cluster before there are this many failures. */
    private static final int FAILURES_TO_LOG = 10;

    /** A node drops its oldest handshakes if it has too many. Hundreds of clients can need a link at once. */
    private static final int MAX_HANDSHAKES_PER_NODE = 8;

    /** The last of {@code count} links to one node that have failed in a row. */
    private record Failure(Link link, int count, long atNs) {
        boolean isRecent(long nowNs) {
            return nowNs - atNs < INITIAL_BACKOFF_NS << Math.min(MAX_DOUBLINGS, count - 1);
        }
    }

    private final NodeRuntime runtime;
    private final Topology topology;
    private final GatewayStats stats;
    private final Map<Member, Failure> failures = new HashMap<>();
    private final Set<Link> connecting = new HashSet<>();

    LinkFactory(NodeRuntime runtime, Topology topology, GatewayStats stats) {
        this.runtime = runtime;
        this.topology = topology;
        this.stats = stats;
    }

    /**
     * Begins to connect to a node, on the event loop of the client {@code near}. During a pause, returns the closed
     * link that has caused it.
     *
     * @param isShared whether many clients use the connection at the same time
     */
    Link open(Member member, boolean isShared, Connection near) {
        Failure last = failures.get(member);
        if (last != null && last.isRecent(runtime.nanoTime())) {
            return last.link;
        }
        boolean isToThisNode = member.id().equals(topology.self().id());
        Link link = new Link(runtime, this, member, isToThisNode, isShared);
        link.connect(near, topology.transportTo(member));
        connecting.add(link);
        stats.links.increment();
        return link;
    }

    /** Whether further exclusive links to a node must wait. */
    boolean isSaturated(Member member) {
        return connecting.stream().filter(link -> link.member.equals(member)).count() >= MAX_HANDSHAKES_PER_NODE;
    }

    /** Why a node has not let a link in yet. */
    String problem(Member member) {
        Failure last = failures.get(member);
        return last == null ? "it does not answer yet" : last.link.reason();
    }

    /** Called when a node has let a link in. */
    void admitted(Link link) {
        connecting.remove(link);
        failures.remove(link.member);
    }

    /** Called when a link has ended. {@code hasFailed} means that its node has not let it in. */
    void closed(Link link, boolean hasFailed) {
        connecting.remove(link);
        stats.links.decrement();
        if (hasFailed) {
            stats.failedLinks.increment();
        }
        Failure last = failures.get(link.member);
        if (!hasFailed
                || last != null && last.isRecent(runtime.nanoTime())) { // links that were opened together count once
            return;
        }
        int count = last == null ? 1 : last.count + 1;
        failures.keySet().retainAll(topology.members());
        failures.put(link.member, new Failure(link, count, runtime.nanoTime()));
        if (count == FAILURES_TO_LOG) {
            log.warn("The gateway can't connect to {}: {}", link.member.address(), link.reason());
        }
    }
}
