package dev.rondo.server.replication.stream;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.rondo.membership.NodeId;
import dev.rondo.runtime.Agent;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ManualRuntime;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerStreamTest {
    private static final NodeId PEER = new NodeId("1".repeat(40));
    private static final long LIMIT_BYTES = 64L << 20;

    /** Puts the messages of a stream together again and acknowledges them, as a peer does. */
    private static final class Peer implements PeerStream.Transport {
        final List<byte[]> records = Collections.synchronizedList(new ArrayList<>());
        final StreamReader reader = new StreamReader();
        final CompletableFuture<PeerStream> stream = new CompletableFuture<>();
        volatile boolean acknowledging = true;
        volatile boolean reachable = true;
        volatile long received;
        int messages;
        int acknowledgements;

        @Override
        public boolean send(byte[] message, int length) {
            if (!reachable) {
                return false;
            }
            long id = ReplicationMessages.streamId(message);
            if (!reader.isCurrent(id)) {
                reader.restart(id);
            }
            int body = length - PeerStream.HEADER_BYTES;
            reader.read(ReplicationMessages.offset(message), message, PeerStream.HEADER_BYTES, body, record -> {
                record.kind();
                records.add(record.bytes());
            });
            received = reader.offset();
            messages++;
            if (acknowledging && message[0] == ReplicationMessages.STREAM) {
                acknowledgements++;
                stream.join().acknowledge(received);
            }
            return true;
        }
    }

    private static PeerStream open(Peer peer, long limitBytes, List<String> breaks) {
        PeerStream stream = new PeerStream(
                StreamSettings.of(NodeRuntime.system()),
                PEER,
                7,
                limitBytes,
                peer,
                (broken, reason) -> breaks.add(reason));
        peer.stream.complete(stream);
        stream.start();
        return stream;
    }

    @Test
    void theLagIsTheAgeOfWhatThePeerLacks() {

        AtomicLong seconds = new AtomicLong();
        StreamSettings settings =
                new StreamSettings(ManualRuntime.stepped(() -> seconds.get() * 1_000_000_000), 4096, 1 << 20, 0);
        PeerStream stream = new PeerStream(
                settings, PEER, 7, LIMIT_BYTES, (message, length) -> true, (broken, reason) -> fail(reason));
        stream.start();

        seconds.set(100);
        stream.append(record(new byte[100]));
        assertEquals(0, stream.lagSeconds(), "idle time does not count");

        for (int offset = 1; offset <= 5; offset++) {
            seconds.incrementAndGet();
            stream.acknowledge(offset);
            assertEquals(offset == 5, stream.isLagging(), "a trickle does not help");
        }
        stream.acknowledge(stream.end());
        assertEquals(0, stream.lagSeconds());
    }

    @Test
    void aPeerThatOwesAnAcknowledgementIsAskedWhereItStands() {
        Peer peer = new Peer();
        peer.acknowledging = false;
        AtomicLong nanos = new AtomicLong(1);
        StreamSettings settings = new StreamSettings(ManualRuntime.withClock(nanos::get), 4096, 1 << 20, 0);
        try (PeerStream stream =
                new PeerStream(settings, PEER, 7, LIMIT_BYTES, peer, (broken, reason) -> fail(reason))) {
            peer.stream.complete(stream);
            stream.start();
            stream.append(record(new byte[100]));
            await().until(() -> peer.received > 0);
            peer.acknowledging = true; // the word of what it has is lost
            nanos.addAndGet(1_000_000_001);
            await().until(() -> stream.backlog() == 0);
            assertEquals(1, peer.records.size());
        }
    }

    @Test
    void aBusyStreamAsksForFewAcknowledgementsUnlessSomebodyWaits() {
        Peer peer = new Peer();

        AtomicLong nowNs = new AtomicLong();
        ManualRuntime byHand = ManualRuntime.stepped(nowNs::get);
        StreamSettings settings = new StreamSettings(byHand, 4096, 1 << 20, 0);
        PeerStream stream = new PeerStream(settings, PEER, 7, LIMIT_BYTES, peer, (broken, reason) -> fail(reason));
        peer.stream.complete(stream);
        stream.start();
        Agent sender = byHand.agents().get(0);
        IntConsumer send = bytes -> {
            stream.append(record(new byte[bytes]));
            sender.step();
        };

        send.accept(10);
        assertEquals(0, stream.backlog(), "the first message after a pause");
        for (int i = 0; i < 17; i++) {
            nowNs.addAndGet(AcknowledgementPolicy.INTERVAL_NS / 8);
            send.accept(10);
            sender.step(); // finds nothing to send
        }
        assertEquals(List.of(18, 3), List.of(peer.messages, peer.acknowledgements));
        nowNs.addAndGet(AcknowledgementPolicy.INTERVAL_NS);
        sender.step();
        assertEquals(0, stream.backlog(), "nothing more to send");
        send.accept(10);
        stream.flush();
        sender.step();
        assertEquals(0, stream.backlog(), "a client waits for a message that has left");

        send.accept(10);
        stream.append(record(new byte[5000]));
        stream.flush();
        sender.step();
        sender.step();
        assertEquals(0, stream.backlog(), "a client waits for two messages");
        stream.await(stream.append(record(new byte[10])));
        sender.step();
        assertTrue(stream.backlog() > 0, "more copies follow");
        stream.wantAnswerForAwaited();
        sender.step();
        assertEquals(0, stream.backlog(), "a copy waits");

        int before = peer.acknowledgements;
        stream.append(record(new byte[6 * 4000]));
        stream.wantAnswer();
        IntStream.range(0, 2).forEach(i -> sender.step());
        assertEquals(before, peer.acknowledgements, "less than half of the backlog was sent");
        IntStream.range(0, 3).forEach(i -> sender.step());
        assertEquals(before + 2, peer.acknowledgements, "after half of the backlog, then after two full messages");
        sender.step();
        assertEquals(0, stream.backlog(), "the last message of the copy");
    }

    @Test
    void aStreamWithALowLimitAsksBeforeItWouldBreak() {
        AcknowledgementPolicy answers = new AcknowledgementPolicy(4096, 4000, 0);
        assertTrue(answers.asks(10, 0, 0, 0));
        assertFalse(answers.asks(1000, 0, 0, 1));
        assertTrue(answers.asks(1010, 0, 0, 2));
    }

    @Test
    void aLongBacklogNeedsFewerAnswersButNeverPausesTheStream() {
        AcknowledgementPolicy answers = new AcknowledgementPolicy(100, 8000, 0);
        assertTrue(answers.asks(100, 0, 3000, 0));
        assertFalse(answers.asks(1500, 0, 3000, 1));
        assertTrue(answers.asks(1600, 0, 3000, 2), "half of the backlog");
        assertTrue(answers.asks(3600, 0, 1_000_000, 3), "a quarter of the limit");
    }

    private static RecordWriter record(byte[] content) {
        RecordWriter writer = new RecordWriter().begin(RecordKind.PUBLISH).bytes(content);
        writer.end();
        return writer;
    }

    @Test
    void recordsOfEverySizeArriveWholeAndInOrder() {
        Peer peer = new Peer();
        List<byte[]> sent = new ArrayList<>();
        Random random = new Random(42);
        try (PeerStream stream = open(peer, LIMIT_BYTES, new ArrayList<>())) {
            for (int i = 0; i < 3000; i++) {
                byte[] content = new byte[i % 500 == 0 ? 200_000 : random.nextInt(300)];
                random.nextBytes(content);
                sent.add(content);
                stream.append(record(content));
            }
            await().until(() -> stream.backlog() == 0);
        }
        assertEquals(sent.size(), peer.records.size());
        for (int i = 0; i < sent.size(); i++) {
            assertArrayEquals(sent.get(i), peer.records.get(i));
        }
    }

    @Test
    void aPeerThatDoesNotAcknowledgeGetsNoMoreThanItsCredit() {
        Peer peer = new Peer();
        peer.acknowledging = false;
        try (PeerStream stream = open(peer, LIMIT_BYTES, new ArrayList<>())) {
            byte[] content = new byte[100_000];
            for (int i = 0; i < 300; i++) {
                stream.append(record(content));
            }
            await().until(() ->
                    peer.received >= StreamSettings.of(NodeRuntime.system()).unacknowledgedBytes());
            assertTrue(peer.received
                    < StreamSettings.of(NodeRuntime.system()).unacknowledgedBytes()
                            + 2L * StreamSettings.of(NodeRuntime.system()).messageBytes());
            peer.acknowledging = true;
            stream.acknowledge(peer.received);
            await().until(() -> stream.backlog() == 0);
            assertEquals(300, peer.records.size());
        }
    }

    @Test
    void aStreamThatOverflowsBreaksOnceAndHoldsNothingAnyMore() {
        Peer peer = new Peer();
        peer.acknowledging = false;
        List<String> breaks = Collections.synchronizedList(new ArrayList<>());
        try (PeerStream stream = open(peer, 10L << 20, breaks)) {
            byte[] content = new byte[100_000];
            for (int i = 0; i < 300; i++) {
                stream.append(record(content));
            }
            stream.acknowledge(peer.received);
            await().until(() -> !breaks.isEmpty());
            assertTrue(stream.isClosed());
            stream.append(record(content));
            assertEquals(1, breaks.size());
        }
    }

    @Test
    void aRecordAboveTheLimitPassesWhateverIsAppendedBehindIt() {
        Peer peer = new Peer();
        peer.acknowledging = false;
        List<String> breaks = Collections.synchronizedList(new ArrayList<>());
        try (PeerStream stream = open(peer, 1 << 20, breaks)) {
            stream.append(record(new byte[20 << 20]));
            for (int i = 0; i < 100; i++) {
                stream.append(record(new byte[5000]));
            }
            peer.acknowledging = true;
            stream.acknowledge(peer.received);
            await().until(() -> stream.backlog() == 0 || !breaks.isEmpty());
            assertEquals(List.of(), breaks);
            assertEquals(101, peer.records.size());
        }
    }

    @Test
    void aSecondRecordAboveTheLimitIsTooMuch() {
        Peer peer = new Peer();
        peer.acknowledging = false;
        List<String> breaks = Collections.synchronizedList(new ArrayList<>());
        try (PeerStream stream = open(peer, 1 << 20, breaks)) {
            stream.append(record(new byte[20 << 20]));
            stream.append(record(new byte[20 << 20]));
            stream.acknowledge(peer.received);
            await().until(() -> !breaks.isEmpty());
        }
    }

    @Test
    void aStreamToANodeThatIsGoneBreaks() {
        Peer peer = new Peer();
        peer.reachable = false;
        List<String> breaks = Collections.synchronizedList(new ArrayList<>());
        try (PeerStream stream = open(peer, LIMIT_BYTES, breaks)) {
            assertFalse(stream.isClosed());
            stream.append(record(new byte[10]));
            await().until(() -> breaks.size() == 1);
        }
    }

    private static PeerStream silent() {
        return new PeerStream(
                StreamSettings.of(NodeRuntime.system()),
                PEER,
                7,
                LIMIT_BYTES,
                (message, length) -> true,
                (broken, reason) -> fail(reason));
    }

    /** Several threads begin subscriptions; which of them is the first to await its offset is chance. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void awaitedOffsetsAreHeardOfInWhateverOrderTheyCame(boolean ascending) {
        try (PeerStream stream = silent()) {
            long smaller = stream.append(record(new byte[10]));
            long greater = stream.append(record(new byte[10]));
            stream.await(ascending ? smaller : greater);
            stream.await(ascending ? greater : smaller);
            assertFalse(stream.hasReachedAwaited());
            stream.acknowledge(smaller);
            assertTrue(stream.hasReachedAwaited());
            assertFalse(stream.hasReachedAwaited(), "each is told of once");
            stream.acknowledge(greater);
            assertTrue(stream.hasReachedAwaited(), "the greater one is not forgotten");
            assertFalse(stream.hasReachedAwaited(), "each is told of once");
        }
    }

    @Test
    void anAwaitedOffsetIsHeardOfOnceWhenItWasAcknowledgedBefore() {
        try (PeerStream stream = silent()) {
            long end = stream.append(record(new byte[10]));
            stream.acknowledge(end);
            assertFalse(stream.hasReachedAwaited(), "nobody awaits anything");
            stream.await(end);
            assertTrue(stream.hasReachedAwaited());
            assertFalse(stream.hasReachedAwaited());
        }
    }

    @Test
    void anAcknowledgementBeyondAllAwaitedOffsetsIsToldOfOnce() {
        try (PeerStream stream = silent()) {
            stream.await(stream.append(record(new byte[10])));
            stream.await(stream.append(record(new byte[10])));
            stream.acknowledge(stream.append(record(new byte[10])));
            assertTrue(stream.hasReachedAwaited());
            assertFalse(stream.hasReachedAwaited());
        }
    }
}
