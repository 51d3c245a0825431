package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.LocalCluster.FakeServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that hear others but are not heard, and nodes that are heard but hear nobody. */
@Timeout(180)
@Execution(ExecutionMode.CONCURRENT) // each test waits for timeouts, for about 20 s
@Tag("slow")
class OneWayLinksTest {
    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aNodeThatNobodyHearsFollowsThoseWhoWentOnWithoutIt() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.node.mayLoseASplit = true);
        for (FakeServer unheard : List.of(servers.get(2), servers.get(0))) {
            List<FakeServer> rest = servers.stream().filter(s -> s != unheard).toList();
            rest.forEach(s -> unheard.cluster().breakLink(s.node.member, LinkCut.OUTGOING));

            cluster.reaches(() -> cluster.isSettled(rest, 1));
            cluster.reaches(() -> unheard.confirmations.get() > 0);
            assertEquals(0, unheard.node.primary.cardinality());
            cluster.reaches(() -> unheard.table().epoch() == rest.get(0).table().epoch());
            assertNull(unheard.table().member(unheard.id()), "it makes no table of its own");

            rest.forEach(s -> assertTrue(unheard.cluster().healLink(s.id())));
            cluster.reaches(() -> cluster.isSettled(servers, 1));
            cluster.checkOnePrimaryPerSlot(servers);
            unheard.confirmations.set(0);
        }
    }

    @Test
    void aNodeThatIsNeitherHeardNorHearsAnyMoreGoesOnAlone() throws IOException {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.node.mayLoseASplit = true);
        FakeServer alone = servers.get(2);
        List<FakeServer> rest = servers.subList(0, 2);
        rest.forEach(s -> alone.cluster().breakLink(s.node.member, LinkCut.OUTGOING));
        cluster.reaches(() -> alone.confirmations.get() > 0 && alone.node.primary.isEmpty());

        rest.forEach(s -> alone.cluster().breakLink(s.node.member, LinkCut.BOTH));
        cluster.reaches(() -> alone.table().members().equals(List.of(alone.node.member)));
        cluster.reaches(() -> !alone.node.primary.isEmpty()); // the table is seen a moment before it is applied
    }

    /** The node may notice one silence before the other, and then serves all slots alone until the others have met. */
    @ParameterizedTest
    @ValueSource(ints = {0, 500})
    void allSlotsAreServedWhileANodeHearsNobodyAndTheOthersGoOnWithoutIt(int betweenMs) throws Exception {
        List<FakeServer> servers = cluster.startNodes(3);
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.node.mayLoseASplit = true);
        FakeServer deaf = servers.get(0);
        assertTrue(deaf.cluster().isCoordinator());
        List<FakeServer> rest = servers.subList(1, 3);
        for (FakeServer other : rest) {
            deaf.cluster().breakLink(other.node.member, LinkCut.INCOMING);
            Thread.sleep(betweenMs);
        }

        cluster.reaches(() -> {
            // The excluded node can get the table without it a moment before its successor does.
            await().atMost(Duration.ofSeconds(2))
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofMillis(10))
                    .untilAsserted(() -> cluster.checkAllSlotsAreServed(servers));
            return deaf.table().members().equals(List.of(deaf.node.member)) && cluster.isSettled(rest, 1);
        });

        rest.forEach(s -> assertTrue(deaf.cluster().healLink(s.id())));
        cluster.reaches(() -> cluster.isSettled(servers, 1));
        cluster.checkOnePrimaryPerSlot(servers);
    }
}
