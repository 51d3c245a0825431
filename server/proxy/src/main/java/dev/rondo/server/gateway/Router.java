package dev.rondo.server.gateway;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.command.Errors;
import dev.rondo.server.dispatch.Node;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.keyspace.Keyspace;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.net.Connection;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The nodes of the cluster, as one event loop of the gateway uses them: who serves a slot, and the connections. All
 * clients of the loop share one connection to each node. Requests that can take long get exclusive links.
 * Confined to its event loop.
 */
final class Router {
    private static final long TICK_MS = 200;
    /** Number of unused links to one node that may stay for long. */
    private static final int MAX_IDLE_LINKS = 16;

    private static final long IDLE_TIMEOUT_NS = 60_000_000_000L;
    /** Further links stay this long, so that a varying load does not cause a TLS handshake for each request. */
    private static final long SURPLUS_TIMEOUT_NS = 5_000_000_000L;

    private final NodeRuntime runtime;
    private final Node node;
    private final Topology topology;
    private final LinkFactory linkFactory;
    private final GatewayStats stats;
    private final Keyspace keyspace;
    private final Map<NodeId, Link> shared = new HashMap<>();
    private final Map<NodeId, Deque<Link>> idle = new HashMap<>();
    private final Set<Link> all = new HashSet<>();
    /** The last known node of each slot. It only tells that a route has changed. */
    private final @Nullable Member[] owners = new Member[KeySlot.SLOTS];

    private final Map<Integer, Long> lostSinceNs = new HashMap<>();
    private long routingVersion;
    private long turns;
    private boolean ticks;

    Router(Node node, Topology topology, GatewayStats stats) {
        this.runtime = node.runtime();
        this.node = node;
        this.topology = topology;
        this.linkFactory = new LinkFactory(runtime, topology, stats);
        this.stats = stats;
        this.keyspace = node.databases().get(0);
    }

    GatewayStats stats() {
        return stats;
    }

    /** A number that no other turn on these links has; see {@link dev.rondo.server.client.LinkHeaders}. */
    long nextTurn() {
        return turns++;
    }

    /** Whether a request can have keys of several slots. It does not matter whether this node could run it. */
    boolean mayCrossSlots() {
        return node.allowsSeveralSlots();
    }

    Member self() {
        return topology.self();
    }

    List<Member> members() {
        return topology.members();
    }

    Collection<Member> knownMembers() {
        return topology.knownMembers();
    }

    // ---- who serves a slot ----

    /**
     * The node that serves a slot; null if there is none. Each request asks anew. A former owner may be stopping, and a
     * write that is in flight when it closes ends the client's connection.
     */
    @Nullable Member ownerOf(int index) {
        Slot slot = keyspace.slot(index);
        Member owner = slot.isServed() || node.ownership().isDue(slot) ? topology.self() : elsewhere(index);
        Member before = owners[index];
        owners[index] = owner;
        if (!Objects.equals(owner, before)) {
            lostSinceNs.remove(index);
            if (before != null) {
                routingVersion++;
            }
        }
        if (owner == null) {
            lostSinceNs.computeIfAbsent(index, slotIndex -> runtime.nanoTime());
        }
        return owner;
    }

    /** Whether this node serves a slot, or is about to. */
    boolean isLocal(int index) {
        Member owner = ownerOf(index);
        return owner != null && isSelf(owner);
    }

    /**
     * Groups slots by their nodes. If some have no node, returns only those. So FLUSHALL does not begin while it can't
     * finish.
     */
    List<BitSet> slotsByNode(BitSet slots) {
        Map<NodeId, BitSet> slotsByNode = new HashMap<>();
        BitSet unserved = new BitSet();
        slots.stream().forEach(slot -> {
            Member owner = topology.ownerOf(slot);
            BitSet share = owner == null ? unserved : slotsByNode.computeIfAbsent(owner.id(), id -> new BitSet());
            share.set(slot);
        });
        return unserved.isEmpty() ? List.copyOf(slotsByNode.values()) : List.of(unserved);
    }

    private @Nullable Member elsewhere(int index) {
        Member owner = topology.ownerOf(index);
        return owner == null || isSelf(owner) ? null : owner;
    }

    /**
     * Confirms that a node has sent a request for a slot back. It runs requests that follow the confirmation, while
     * those of other clients before it still come back. So all clients must wait for their replies first.
     */
    void confirm(Link link, int slot) {
        if (link.again(slot)) {
            routingVersion++;
        }
    }

    /** Changes when a request that is sent now could overtake one in flight, which may come back. */
    long routingVersion() {
        return routingVersion;
    }

    boolean isSelf(Member member) {
        return member.id().equals(topology.self().id());
    }

    boolean isReachable(Member member) {
        return topology.members().stream()
                .anyMatch(each -> each.id().equals(member.id()) && each.incarnation() == member.incarnation());
    }

    /** Whether the slot of a request has had no node for so long that its client need not wait. */
    boolean isLost(ForwardedRequest request, long nowNs) {
        if (request.slot < 0) {
            return false;
        }
        Long sinceNs = lostSinceNs.get(request.slot);
        return sinceNs != null && nowNs - sinceNs > ProxySession.RETRY_TIMEOUT_NS;
    }

    /** Why a request can't be sent. */
    String problem(ForwardedRequest request) {
        Member member = request.node() != null ? request.node() : ownerOf(request.slot);
        if (member == null) {
            return Errors.SLOT_NOT_SERVED;
        }
        Link own = request.exclusiveLink();
        Link link = own != null ? own : shared.get(member.id());
        return "ERR The node " + member.address() + " can't be reached: "
                + (link == null ? "there is no connection" : link.reason());
    }

    // ---- connections ----

    /** The connection for a request, which may not be ready yet; null if there can be none now. */
    @Nullable Link linkFor(ForwardedRequest request, Connection near) {
        Link own = request.exclusiveLink();
        if (own != null && (!own.isClosed() || request.isWatchLost())) {
            return own;
        }
        Member member = request.node() != null ? request.node() : ownerOf(request.slot);
        if (member == null) {
            return null;
        }
        if (!request.isExclusive()) {
            return sharedLink(member, near);
        }
        Link link = takeIdle(member);
        if (link == null && !linkFactory.isSaturated(member)) {
            link = open(member, false, near);
        }
        request.exclusiveLink(link);
        return link;
    }

    private Link sharedLink(Member member, Connection near) {
        Link link = shared.get(member.id());
        if (link == null || link.isClosed() || link.member.incarnation() != member.incarnation()) {
            link = open(member, true, near);
            shared.put(member.id(), link);
        }
        return link;
    }

    private @Nullable Link takeIdle(Member member) {
        Deque<Link> links = idle.get(member.id());
        if (links == null) {
            return null;
        }
        Link link = links.pollLast();
        while (link != null && (link.isClosed() || link.member.incarnation() != member.incarnation())) {
            link.close("the node has restarted");
            link = links.pollLast();
        }
        return link;
    }

    private Link open(Member member, boolean isShared, Connection near) {
        Link link = linkFactory.open(member, isShared, near);
        all.add(link);
        if (!ticks) {
            ticks = true;
            near.loop().scheduleWithFixedDelay(this::tick, TICK_MS, TICK_MS, TimeUnit.MILLISECONDS);
        }
        return link;
    }

    /** Takes back a connection that only one request has used. */
    void release(Link link) {
        link.released(runtime.nanoTime());
        if (!link.isClosed()) {
            idle.computeIfAbsent(link.member.id(), id -> new ArrayDeque<>()).add(link);
        }
    }

    /** Closes the connections to nodes that are gone, so that their requests go on, and those that nobody needs. */
    private void tick() {
        long nowNs = runtime.nanoTime();
        all.removeIf(Link::isClosed);
        Set<Identity> reachable = topology.members().stream().map(Identity::of).collect(Collectors.toSet());
        for (Link link : new ArrayList<>(all)) {
            if (!reachable.contains(Identity.of(link.member))) {
                link.close("it is down or cut off");
            }
        }
        for (Deque<Link> links : idle.values()) {
            while (!links.isEmpty()
                    && nowNs - links.element().usedAtNs()
                            > (links.size() > MAX_IDLE_LINKS ? SURPLUS_TIMEOUT_NS : IDLE_TIMEOUT_NS)) {
                links.remove().close("nobody uses it");
            }
        }
    }
}
