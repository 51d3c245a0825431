package dev.rondo.membership.bus;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.rondo.membership.bus.Handshake.Refusal;
import java.io.DataInput;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jgroups.Address;
import org.jgroups.blocks.cs.Receiver;
import org.jgroups.stack.IpAddress;
import org.jgroups.util.DefaultSocketFactory;
import org.jgroups.util.DefaultThreadFactory;
import org.jgroups.util.TimeScheduler;
import org.jgroups.util.TimeScheduler3;
import org.jgroups.util.UUID;
import org.jgroups.util.Util;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** Single ports of the bus, without the protocols above. */
@Timeout(60)
class SealedServerTest {

    private static final InetAddress HERE = InetAddress.getLoopbackAddress();

    private final TimeScheduler timer = new TimeScheduler3();
    private final List<Port> ports = new ArrayList<>();

    /** A port, and the numbers that it was sent. */
    private static final class Port implements Receiver, SealedServer.Strangers {
        final Queue<Integer> heard = new ConcurrentLinkedQueue<>();
        final CountDownLatch thaw = new CountDownLatch(1);
        volatile boolean isFrozen;
        volatile Runnable whenCalled = () -> {};
        final SealedServer server;
        final BusKey key;

        Port(@Nullable String secret, TimeScheduler timer) throws Exception {
            key = BusKey.of("rondo", secret);
            server = new SealedServer(
                    key, this, new DefaultThreadFactory("bus", true), new DefaultSocketFactory(), timer, HERE, 0);
            server.receiver(this);
            server.start();
        }

        /** Sends a number, and {@code size} bytes in all. */
        void send(Port to, int number, int size) throws Exception {
            byte[] bytes = new byte[size];
            Arrays.fill(bytes, (byte) number);
            ByteBuffer.wrap(bytes).putInt(number);
            server.send(to.server.address(), bytes, 0, size);
        }

        @Override
        public void receive(Address sender, byte[] bytes, int offset, int length) {
            if (isFrozen) {
                try {
                    thaw.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
            int number = ByteBuffer.wrap(bytes, offset, length).getInt();
            byte[] filling = new byte[length - Integer.BYTES];
            Arrays.fill(filling, (byte) number);
            assertArrayEquals(filling, Arrays.copyOfRange(bytes, offset + Integer.BYTES, offset + length));
            heard.add(number);
        }

        @Override
        public void receive(Address sender, DataInput in, int length) {
            throw new IllegalStateException("not used");
        }

        @Override
        public Refusal presence() {
            return new Refusal(key.mark(), true, new UUID(1, 2));
        }

        @Override
        public void called(IpAddress caller, ClusterMark theirs) {
            whenCalled.run();
        }

        @Override
        public void refused(IpAddress called, Refusal refusal) {}
    }

    private Port open(@Nullable String secret) throws Exception {
        Port port = new Port(secret, timer);
        ports.add(port);
        return port;
    }

    @AfterEach
    void stop() {
        ports.forEach(port -> port.thaw.countDown());
        ports.forEach(port -> port.server.stop());
        timer.stop();
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "s3cret")
    void whoTakesNothingHoldsUpNobodyAndIsHeardAgain(@Nullable String secret) throws Exception {
        Port node = open(secret);
        Port frozen = open(secret);
        Port other = open(secret);
        frozen.isFrozen = true;
        int count = 2000;
        long startNs = System.nanoTime();
        for (int i = 1; i <= count; i++) {
            node.send(frozen, i, 60_000);
        }
        node.send(other, 1, 100);
        await().until(() -> !other.heard.isEmpty());
        assertTrue(System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(20));

        frozen.isFrozen = false;
        frozen.thaw.countDown();
        await().atMost(Duration.ofSeconds(30)).until(() -> {
            node.send(frozen, count + 1, 100);
            return frozen.heard.contains(count + 1);
        });
        List<Integer> heard = List.copyOf(frozen.heard);
        assertTrue(heard.size() < count, "nothing was dropped");
        assertEquals(heard.stream().sorted().toList(), heard);
        assertEquals(0, frozen.server.distrusted());
    }

    @Test
    void aCallThatIsNotAnsweredIsGivenUp() throws Exception {
        Port node = open("s3cret");
        try (ServerSocket silent = new ServerSocket(0, 1, HERE)) {
            IpAddress place = new IpAddress(HERE, silent.getLocalPort());
            node.server.send(place, new byte[10], 0, 10);
            await().until(() -> node.server.connectionEstablishedTo(place));
            node.server.closeSilent(System.nanoTime());
            assertTrue(node.server.connectionEstablishedTo(place));
            node.server.closeSilent(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SealedServer.ANSWER_TIMEOUT_MS));
            assertFalse(node.server.connectionEstablishedTo(place));
        }
    }

    @Test
    void aSilentConnectionIsReplacedAndABusyOneIsNot() throws Exception {
        Port node = open("s3cret");
        Port silent = open("s3cret");
        Port busy = open("s3cret");
        node.server.closeStalledAfter(2000);
        node.send(silent, 1, 100);
        node.send(busy, 1, 100);
        await().until(() -> silent.heard.contains(1) && busy.heard.contains(1));

        await().until(() -> {
            busy.send(node, 1, 100);
            assertTrue(node.server.connectionEstablishedTo(busy.server.address()));
            return !node.server.connectionEstablishedTo(silent.server.address());
        });
        await().until(() -> {
            node.send(silent, 2, 100);
            return silent.heard.contains(2);
        });
    }

    /** Linux drops the packets of a call while the queue of a listener is full, as a broken link does. */
    @Test
    void aCallThatReachesNobodyIsGivenUpAtOnce() throws Exception {
        Port node = open("s3cret");
        node.server.closeStalledAfter(60_000);
        try (ServerSocket full = new ServerSocket(0, 1, HERE);
                Socket first = new Socket(HERE, full.getLocalPort());
                Socket second = new Socket(HERE, full.getLocalPort())) {
            assertTrue(first.isConnected() && second.isConnected());
            node.server.send(new IpAddress(HERE, full.getLocalPort()), new byte[10], 0, 10);
            assertEquals(1, node.server.getNumConnections());
            for (int look = 0; look <= SealedServer.DIAL_LOOKS; look++) {
                node.server.closeSilent(System.nanoTime());
            }
            assertEquals(0, node.server.getNumConnections());
        }
    }

    @Test
    void recordedGreetingsKeepNobodyOut() throws Exception {
        Port node = open("s3cret");
        int port = node.server.address().getPort();
        List<Intruder> strangers = new ArrayList<>();
        byte[] recording;
        try (Intruder member = Intruder.handshake(port, 1, node.key)) {
            recording = member.recording();
        }
        try {
            for (int i = 0; i < 2 * SealedServer.MAX_UNPROVEN; i++) {
                Intruder stranger = new Intruder(port);
                strangers.add(stranger);
                stranger.raw(recording);
                stranger.frame();
            }
            strangers.get(0).awaitHangup();
            Intruder.handshake(port, 2, node.key).close();
        } finally {
            for (Intruder each : strangers) {
                each.close();
            }
        }
    }

    @Test
    void strangersDoNotPushOutWhoHasGreeted() throws Exception {
        Port node = open("s3cret");
        List<Intruder> strangers = new ArrayList<>();
        int port = node.server.address().getPort();
        try (Intruder member = Intruder.handshake(port, 1, node.key)) {
            for (int i = 0; i < 2 * SealedServer.MAX_UNPROVEN; i++) {
                strangers.add(new Intruder(port));
            }
            strangers.get(0).awaitHangup();
            member.say(ByteBuffer.allocate(Integer.BYTES).putInt(7).array());
            await().until(() -> node.heard.contains(7));
        } finally {
            for (Intruder each : strangers) {
                each.close();
            }
        }
    }

    /** Sending is the only code of JGroups that a stranger reaches. It must not log each failure. */
    @Test
    void callersThatHangUpBeforeTheirAnswerDoNotFillTheLog() throws Exception {
        Port node = open("s3cret");
        byte[] hello = new Handshake.Call(BusKey.of("other", null), new IpAddress(HERE, 1)).hello();
        Logger log = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        ListAppender<ILoggingEvent> lines = new ListAppender<>();
        lines.start();
        log.addAppender(lines);
        try {
            for (int i = 1; i <= 10; i++) {
                Socket caller = new Socket(HERE, node.server.address().getPort());
                caller.setSoLinger(true, 0);
                node.whenCalled = () -> Util.close(caller::shutdownOutput, caller); // the answer meets a broken pipe
                caller.getOutputStream()
                        .write(ByteBuffer.allocate(Integer.BYTES + hello.length)
                                .putInt(hello.length)
                                .put(hello)
                                .array());
                await().until(caller::isClosed);
            }
        } finally {
            log.detachAppender(lines);
        }

        synchronized (lines) {
            assertTrue(lines.list.size() < 5, lines.list::toString);
        }
    }
}
