package dev.rondo.server.transport;

import static dev.rondo.server.transport.Purpose.BULK;
import static dev.rondo.server.transport.Purpose.CONTROL;
import static dev.rondo.server.transport.Purpose.REPLICATION;
import static dev.rondo.server.transport.TestNodes.OPEN;
import static dev.rondo.server.transport.TestNodes.SECRET;
import static dev.rondo.server.transport.TestNodes.eventually;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.NodeId;
import dev.rondo.membership.bus.LinkCut;
import dev.rondo.membership.bus.LinkStats;
import dev.rondo.server.transport.TestNodes.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Messages between nodes of one cluster. */
@Tag("slow")
class TransportTest {
    private static final int LARGE = 200_000;

    private final TestNodes nodes = new TestNodes();
    private final CompletableFuture<Void> gate = new CompletableFuture<>();
    private final Node one;
    private final Node two;

    TransportTest() throws IOException {
        one = nodes.start(OPEN);
        two = nodes.start(OPEN);
        one.sees(two);
    }

    @AfterEach
    void stop() {
        gate.complete(null);
        nodes.close();
    }

    private static void expect(List<Integer> arrived, int... numbers) {
        eventually(() -> arrived.contains(numbers[numbers.length - 1]));
        assertEquals(IntStream.of(numbers).boxed().toList(), arrived);
    }

    /** Sends large messages, numbered from 1, until one is refused. Returns the number of that one. */
    private int fillQueue(Node to, Purpose purpose) {
        int number = 1;
        while (one.send(to, purpose, number, LARGE)) {
            number++;
            assertTrue((long) number * LARGE < 2 * purpose.maxQueuedBytes(), "the queue has no bound");
        }
        return number;
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void messagesOfAllSizesArriveUnchanged(boolean hasSecret) throws Exception {
        Node from = nodes.start(hasSecret ? SECRET : OPEN);
        Node to = nodes.start(hasSecret ? SECRET : OPEN);
        BlockingQueue<byte[]> arrived = new LinkedBlockingQueue<>();
        to.transport.receive(BULK, (sender, message, length) -> arrived.add(Arrays.copyOf(message, length)));
        from.sees(to);
        int frame = Frames.MAX_BYTES;
        for (int length : new int[] {1, 0, frame - 1, frame, frame + 1, 12 * frame, 100}) {
            byte[] message = new byte[length];
            new Random(length).nextBytes(message);
            assertTrue(from.transport.send(to.id, BULK, length, () -> new ByteBuffer[] {ByteBuffer.wrap(message)}));
            assertArrayEquals(message, arrived.poll(60, TimeUnit.SECONDS));
        }
        assertEquals(7, from.transport.addTraffic(to.id, LinkStats.NONE).sentMessages());
    }

    @Test
    void replicationArrivesOnceAndInOrderThoughConnectionsBreak() throws IOException {
        FaultyProxy proxy = nodes.proxy(one, two);
        List<Integer> arrived = two.collect(REPLICATION);
        for (int number = 0; number < 600; number++) {
            assertTrue(one.send(two, REPLICATION, number, number % 40 == 0 ? 2 * LARGE : 100));
            if (number % 100 == 50) {
                int earlier = number - 20;
                eventually(() -> arrived.contains(earlier));
                proxy.disconnect();
            }
        }
        expect(arrived, IntStream.range(0, 600).toArray());
    }

    @Test
    void aSilentConnectionIsReplacedButNeitherASlowNorAnIdleOne() throws IOException {
        Node silent = nodes.start(OPEN);
        one.sees(two, silent);
        FaultyProxy proxy = nodes.proxy(one, silent);
        List<Integer> atSilent = silent.collect(REPLICATION);
        List<Integer> atSlow = two.collect(REPLICATION, gate);
        List<Integer> atIdle = two.collect(CONTROL);
        one.send(two, CONTROL, 1);
        int refused = fillQueue(two, REPLICATION);
        expect(atIdle, 1);
        expect(atSlow, 1);
        one.send(silent, REPLICATION, 1);
        expect(atSilent, 1);

        proxy.freeze();
        one.send(silent, REPLICATION, 2);
        expect(atSilent, 1, 2);
        await().during(Duration.ofSeconds(1)).until(() -> one.stats().brokenConnections() == 1);

        gate.complete(null);
        expect(atSlow, IntStream.range(1, refused).toArray());
    }

    @Test
    void aFullSocketDelaysNeitherHeartbeatsNorOtherNodes() throws IOException {
        Node three = nodes.start(OPEN);
        one.sees(two, three);
        List<Integer> stuck = two.collect(BULK, gate);
        List<Integer> heartbeats = two.collect(CONTROL);
        List<Integer> atThree = three.collect(BULK);
        int refused = fillQueue(two, BULK);
        assertEquals(1, one.stats().droppedMessages());

        one.send(two, CONTROL, 1);
        one.send(three, BULK, 1, LARGE);
        three.sees(two);
        three.send(two, BULK, -1);
        expect(heartbeats, 1);
        expect(atThree, 1);
        eventually(() -> stuck.contains(-1));

        gate.complete(null);
        eventually(() -> stuck.size() == refused);
        assertTrue(one.send(two, BULK, 0, LARGE));
    }

    @Test
    void nodesOutsideTheViewGetEverythingButReplication() {
        List<Integer> atOne = one.collect(CONTROL);
        List<Integer> atTwo = two.collect(CONTROL);
        one.sees();
        assertFalse(one.send(two, REPLICATION, 0));
        one.send(two, CONTROL, 1); // a former member
        expect(atTwo, 1);
        two.send(one, CONTROL, 2); // a node that is known only by its call
        expect(atOne, 2);
    }

    @Test
    void aMemberThatReturnsGetsNothingFromBeforeItLeft() {
        List<Integer> arrived = two.collect(REPLICATION);
        one.send(two, REPLICATION, 1);
        expect(arrived, 1);
        one.transport.breakLink(two.id, LinkCut.BOTH);
        one.send(two, REPLICATION, 2);
        eventually(() -> one.stats().brokenConnections() == 1);
        one.sees();
        one.sees(two);
        one.transport.healLink(two.id);
        one.send(two, REPLICATION, 3);
        expect(arrived, 1, 3);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aCutStopsOneDirectionAndReplicationResumesAfterIt(boolean isCutBySender) {
        two.sees(one);
        List<Integer> stream = two.collect(REPLICATION);
        List<Integer> heartbeats = two.collect(CONTROL);
        List<Integer> back = one.collect(REPLICATION);
        one.send(two, REPLICATION, 1);
        expect(stream, 1);
        if (isCutBySender) {
            one.transport.breakLink(two.id, LinkCut.OUTGOING);
        } else {
            two.transport.breakLink(one.id, LinkCut.INCOMING);
        }

        one.send(two, CONTROL, 2);
        one.send(two, REPLICATION, 2);
        eventually(() -> one.stats().brokenConnections() == 1);
        two.send(one, REPLICATION, 1);
        expect(back, 1);
        assertEquals(List.of(1), stream);
        assertEquals(List.of(), heartbeats);

        one.transport.healLink(two.id);
        two.transport.healLink(one.id);
        expect(stream, 1, 2);
    }

    @Test
    void aHandlerThatFailsGetsTheNextMessage() {
        List<Integer> arrived = two.collect(REPLICATION, CompletableFuture.failedFuture(new IOException("a test")));
        one.send(two, REPLICATION, 1);
        one.send(two, REPLICATION, 2);
        expect(arrived, 1, 2);
    }

    @Test
    void closingWaitsForTheHandler() {
        List<Integer> arrived = two.collect(REPLICATION, gate);
        one.send(two, REPLICATION, 1);
        expect(arrived, 1);
        gate.completeOnTimeout(null, 200, TimeUnit.MILLISECONDS);
        two.transport.close();
        assertTrue(gate.isDone());
        assertFalse(two.send(one, CONTROL, 1));
    }

    @Test
    void onlySomeOutsidersAreRememberedButAllMembers() {
        List<Integer> arrived = two.collect(REPLICATION);
        one.send(two, REPLICATION, 1);
        expect(arrived, 1);
        Random random = new Random(1);
        for (int i = 0; i < Transport.MAX_OUTSIDERS; i++) {
            one.transport.send(NodeId.random(random), CONTROL, new byte[1], 1);
            two.transport.send(NodeId.random(random), CONTROL, new byte[1], 1);
        }
        assertEquals(LinkStats.NONE, two.transport.addTraffic(one.id, LinkStats.NONE));
        assertTrue(one.transport.addTraffic(two.id, LinkStats.NONE).sentMessages() > 0);
    }
}
