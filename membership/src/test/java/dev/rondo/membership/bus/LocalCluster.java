package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.NodeId;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.SimulatedCluster;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ConditionTimeoutException;
import org.jspecify.annotations.Nullable;

/** Real nodes on real buses in one process. The servers behind them hold no data: copies and handovers take no time. */
final class LocalCluster implements AutoCloseable {

    /** For slow machines; what must be quick is shown by what it does not wait for. */
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static final AtomicLong INCARNATIONS = new AtomicLong(1);

    // The bus ports and claims are those of the server's FreePorts, so tests of both can run at the same time.
    private static final int LOWEST_PORT = 21_000;
    private static final int BLOCK_PORTS = 400;
    private static final int BLOCKS = 23;
    private static final int CLAIM_OFFSET = 300;

    private final Map<NodeId, FakeServer> running = new ConcurrentHashMap<>();
    private final List<Socket> claims = new ArrayList<>();
    final Queue<Throwable> failures = new ConcurrentLinkedQueue<>();

    /** A node that keeps the rules of tables; its state is guarded by the whole cluster's lock. */
    final class FakeServer implements ClusterListener {
        final SimulatedCluster.Node node;
        final Queue<String> refusals = new ConcurrentLinkedQueue<>();
        final AtomicInteger confirmations = new AtomicInteger();
        /** So many of the next calls fail, before they have done anything. */
        final AtomicInteger failuresToCome = new AtomicInteger();

        volatile List<Member> seen = List.of();
        volatile Set<Identity> suspects = Set.of();
        final Set<Identity> everSuspected = ConcurrentHashMap.newKeySet();
        /** The suspects at the moment when the last member was gone. */
        volatile Set<Identity> suspectsAtLastView = Set.of();

        volatile @Nullable Cluster cluster;

        FakeServer(Member member) {
            node = new SimulatedCluster.Node(member);
        }

        NodeId id() {
            return node.member.id();
        }

        SlotTable table() {
            return cluster().table();
        }

        Cluster cluster() {
            Cluster started = cluster;
            if (started == null) {
                throw new IllegalStateException("not started");
            }
            return started;
        }

        @Override
        public SlotInventory slotInventory() {
            synchronized (LocalCluster.this) {
                return node.report().slotInventory();
            }
        }

        private void mayFail() {
            if (failuresToCome.getAndDecrement() > 0) {
                throw new IllegalStateException("as the test wants");
            }
        }

        @Override
        public void tableChanged(SlotTable previous, SlotTable next) {
            mayFail();
            synchronized (LocalCluster.this) {
                try {
                    node.apply(next);
                    settle();
                } catch (AssertionError e) {
                    failures.add(e);
                }
            }
        }

        @Override
        public void viewChanged(List<Member> reachable) {
            mayFail();
            if (reachable.size() < seen.size()) {
                suspectsAtLastView = suspects;
            }
            seen = reachable;
        }

        @Override
        public void suspected(Set<Identity> members) {
            everSuspected.addAll(members);
            suspects = members;
        }

        @Override
        public void refused(String sentence) {
            refusals.add(sentence);
        }

        @Override
        public void mayBeExcluded() {}

        @Override
        public void membershipConfirmed(long trueAtNs) {
            confirmations.incrementAndGet();
        }
    }

    /** Copies and hands over all that the tables of both sides allow. */
    private synchronized void settle() {
        for (FakeServer from : running.values()) {
            Set<FakeServer> touched = new HashSet<>();
            SimulatedCluster.Node node = from.node;
            for (int slot = node.primary.nextSetBit(0); slot >= 0; slot = node.primary.nextSetBit(slot + 1)) {
                settle(from, slot, touched);
            }
            for (FakeServer server : touched) {
                Cluster cluster = server.cluster;
                if (cluster != null) {
                    cluster.inventoryChanged();
                }
            }
        }
    }

    private void settle(FakeServer from, int slot, Set<FakeServer> touched) {
        SimulatedCluster.Node node = from.node;
        for (Member owner : node.table.owners(slot)) {
            FakeServer to = running.get(owner.id());
            if (to != null && to != from && to.node.table.isOwner(owner.id(), slot) && !to.node.primary.get(slot)) {
                if (!to.node.inSync.get(slot)) {
                    to.node.inSync.set(slot);
                    touched.add(to);
                }
                if (node.table.target(slot).get(0).equals(owner)) {
                    node.handOver(slot, to.node);
                    touched.add(from);
                    touched.add(to);
                }
            }
        }
    }

    /**
     * A bus port p on loopback such that p and p + 100 are free, both below the ports that the kernel gives to outgoing
     * connections. Until {@link #close}, this cluster keeps p + 300 bound. So no test in any JVM gets the same port,
     * even while no node listens on it.
     */
    synchronized int freeBusPort() throws IOException {
        ThreadLocalRandom random = ThreadLocalRandom.current();
        for (int tries = 0; tries < 200; tries++) {
            int port = LOWEST_PORT + random.nextInt(BLOCKS) * BLOCK_PORTS + random.nextInt(100);
            if (claim(port + CLAIM_OFFSET) && canBind(port) && canBind(port + 100)) {
                return port;
            }
        }
        throw new IOException("no free pair of ports");
    }

    private boolean claim(int port) throws IOException {
        Socket claim = new Socket();
        try {
            claim.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            claims.add(claim);
            return true;
        } catch (BindException taken) {
            claim.close();
            return false;
        }
    }

    private synchronized void releaseClaims() {
        try {
            for (Socket claim : claims) {
                claim.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static boolean canBind(int port) {
        try (ServerSocket probe = new ServerSocket()) {
            probe.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }

    static BusConfig config(int busPort, List<String> seeds) {
        return BusConfig.of("127.0.0.1", busPort, seeds);
    }

    static Member member(int i, int busPort) {
        Member sample = Samples.member(i);
        return new Member(sample.id(), INCARNATIONS.getAndIncrement(), "127.0.0.1", busPort - 10_000, busPort, "", 1);
    }

    FakeServer start(Member member, BusConfig config) throws IOException {
        return start(member, config, SlotTable.NONE);
    }

    FakeServer start(Member member, BusConfig config, SlotTable known) throws IOException {
        FakeServer server = new FakeServer(member);
        running.put(member.id(), server);
        try {
            server.cluster = join(config, member, known, server);
        } catch (IOException e) {
            running.remove(member.id(), server);
            throw e;
        }
        return server;
    }

    /** Starts nodes one after the other; each knows the first as its seed. */
    List<FakeServer> startNodes(int count) throws IOException {
        return startNodes(count, BusConfig.of("127.0.0.1", 1, List.of()).heartbeatTimeoutMs());
    }

    /** As the other; a silent node is taken for dead after {@code heartbeatMs}. */
    List<FakeServer> startNodes(int count, int heartbeatMs) throws IOException {
        List<FakeServer> servers = new ArrayList<>();
        int firstPort = freeBusPort();
        for (int i = 0; i < count; i++) {
            int port = i == 0 ? firstPort : freeBusPort();
            List<String> seeds = i == 0 ? List.of() : List.of("127.0.0.1:" + firstPort);
            BusConfig config = config(port, seeds);
            servers.add(start(
                    member(i, port),
                    config.withTimeouts(config.joinTimeoutMs(), heartbeatMs, config.reportTimeoutMs())));
        }
        return servers;
    }

    void kill(FakeServer server) {
        running.remove(server.id(), server);
        server.cluster().crash();
    }

    void leave(FakeServer server) {
        running.remove(server.id(), server);
        server.cluster().close();
    }

    /** Whether all these nodes have applied the same table, in which nothing moves and all slots have their owners. */
    synchronized boolean isSettled(List<FakeServer> servers, int replicas) {
        SlotTable table = servers.get(0).table();
        List<Member> members = servers.stream()
                .map(s -> s.node.member)
                .sorted((a, b) -> a.id().compareTo(b.id()))
                .toList();
        int owners = Math.min(replicas, servers.size() - 1) + 1;
        if (!table.members().equals(members)
                || servers.stream().anyMatch(s -> s.node.table.epoch() != table.epoch())
                || servers.stream().anyMatch(s -> !s.cluster().reachable().equals(members))) {
            return false;
        }
        return table.ranges().stream()
                .allMatch(range -> range.owners().size() == owners && !table.isMoving(range.first()));
    }

    synchronized void checkOnePrimaryPerSlot(List<FakeServer> servers) {
        for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
            int at = slot;
            long primaries =
                    servers.stream().filter(s -> s.node.primary.get(at)).count();
            assertEquals(1, primaries, "nodes that serve slot " + slot);
        }
    }

    synchronized void checkAllSlotsAreServed(List<FakeServer> servers) {
        BitSet served = new BitSet();
        servers.forEach(s -> served.or(s.node.primary));
        assertEquals(SlotTable.SLOTS, served.cardinality(), "slots that some node serves");
    }

    @Override
    public void close() {
        running.values().forEach(server -> {
            Cluster cluster = server.cluster;
            if (cluster != null) {
                cluster.close();
            }
        });
        releaseClaims();
        assertEquals(List.of(), List.copyOf(failures));
    }

    /** Waits until the condition is true. */
    static void eventually(Callable<Boolean> condition) {
        await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    /** As {@link #eventually}, but a failure says what each node believes. */
    void reaches(Callable<Boolean> condition) {
        try {
            eventually(condition);
        } catch (ConditionTimeoutException e) {
            StringBuilder text = new StringBuilder(String.valueOf(e.getMessage()));
            for (FakeServer server : running.values()) {
                text.append("%n%s reaches %s; table %d has %s"
                        .formatted(
                                shortIds(List.of(server.node.member)),
                                shortIds(server.seen),
                                server.table().epoch(),
                                shortIds(server.table().members())));
            }
            throw new AssertionError(text.toString(), e);
        }
    }

    private static List<String> shortIds(List<Member> members) {
        return members.stream().map(each -> each.id().hex().substring(0, 4)).toList();
    }

    static Cluster join(BusConfig config, Member self, SlotTable known, ClusterListener listener) throws IOException {
        NodeRuntime runtime = NodeRuntime.system();
        return Cluster.start(runtime, GroupChannel.jgroups(runtime), config, self, known, listener);
    }
}
