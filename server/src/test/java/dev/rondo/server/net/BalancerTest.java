package dev.rondo.server.net;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.channel.EventLoop;
import io.netty.channel.ManualIoEventLoop;
import io.netty.channel.local.LocalIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class BalancerTest {
    private static final int ROUNDS_UNTIL_MOVE = Balancer.MIN_ROUNDS + 2;

    private final class Loop {
        final ManualIoEventLoop tasks = new ManualIoEventLoop(Thread.currentThread(), LocalIoHandler.newFactory());
        final LoopLoad load = new LoopLoad(nowNs);
        final Balancer balancer = new Balancer(tasks, load, balancers, nowNs);
        double busyShare;
        boolean hangs;

        Loop() {
            balancers.add(balancer);
            loops.add(this);
        }

        long countOf(List<Client> clients) {
            return clients.stream().filter(client -> client.movedTo == tasks).count();
        }
    }

    private final class Client implements Balancer.Movable {
        @Nullable EventLoop movedTo;

        boolean refuses;

        @Override
        public boolean tryMove(EventLoop loop, Runnable whenLeft) {
            if (!refuses) {
                movedTo = loop;
                busy.tasks.execute(whenLeft);
            }
            return !refuses;
        }
    }

    private long nowNs;
    private final List<Balancer> balancers = new ArrayList<>();
    private final List<Loop> loops = new ArrayList<>();
    private final Loop busy = new Loop();
    private final Loop other = new Loop();

    private List<Client> clients(int count) {
        return Stream.generate(Client::new).limit(count).toList();
    }

    /** Each round takes one window. All clients that have not moved send requests to the busy loop. */
    private void rounds(int count, List<Client> clients, int requestsOfEach) {
        for (int i = 0; i < count; i++) {
            runTasks();
            clients.stream()
                    .filter(client -> client.movedTo == null)
                    .forEach(client -> busy.balancer.willAnswer(client, requestsOfEach));
            nowNs += LoopLoad.WINDOW_NS;
            loops.forEach(loop -> loop.load.roundEnded((long) (loop.busyShare * LoopLoad.WINDOW_NS), nowNs));
            loops.stream().filter(loop -> !loop.hangs).forEach(loop -> loop.balancer.roundEnded(nowNs));
        }
    }

    private void runTasks() {
        loops.stream().filter(loop -> !loop.hangs).forEach(loop -> loop.tasks.runNow());
    }

    @Test
    void anIdleLoopGetsHalfOfTheRequests() {
        List<Client> clients = clients(50);

        rounds(ROUNDS_UNTIL_MOVE, clients, 100);

        assertEquals(25, other.countOf(clients));
        assertTrue(busy.balancer.isMoving());
        runTasks();
        assertFalse(busy.balancer.isMoving());
    }

    @Test
    void aLoopWithSomeWorkGetsLess() {
        List<Client> clients = clients(40);
        other.busyShare = 0.25;

        rounds(ROUNDS_UNTIL_MOVE, clients, 100);

        assertEquals(15, other.countOf(clients));
    }

    @Test
    void aBusyLoopIsPassedOver() {
        List<Client> clients = clients(30);
        other.busyShare = Balancer.MAX_HELPER_LOAD;
        Loop third = new Loop();

        rounds(20, clients, 100);

        assertEquals(0, other.countOf(clients));
        assertEquals(15, third.countOf(clients));
    }

    @Test
    void aLoopThatHangsIsPassedOver() {
        List<Client> clients = clients(30);
        other.hangs = true;
        Loop third = new Loop();

        rounds(20, clients, 100);

        assertEquals(0, other.countOf(clients));
        assertEquals(15, third.countOf(clients));
    }

    @Test
    void anOldOfferIsNotUsed() {
        List<Client> clients = clients(50);
        rounds(ROUNDS_UNTIL_MOVE - 1, clients, 100);
        nowNs += Balancer.MAX_OFFER_AGE_NS;

        rounds(1, clients, 100);

        assertEquals(0, other.countOf(clients));
    }

    @Test
    void aLoopThatComesOutOfALongCommandIsNotTakenForIdle() {
        List<Client> clients = clients(50);
        rounds(Balancer.MIN_ROUNDS - 1, clients, 100);
        nowNs += 10 * LoopLoad.WINDOW_NS;
        other.busyShare = 11; // its next round has lasted all these windows

        rounds(3, clients, 100);

        assertEquals(0, other.countOf(clients));
    }

    @Test
    void shortPipelinesAndSingleBurstsStay() {
        List<Client> clients = clients(50);

        for (int i = 0; i < 10; i++) {
            rounds(Balancer.MIN_ROUNDS - 1, clients, 100);
            rounds(1, clients, 16);
        }

        assertEquals(0, other.countOf(clients));
    }

    @Test
    void aSingleBusyClientStays() {
        List<Client> clients = clients(1);

        rounds(20, clients, 5000);

        assertEquals(0, other.countOf(clients));
    }

    @Test
    void othersGoInPlaceOfClientsThatCannotMove() {
        List<Client> clients = clients(50);
        clients.subList(0, 20).forEach(client -> client.refuses = true);

        rounds(ROUNDS_UNTIL_MOVE, clients, 100);

        assertEquals(25, other.countOf(clients));
    }
}
