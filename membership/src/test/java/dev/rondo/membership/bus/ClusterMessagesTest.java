package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.LocalCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.LocalCluster.FakeServer;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Listeners that fail, and what is kept for former members. */
@Timeout(180)
@Tag("slow")
class ClusterMessagesTest {

    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void aListenerThatFailsIsToldAgain() throws IOException {
        List<FakeServer> servers = cluster.startNodes(2);
        eventually(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.failuresToCome.set(2));
        int port = cluster.freeBusPort();
        String seed = "127.0.0.1:" + servers.get(0).node.member.busPort();
        List<FakeServer> all = new ArrayList<>(servers);
        all.add(cluster.start(LocalCluster.member(2, port), LocalCluster.config(port, List.of(seed))));

        eventually(() -> cluster.isSettled(all, 1));
        assertTrue(servers.stream().allMatch(s -> s.failuresToCome.get() <= 0));
        eventually(() -> servers.stream().allMatch(s -> s.seen.size() == 3));
        cluster.checkOnePrimaryPerSlot(all);
    }

    @Test
    void nothingIsKeptForTheFormerLivesOfANode() throws IOException {
        List<FakeServer> servers = cluster.startNodes(2);
        FakeServer stays = servers.get(0);
        int port = servers.get(1).node.member.busPort();
        String seed = "127.0.0.1:" + stays.node.member.busPort();
        FakeServer life = servers.get(1);
        for (int incarnations = 0; incarnations < 4; incarnations++) {
            FakeServer present = life;
            eventually(() -> cluster.isSettled(List.of(stays, present), 1));
            cluster.kill(life);
            eventually(() -> cluster.isSettled(List.of(stays), 1));
            long saidUntilNs = System.nanoTime() + 600_000_000; // words go to the dead one meanwhile
            eventually(() -> System.nanoTime() > saidUntilNs);
            port = incarnations % 2 == 0 ? port : cluster.freeBusPort(); // a pod returns with another address
            life = cluster.start(LocalCluster.member(1, port), LocalCluster.config(port, List.of(seed)));
        }
        FakeServer last = life;
        eventually(() -> cluster.isSettled(List.of(stays, last), 1));
        eventually(() -> ((JGroupsChannel) stays.cluster().channel()).connections() == 1);
    }
}
