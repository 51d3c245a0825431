package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.LocalCluster.FakeServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Nodes that lose each other completely. */
@Timeout(180)
@Tag("slow")
class ClusterSplitTest {
    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void bothSidesOfASplitServeAndAgreeAgainAfterwards() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.node.mayLoseASplit = true);
        FakeServer alone = servers.get(2);
        List<FakeServer> majority = servers.subList(0, 2);
        majority.forEach(s -> alone.cluster().breakLink(s.node.member, LinkCut.BOTH));
        cluster.reaches(() -> alone.table().members().size() == 1 && cluster.isSettled(majority, 1));
        assertFalse(alone.table().primarySlots(alone.id()).isEmpty(), "it serves on what it has");
        assertTrue(majority.get(0).table().ranges().stream()
                .noneMatch(r -> r.owners().isEmpty()));

        majority.forEach(s -> assertTrue(alone.cluster().healLink(s.id())));
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        cluster.checkOnePrimaryPerSlot(servers);
    }

    @Test
    void aSplitHealsAlthoughAllSeedsAreDead() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        FakeServer early = servers.get(1);
        int port = cluster.freeBusPort();
        String seed = "127.0.0.1:" + servers.get(2).node.member.busPort();
        FakeServer late = cluster.start(LocalCluster.member(3, port), LocalCluster.config(port, List.of(seed)));
        List<FakeServer> rest = List.of(early, late);
        cluster.reaches(() -> cluster.isSettled(List.of(servers.get(0), early, servers.get(2), late), 1));
        cluster.kill(servers.get(0));
        cluster.reaches(() -> cluster.isSettled(List.of(early, servers.get(2), late), 1));
        cluster.kill(servers.get(2));
        cluster.reaches(() -> cluster.isSettled(rest, 1));
        rest.forEach(s -> s.node.mayLoseASplit = true);
        late.cluster().breakLink(early.node.member, LinkCut.BOTH);
        cluster.reaches(() -> rest.stream().allMatch(s -> s.table().members().size() == 1));

        assertTrue(late.cluster().healLink(early.id()));
        cluster.reaches(() -> cluster.isSettled(rest, 1));
        cluster.checkOnePrimaryPerSlot(rest);
    }

    @Test
    @Timeout(120)
    void aNodeThatTheBusDoesNotBringBackJoinsAnew() throws IOException {
        List<FakeServer> servers = splitOffTheThirdForGood();
        FakeServer alone = servers.get(2);
        List<FakeServer> majority = servers.subList(0, 2);

        majority.forEach(s -> assertTrue(alone.cluster().healLink(s.id())));
        await().atMost(Duration.ofSeconds(80)).until(() -> cluster.isSettled(servers, 1));
        cluster.checkOnePrimaryPerSlot(servers);
    }

    /** Starts three nodes and cuts off the last one. The bus will not merge their views again. */
    private List<FakeServer> splitOffTheThirdForGood() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.node.mayLoseASplit = true);
        servers.forEach(s -> ((JGroupsChannel) s.cluster().channel()).stopMerging());
        FakeServer alone = servers.get(2);
        List<FakeServer> majority = servers.subList(0, 2);
        majority.forEach(s -> alone.cluster().breakLink(s.node.member, LinkCut.BOTH));
        cluster.reaches(() -> alone.table().members().size() == 1 && cluster.isSettled(majority, 1));
        return servers;
    }
}
