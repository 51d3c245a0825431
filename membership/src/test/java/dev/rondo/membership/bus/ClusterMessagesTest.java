package dev.rondo.membership.bus;

import static dev.rondo.membership.bus.LocalCluster.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.LocalCluster.FakeServer;
import dev.rondo.membership.bus.data.MessageArrays;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages that wait for a link, listeners that fail, and what is kept for former members. */
@Timeout(180)
class ClusterMessagesTest {
    private static final int NEVER_MS = 300_000;

    private final LocalCluster cluster = new LocalCluster();

    @AfterEach
    void stop() {
        cluster.close();
    }

    /**
     * More than the bus has room for, when the answers count: who takes a message must not wait for room to answer it.
     */
    @Test
    void whatWaitedForABrokenLinkArrivesThoughBothSidesAnswerEachMessage() throws IOException {
        int count = 1500;
        List<FakeServer> servers = cluster.startNodes(2, NEVER_MS);
        FakeServer one = servers.get(0);
        FakeServer two = servers.get(1);
        eventually(() -> cluster.isSettled(servers, 1));
        servers.forEach(s -> s.answering = true);

        one.cluster().breakLink(two.node.member, LinkCut.BOTH);
        byte[] question = {'?'};
        for (int i = 0; i < count; i++) {
            assertTrue(one.cluster().send(two.id(), question, 0, 1));
            assertTrue(two.cluster().send(one.id(), question, 0, 1));
        }
        one.cluster().healLink(two.id());

        for (FakeServer server : servers) {
            eventually(() -> count(server, "?") == count && count(server, "!") >= count);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void answersArriveUnlessTheWayBackIsCut(boolean isCutByCaller) throws IOException {
        List<FakeServer> servers = cluster.startNodes(2, NEVER_MS);
        FakeServer caller = servers.get(0);
        FakeServer called = servers.get(1);
        eventually(() -> cluster.isSettled(servers, 1));
        called.answering = true;
        byte[] question = {'?'};
        assertTrue(called.cluster().answer(caller.id(), new byte[] {'a'}, 0, 1)); // not from the listener
        assertTrue(caller.cluster().send(called.id(), question, 0, 1));
        eventually(() -> count(caller, "a") == 1 && count(caller, "!") == 1);

        if (isCutByCaller) {
            caller.cluster().breakLink(called.node.member, LinkCut.INCOMING);
        } else {
            called.cluster().breakLink(caller.node.member, LinkCut.OUTGOING);
        }
        int questions = 100; // more than fit in the backlog, so receipts must pass
        byte[] large = "?".repeat(MessageArrays.MAX_BYTES).getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < questions; i++) {
            assertTrue(caller.cluster().send(called.id(), large, 0, large.length));
        }

        eventually(() -> count(called, "?") == 1 + questions);
        assertEquals(1, count(caller, "!"));
    }

    private static long count(FakeServer server, String ending) {
        return server.messages.stream().filter(text -> text.endsWith(ending)).count();
    }

    @Test
    void messagesThatAreSentAgainHaveTheirOwnBytesThoughArraysAreReused() throws IOException {
        List<FakeServer> servers = cluster.startNodes(2, NEVER_MS);
        FakeServer one = servers.get(0);
        FakeServer two = servers.get(1);
        eventually(() -> cluster.isSettled(servers, 1));

        List<String> texts = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            if (i == 30) {
                one.cluster().breakLink(two.node.member, LinkCut.BOTH);
            } else if (i == 70) {
                one.cluster().healLink(two.id());
            }
            texts.add((1000 + i + ",").repeat(MessageArrays.MIN_BYTES / 4));
            byte[] bytes = texts.get(i).getBytes(StandardCharsets.US_ASCII);
            assertTrue(one.cluster().send(two.id(), bytes, 0, bytes.length));
        }

        eventually(() -> two.messages.size() == texts.size());
        List<String> arrived = List.copyOf(two.messages);
        for (int i = 0; i < texts.size(); i++) {
            assertTrue(arrived.get(i).endsWith(texts.get(i)), "message " + i);
        }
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
        eventually(() -> stays.cluster().destinations() <= 3); // itself, all members, and the other node
    }
}
