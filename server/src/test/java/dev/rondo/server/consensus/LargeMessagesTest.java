package dev.rondo.server.consensus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.membership.NodeId;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LargeMessagesTest {
    private static final NodeId FAST = new NodeId("1".repeat(40));
    private static final NodeId SLOW = new NodeId("2".repeat(40));
    private static final NodeId BROKEN = new NodeId("3".repeat(40));
    /** More than half of what may wait for a receiver. */
    private static final byte[] HUGE = new byte[40 << 20];

    /** The sizes of the messages that have left, by receiver. */
    private final Map<NodeId, List<Integer>> sent = Map.of(
            FAST, new CopyOnWriteArrayList<>(),
            SLOW, new CopyOnWriteArrayList<>(),
            BROKEN, new CopyOnWriteArrayList<>());

    private final Semaphore slowNetwork = new Semaphore(0);
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final LargeMessages messages = new LargeMessages(this::thread);

    @AfterEach
    void close() {
        messages.close();
    }

    private Thread thread(Runnable task) {
        Thread thread = new Thread(task, "sender");
        thread.setDaemon(true);
        threads.add(thread);
        return thread;
    }

    private void send(NodeId to, byte[] message) {
        messages.send(to, message.length, () -> transmit(to, message));
    }

    private void transmit(NodeId to, byte[] message) {
        if (to.equals(SLOW)) {
            try {
                slowNetwork.acquire();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
        sent.get(to).add(message.length);
        if (to.equals(BROKEN)) {
            throw new IllegalStateException("as the test wants");
        }
    }

    private void awaitSent(NodeId to, Integer... sizes) {
        await().untilAsserted(() -> assertEquals(List.of(sizes), sent.get(to)));
    }

    @Test
    void theOrderStays() {
        Integer[] sizes = IntStream.range(0, 500).boxed().toArray(Integer[]::new);
        for (int size : sizes) {
            send(FAST, new byte[size]);
        }
        awaitSent(FAST, sizes);
        assertEquals(1, threads.size());
    }

    @Test
    void aSlowReceiverDelaysOnlyItsOwnMessages() {
        send(SLOW, new byte[1]);
        send(FAST, new byte[2]);
        awaitSent(FAST, 2);
        assertEquals(List.of(), sent.get(SLOW));
        slowNetwork.release();
        awaitSent(SLOW, 1);
    }

    @Test
    void whatIsTooMuchForAReceiverIsDropped() {
        for (int i = 0; i < 5; i++) {
            send(SLOW, HUGE);
        }
        send(FAST, HUGE);
        awaitSent(FAST, HUGE.length);
        slowNetwork.release(10);
        awaitSent(SLOW, HUGE.length, HUGE.length);
        send(SLOW, new byte[1]);
        awaitSent(SLOW, HUGE.length, HUGE.length, 1);
    }

    @Test
    void aFailureDoesNotAffectTheNextMessages() {
        for (int count = 1; count <= 4; count++) {
            int expected = count;
            send(BROKEN, HUGE);
            await().until(() -> sent.get(BROKEN).size() == expected);
        }
        assertEquals(1, threads.size());
    }

    @Test
    void theEndDoesNotWaitForSlowReceivers() throws InterruptedException {
        send(SLOW, new byte[1]);
        send(SLOW, new byte[2]);
        await().until(slowNetwork::hasQueuedThreads);
        messages.close();
        for (Thread each : threads) {
            each.join();
        }
        send(SLOW, new byte[3]);
        assertEquals(List.of(), sent.get(SLOW));
        assertEquals(1, threads.size());
    }
}
