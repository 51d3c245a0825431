package dev.rondo.membership.bus;

import dev.rondo.membership.bus.ClusterBootstrap.Contact;
import dev.rondo.membership.proto.Hello;
import dev.rondo.runtime.NodeRuntime;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jgroups.Address;
import org.jgroups.Event;
import org.jgroups.Message;
import org.jgroups.PhysicalAddress;
import org.jgroups.View;
import org.jgroups.conf.ClassConfigurator;
import org.jgroups.protocols.PingData;
import org.jgroups.protocols.PingHeader;
import org.jgroups.protocols.TCPPING;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.Responses;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the other nodes through static addresses. One correct address is enough. When a new node asks a member, the
 * member passes the new node's address to the coordinator. With plain {@code TCPPING}, the coordinator would not know
 * where to send its answer, and a node with only another member as its seed would wait for seconds.
 *
 * <p>A starting node asks until it finds a cluster, or until {@link ClusterBootstrap} decides that it must found one.
 * Meanwhile it tells those who ask it of one another. Otherwise each node with a lower address than all seeds would
 * found a cluster of its own.
 *
 * <p>Nodes with another protocol version, cluster name or secret are strangers. A node believes only the strangers that
 * it has called itself, so no other stranger can make it give up.
 *
 * <p>Plain {@code TCPPING} fails {@code SeedDiscoveryTest} and {@code ClusterTest.onlyNodesWithTheSecretFormACluster}.
 *
 * <p>Public because JGroups creates it by reflection; not for other use.
 */
public final class SeedDiscovery extends TCPPING {

    private static final Logger LOG = LoggerFactory.getLogger(SeedDiscovery.class);

    /**
     * Each question and each answer takes a thread. With much shorter rounds, nodes that are short of processor time
     * ask faster than they answer, and start hundreds of threads.
     */
    private static final int ROUND_MS = 250;
    /** The JVM keeps addresses for longer, 30 s by default. */
    private static final int LOOKUP_INTERVAL_MS = 5_000;

    private static final long NS_PER_MS = 1_000_000;
    /** Maximum number of strangers that are considered in a round. */
    private static final int MAX_STRANGERS = 64;

    private static final String CLIENT_PORT = "serves clients on that port; --join needs its bus port, which is the"
            + " client port plus 10000 unless cluster-port is set";

    private List<String> seeds = List.of();
    private int waitRounds;
    private volatile boolean isSearching;
    /** Nodes of other clusters that have refused this one since the last round of a search. */
    private final Map<PhysicalAddress, Contact> strangers = new ConcurrentHashMap<>();

    /** The starting nodes that have asked this one during its own search. */
    private final Map<PhysicalAddress, Asker> askers = new ConcurrentHashMap<>();

    private final RateLimitedWarning callers =
            new RateLimitedWarning(NodeRuntime.system(), LOG, "refused callers that belong to another cluster");
    private final RateLimitedWarning called =
            new RateLimitedWarning(NodeRuntime.system(), LOG, "ignoring nodes that belong to another cluster");
    private final RateLimitedWarning clientPorts =
            new RateLimitedWarning(NodeRuntime.system(), LOG, "ignoring wrong addresses of nodes");
    private @Nullable Future<?> lookups;
    /** Nodes that were also starting when this one founded a cluster. */
    private volatile List<Address> awaited = List.of();

    private record Asker(PingData node, long atNs) {}

    /** Called by JGroups. */
    public SeedDiscovery() {
        setId(ClassConfigurator.getProtocolId(TCPPING.class));
    }

    /**
     * Sets the nodes to look for.
     *
     * @param others the seeds without this node itself
     * @param waitMs how long to wait for nodes that accept no connections
     */
    void look(List<String> others, int waitMs) {
        seeds = others;
        waitRounds = Math.max(1, waitMs / ROUND_MS);
    }

    @Override
    public void start() throws Exception {
        super.start();
        lookups = timer.scheduleWithFixedDelay(
                this::lookUpSeeds, LOOKUP_INTERVAL_MS, LOOKUP_INTERVAL_MS, TimeUnit.MILLISECONDS, true);
    }

    @Override
    public void stop() {
        if (lookups != null) {
            lookups.cancel(false);
        }
        super.stop();
    }

    /**
     * Looks up the host names of the seeds again, because a restarted pod of Kubernetes has the same name but another
     * address. JGroups itself repeats only lookups that failed, and does so on threads that must not wait.
     */
    void lookUpSeeds() {
        Set<PhysicalAddress> places = new HashSet<>();
        Util.parseCommaDelimitedHostsInto(
                places, new ArrayList<>(), initial_hosts_str, default_port, port_range, stack_type);
        if (!places.isEmpty()) {
            initial_hosts = places;
            initial_hosts_set_programmatically = true; // JGroups repeats no lookup from here on
        }
    }

    /** Number of nodes that started together with this one and have not joined yet. */
    int awaited(View present) {
        return (int)
                awaited.stream().filter(node -> !present.containsMember(node)).count();
    }

    /** At the start, waits for a coordinator. Later, when JGroups looks for separate views to merge, only asks. */
    @Override
    public Responses findMembers(List<Address> members, boolean initial, boolean async, long timeoutMs) {
        if (!initial) {
            return super.findMembers(members, false, async, timeoutMs);
        }
        List<PhysicalAddress> places = new ArrayList<>(initial_hosts);
        places.addAll(dynamic_hosts); // known when this node rejoins
        int known = Math.max(seeds.size(), dynamic_hosts.size());
        if (known == 0) {
            return thisNodeLeads();
        }
        BusSocketFactory sockets = (BusSocketFactory) getSocketFactory();
        ClusterBootstrap arrivals = new ClusterBootstrap(local_addr, known, waitRounds, sockets::reaches);
        isSearching = true;
        try {
            return search(arrivals, places, members, async);
        } finally {
            isSearching = false;
            strangers.clear();
            askers.clear();
        }
    }

    private Responses search(
            ClusterBootstrap arrivals, List<PhysicalAddress> places, List<Address> members, boolean async) {
        while (true) {
            Responses found = ask(members, async);
            List<Contact> heard = new ArrayList<>(strangers.values());
            strangers.clear();
            for (PingData each : found) {
                if (each.isCoord()) {
                    return found;
                }
                if (each.getPhysicalAddr() != null && !each.getAddress().equals(local_addr)) {
                    heard.add(new Contact(each.getPhysicalAddr(), each.getAddress(), "", false));
                }
            }
            switch (arrivals.decide(heard, places)) {
                case ASK_AGAIN -> LOG.trace("nobody has a cluster yet; asking again");
                case BEGIN -> {
                    awaited = arrivals.companions().stream().map(Contact::node).toList();
                    if (awaited.isEmpty()) {
                        LOG.info("none of {} answers yet; going on without them and looking on", seeds);
                    }
                    return thisNodeLeads();
                }
                case GIVE_UP -> throw new StrangersException(arrivals.stranger());
            }
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while it looked for its cluster");
            }
        }
    }

    /** Runs one round: asks all nodes, and waits until one of them knows a cluster or the round is over. */
    private Responses ask(List<Address> members, boolean async) {
        long endNs = System.nanoTime() + ROUND_MS * NS_PER_MS;
        Responses found = super.findMembers(members, true, async, ROUND_MS);
        found.waitFor(ROUND_MS);
        while (!found.isDone()
                && System.nanoTime() < endNs
                && !Thread.currentThread().isInterrupted()) {
            LockSupport.parkNanos(endNs - System.nanoTime());
        }
        return found.done();
    }

    /** A response that makes JGroups found a cluster at once. */
    private Responses thisNodeLeads() {
        return new Responses(true).addResponse(self(true), true).done();
    }

    private PingData self(boolean leads) {
        Object place = down(new Event(Event.GET_PHYSICAL_ADDRESS, local_addr));
        return new PingData(local_addr, true, null, (PhysicalAddress) place).coord(leads);
    }

    /**
     * Answers a member's regular search for other views with this node alone. All other requests get the whole view.
     * The asking node sends the id of its view to each node in each answer. So whole views would make the traffic of a
     * cluster at rest grow with the third power of its size.
     */
    @Override
    protected @Nullable Object handle(PingHeader header, Message message) {
        if (isSearching && header.type() == PingHeader.GET_MBRS_REQ && header.initialDiscovery()) {
            introduce(message);
        }
        PingData member = searchingMember(header, message);
        if (member == null) {
            return super.handle(header, message);
        }
        addDiscoveryResponseToCaches(member.getAddress(), member.getLogicalName(), member.getPhysicalAddr());
        addResponse(member, false); // MERGE3 then sends the id of this node's view to the member
        sendDiscoveryResponse(List.of(self(is_coord)), message.getSrc());
        return null;
    }

    /**
     * Names only nodes that have asked lately. If seeds passed on what they are told, they could keep a dead one alive.
     */
    private void introduce(Message request) {
        List<PingData> senders = readPingData(request.getArray(), request.getOffset(), request.getLength());
        PhysicalAddress place = senders == null ? null : senders.get(0).getPhysicalAddr();
        if (place == null) {
            return;
        }
        addDiscoveryResponseToCaches(request.getSrc(), null, place);
        long nowNs = System.nanoTime();
        askers.put(place, new Asker(new PingData(request.getSrc(), false, null, place), nowNs));
        askers.values().removeIf(each -> nowNs - each.atNs > ClusterBootstrap.LOST_ROUNDS * ROUND_MS * NS_PER_MS);
        List<PingData> others = askers.values().stream()
                .map(Asker::node)
                .filter(each -> !each.getAddress().equals(request.getSrc()))
                .toList();
        if (!others.isEmpty()) {
            sendDiscoveryResponse(others, request.getSrc());
        }
    }

    /** The sender, if it is a member that only searches for other views; null if it may need addresses. */
    private @Nullable PingData searchingMember(PingHeader header, Message message) {
        View present = view;
        if (header.type() != PingHeader.GET_MBRS_REQ
                || header.initialDiscovery()
                || present == null
                || !present.containsMember(message.getSrc())) {
            return null;
        }
        List<PingData> senders = readPingData(message.getArray(), message.getOffset(), message.getLength());
        return senders != null && senders.get(0).mbrs() == null ? senders.get(0) : null;
    }

    @Override
    public void discoveryRequestReceived(Address sender, String name, PhysicalAddress address) {
        super.discoveryRequestReceived(sender, name, address);
        if (address != null && view != null && !is_coord && !view.containsMember(sender)) {
            sendDiscoveryResponse(List.of(new PingData(sender, false, name, address)), view.getCoord());
        }
    }

    // ---- other clusters --------------------------------------------------------------------------------------------

    /** Adds to an answer what the {@link ClusterBootstrap} of a stranger need to know of this node. */
    Hello withPresence(Hello answer) {
        Hello.Builder presence = answer.toBuilder().setIsMember(is_server);
        if (local_addr instanceof UUID self) {
            presence.setAddressHigh(self.getMostSignificantBits()).setAddressLow(self.getLeastSignificantBits());
        }
        return presence.build();
    }

    /** Number of calls that this member has refused because of their protocol version, cluster name or secret. */
    long refusedCalls() {
        return callers.count();
    }

    /** Only counts and logs, because anybody can claim anything here. */
    void refusedCaller(InetAddress caller, String difference) {
        if (is_server) {
            callers.happened("a node at " + caller.getHostAddress() + ", which " + difference);
        }
    }

    /** Called when a node that this one has called is a stranger. */
    void refusedBy(IpAddress place, Hello answer, String difference) {
        if (isSearching && strangers.size() < MAX_STRANGERS) {
            UUID node = new UUID(answer.getAddressHigh(), answer.getAddressLow());
            strangers.put(place, new Contact(place, node, difference, answer.getIsMember()));
        }
        if (is_server) {
            called.happened("the node at " + place + ", which " + difference);
        }
    }

    /** Called when an address that this node has called is a port for clients. That counts like a running stranger. */
    void metClientPort(IpAddress place) {
        if (isSearching && strangers.size() < MAX_STRANGERS) {
            strangers.put(place, new Contact(place, new UUID(0, 0), CLIENT_PORT, true));
        }
        if (is_server) {
            clientPorts.happened("the node at " + place + " " + CLIENT_PORT);
        }
    }

    /** Thrown when a node finds no node of its own cluster, but one of another cluster. */
    static final class StrangersException extends RuntimeException {
        private static final long serialVersionUID = 1;

        StrangersException(Contact stranger) {
            super("the node at " + stranger.place() + " " + stranger.difference());
        }
    }
}
