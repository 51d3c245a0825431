package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.LocalCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.Member;
import dev.rondo.membership.MemberState;
import dev.rondo.membership.bus.LocalCluster.FakeServer;
import dev.rondo.membership.placement.Samples;
import dev.rondo.membership.placement.table.SlotTable;
import dev.rondo.membership.security.ClusterSecurity;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(180)
@Tag("slow")
class ClusterTest {

    private static final int NEVER_MS = 300_000;

    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    private static Set<Integer> shares(SlotTable table) {
        Set<Integer> shares = new HashSet<>();
        table.members().forEach(m -> shares.add(table.primarySlots(m.id()).cardinality()));
        return shares;
    }

    @Test
    void aNodeWithoutSeedsIsUpAtOnceAndOwnsEverything() throws IOException {
        int port = cluster.freeBusPort();
        FakeServer one = cluster.start(LocalCluster.member(1, port), LocalCluster.config(port, List.of()));
        eventually(() -> one.table().epoch() > 0);
        assertTrue(one.cluster().isCoordinator());
        assertEquals(SlotTable.SLOTS, one.table().primarySlots(one.id()).cardinality());
        assertEquals(List.of(one.node.member), one.cluster().reachable());
    }

    @Test
    void unreachableSeedsAreNotWaitedForLong() throws IOException {
        List<Integer> ports = List.of(cluster.freeBusPort(), cluster.freeBusPort(), cluster.freeBusPort());
        int middle = ports.stream().sorted().toList().get(1);
        List<String> seeds = ports.stream().map(port -> "127.0.0.1:" + port).toList();
        FakeServer one = cluster.start(LocalCluster.member(1, middle), LocalCluster.config(middle, seeds));
        eventually(() -> one.table().epoch() > 0);
    }

    @Test
    void threeNodesStartedTogetherFormOneClusterWithEqualShares() throws Exception {
        List<FakeServer> servers = startTogether(3, 3);

        eventually(() -> cluster.isSettled(servers, 1));
        assertEquals(Set.of(5461, 5462), shares(servers.get(0).table()));
        assertEquals(1, coordinators(servers));
        cluster.checkOnePrimaryPerSlot(servers);
    }

    @Test
    void nodesThatHaveOnlyTheirSeedsInCommonFoundOneCluster() throws Exception {
        List<FakeServer> servers = startTogether(8, 2);

        assertEquals(1, coordinators(servers));
        assertEquals(1, coordinators(servers.subList(0, 2)), "a seed has founded it");
    }

    private static long coordinators(List<FakeServer> servers) {
        return servers.stream().filter(each -> each.cluster().isCoordinator()).count();
    }

    private List<FakeServer> startTogether(int nodes, int seedCount) throws Exception {
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < nodes) {
            ports.add(cluster.freeBusPort());
        }
        List<String> seeds =
                ports.stream().limit(seedCount).map(port -> "127.0.0.1:" + port).toList();
        ExecutorService starters = Executors.newFixedThreadPool(nodes);
        try {
            List<Future<FakeServer>> starting = new ArrayList<>();
            for (int port : ports) {
                BusConfig usual = LocalCluster.config(port, seeds);
                // A node that gives up on a seed has not started together with it.
                BusConfig patient = usual.withTimeouts(NEVER_MS, usual.heartbeatTimeoutMs(), usual.reportTimeoutMs());
                starting.add(starters.submit(() -> cluster.start(LocalCluster.member(port, port), patient)));
            }
            List<FakeServer> servers = new ArrayList<>();
            for (Future<FakeServer> future : starting) {
                servers.add(future.get());
            }
            return servers;
        } finally {
            starters.shutdown();
        }
    }

    @Test
    void nodesThatJoinOneByOneGetTheirShare() throws IOException {
        List<FakeServer> servers = new ArrayList<>(cluster.startNodes(3));
        eventually(() -> cluster.isSettled(servers, 1));
        assertEquals(Set.of(5461, 5462), shares(servers.get(0).table()));

        int port = cluster.freeBusPort();
        String seed = "127.0.0.1:" + servers.get(1).node.member.busPort();
        servers.add(cluster.start(LocalCluster.member(3, port), LocalCluster.config(port, List.of(seed))));
        eventually(() -> cluster.isSettled(servers, 1));
        assertEquals(Set.of(4096), shares(servers.get(3).table()));
        cluster.checkOnePrimaryPerSlot(servers);
    }

    @Test
    void aKilledNodeIsReplacedByItsReplicasWithoutWaitingForHeartbeats() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3, NEVER_MS);
        eventually(() -> cluster.isSettled(servers, 1));
        FakeServer dead = servers.get(2);
        cluster.kill(dead);
        List<FakeServer> rest = servers.subList(0, 2);
        eventually(() -> rest.stream()
                .allMatch(s -> s.table().member(dead.id()) == null
                        && s.table().ranges().stream().noneMatch(r -> r.owners().isEmpty())));
        eventually(() -> cluster.isSettled(rest, 1));
        cluster.checkOnePrimaryPerSlot(rest);
        assertFalse(rest.get(0).seen.contains(dead.node.member));
    }

    @Test
    void aKilledNodeIsSuspectedBeforeItIsKnownToBeGone() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3, NEVER_MS);
        eventually(() -> cluster.isSettled(servers, 1));
        FakeServer dead = servers.get(0);
        Set<Identity> expected = Set.of(Identity.of(dead.node.member));
        long killedAtNs = System.nanoTime();
        cluster.kill(dead);
        for (FakeServer other : servers.subList(1, 3)) {
            eventually(() -> !other.seen.contains(dead.node.member));
            // A suspicion ends by itself after a second, so it can be over before a late view.
            boolean isLate = System.nanoTime() - killedAtNs >= 1_000_000_000;
            assertEquals(expected, isLate ? other.everSuspected : other.suspectsAtLastView);
            eventually(() -> other.suspects.isEmpty());
        }
    }

    @Test
    void whenTheCoordinatorDiesAnotherGoesOnWithHigherEpochs() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        eventually(() -> cluster.isSettled(servers, 1));
        FakeServer dead = servers.get(0);
        assertTrue(dead.cluster().isCoordinator());
        long epoch = dead.table().epoch();
        cluster.kill(dead);
        List<FakeServer> rest = servers.subList(1, 3);
        eventually(() -> cluster.isSettled(rest, 1));
        assertTrue(rest.get(0).table().epoch() > epoch);
        cluster.checkOnePrimaryPerSlot(rest);
    }

    @Test
    void aNodeThatComesBackUnderItsIdIsANewLife() throws IOException {
        List<FakeServer> servers = new ArrayList<>(cluster.startNodes(3));
        eventually(() -> cluster.isSettled(servers, 1));
        FakeServer dead = servers.remove(1);
        cluster.kill(dead);
        eventually(() -> cluster.isSettled(servers, 1));

        int port = dead.node.member.busPort();
        String seed = "127.0.0.1:" + servers.get(0).node.member.busPort();
        FakeServer back =
                cluster.start(LocalCluster.member(1, port), LocalCluster.config(port, List.of(seed)), dead.table());
        assertEquals(dead.id(), back.id());
        servers.add(back);
        eventually(() -> cluster.isSettled(servers, 1));
        assertEquals(Set.of(5461, 5462), shares(back.table()));
        assertEquals(List.of(), List.copyOf(back.refusals));
        cluster.checkOnePrimaryPerSlot(servers);
    }

    @Test
    void aNodeThatLeavesIsNotWaitedFor() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3, NEVER_MS);
        eventually(() -> cluster.isSettled(servers, 1));
        cluster.leave(servers.get(2));
        eventually(() -> cluster.isSettled(servers.subList(0, 2), 1));
    }

    @Test
    void onlyANodeThatIsAwayCanBeDismissed() throws IOException {
        List<FakeServer> servers = cluster.startNodes(2);
        eventually(() -> cluster.isSettled(servers, 1));

        assertFalse(servers.get(0).cluster().dismiss(servers.get(1).id()), "it is in the view");
        assertFalse(servers.get(0).cluster().dismiss(Samples.member(9).id()), "unknown here");
    }

    @Test
    void aNodeOfWeightZeroIsEmptied() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        eventually(() -> cluster.isSettled(servers, 1));
        FakeServer leaving = servers.get(1);
        leaving.cluster().setState(MemberState.LEAVING);
        eventually(() -> servers.stream()
                .allMatch(s -> s.table().ranges().stream()
                        .noneMatch(range -> s.table().isOwner(leaving.id(), range.first()))));
        assertEquals(Set.of(0, 8192), shares(servers.get(0).table()));
    }

    @Test
    void aSecondNodeWithTheSameIdIsRefused() throws IOException {
        List<FakeServer> servers = cluster.startNodes(2);
        eventually(() -> cluster.isSettled(servers, 1));
        int port = cluster.freeBusPort();
        String seed = "127.0.0.1:" + servers.get(0).node.member.busPort();
        FakeServer twin = cluster.new FakeServer(LocalCluster.member(1, port));
        try (Cluster started =
                LocalCluster.join(LocalCluster.config(port, List.of(seed)), twin.node.member, SlotTable.NONE, twin)) {
            twin.cluster = started;
            eventually(() -> !twin.refusals.isEmpty());
            String sentence = String.valueOf(twin.refusals.peek());
            assertTrue(sentence.contains("another node with id " + twin.id()), sentence);
            assertTrue(sentence.contains(servers.get(1).node.member.address()), sentence);
            assertTrue(cluster.isSettled(servers, 1), "the others go on undisturbed");
        }
    }

    @Test
    void aSecondNodeWithTheSameIdFollowsNoTableOfTheFirst() throws IOException {
        List<FakeServer> servers = new ArrayList<>(cluster.startNodes(2));
        eventually(() -> cluster.isSettled(servers, 1));
        List<String> seeds = List.of("127.0.0.1:" + servers.get(0).node.member.busPort());
        int port = cluster.freeBusPort();
        FakeServer twin = cluster.new FakeServer(LocalCluster.member(1, port));
        try (Cluster started =
                LocalCluster.join(LocalCluster.config(port, seeds), twin.node.member, SlotTable.NONE, twin)) {
            eventually(() -> !twin.refusals.isEmpty());

            int third = cluster.freeBusPort(); // its joining causes several tables, which go to the whole view
            servers.add(cluster.start(LocalCluster.member(2, third), LocalCluster.config(third, seeds)));
            eventually(() -> cluster.isSettled(servers, 1));

            assertEquals(0, started.table().epoch());
        }
    }

    @Test
    void aSecondNodeWithTheSameAddressIsRefused() throws IOException {
        List<FakeServer> servers = cluster.startNodes(1);
        eventually(() -> cluster.isSettled(servers, 1));
        Member first = servers.get(0).node.member;
        int port = cluster.freeBusPort();
        Member other = LocalCluster.member(9, port);
        Member clash = new Member(other.id(), 1, first.host(), first.port(), port, "", 1);
        String seed = "127.0.0.1:" + first.busPort();
        FakeServer second = cluster.start(clash, LocalCluster.config(port, List.of(seed)));
        eventually(() -> !second.refusals.isEmpty());
        assertTrue(String.valueOf(second.refusals.peek()).contains("same address"));
        assertEquals(List.of(first), servers.get(0).table().members());
    }

    @Test
    void aPortInUseIsSaidInOneSentence() throws IOException {
        int port = cluster.freeBusPort();
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            IOException e = assertThrows(
                    IOException.class,
                    () -> cluster.start(LocalCluster.member(1, port), LocalCluster.config(port, List.of())));
            String message = String.valueOf(e.getMessage());
            assertTrue(message.contains("port " + port) && message.contains("already in use"), message);
            assertTrue(socket.isBound());
        }
    }

    @Test
    void onlyNodesWithTheSecretFormACluster() throws IOException {
        String secret = "the secret of the nodes";
        ClusterSecurity security = ClusterSecurity.of("rondo", secret);
        int firstPort = cluster.freeBusPort();
        String seed = "127.0.0.1:" + firstPort;
        FakeServer one = cluster.start(
                LocalCluster.member(1, firstPort),
                LocalCluster.config(firstPort, List.of()).withSecurity(security));
        int port = cluster.freeBusPort();
        FakeServer two = cluster.start(
                LocalCluster.member(2, port),
                LocalCluster.config(port, List.of(seed)).withSecurity(security));
        eventually(() -> cluster.isSettled(List.of(one, two), 1));
        assertEquals(0, one.cluster().refusedCalls());

        String need = "; nodes of one cluster need the same cluster-";
        assertEquals(
                "the node at " + seed + " has another cluster secret than this one" + need + "secret",
                refusal(seed, config -> config.withSecurity(ClusterSecurity.of("rondo", "not " + secret))));
        assertEquals(
                "the node at " + seed + " has a cluster secret and this one has none" + need + "secret",
                refusal(seed, config -> config));
        assertEquals(
                "the node at " + seed + " belongs to the cluster 'rondo' and this one to 'other'" + need + "name",
                refusal(seed, config -> config.withSecurity(ClusterSecurity.of("other", secret))));
        assertTrue(one.cluster().refusedCalls() >= 3, "each of the three has called at least once");
        assertEquals(2, one.table().members().size());
    }

    /** What a node ends with that is started beside a cluster to which it does not belong. */
    private String refusal(String seed, UnaryOperator<BusConfig> with) throws IOException {
        int port = cluster.freeBusPort();
        FakeServer stranger = cluster.new FakeServer(LocalCluster.member(3, port));
        BusConfig config = with.apply(LocalCluster.config(port, List.of(seed)));
        return String.valueOf(assertThrows(
                        IOException.class,
                        () -> LocalCluster.join(config, stranger.node.member, SlotTable.NONE, stranger))
                .getMessage());
    }
}
