package dev.rondo.server.gateway;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountMessage;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Receiver;
import dev.rondo.server.pubsub.Relay;
import dev.rondo.server.pubsub.Subscriber;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two nodes, with a network and a clock that the test owns. */
class SubscriberCountsTest {
    private static final long MAX_BYTES = 1 << 20;

    private final List<Runnable> network = new ArrayList<>();
    private final TestNode gateway = new TestNode("a", true);
    private final TestNode other = new TestNode("b", false);

    private final class TestNode implements SubscriberCounts.Peers {
        final Broker broker = new Broker(Relay.NONE);
        final Subscriber subscriber = broker.newSubscriber(new DeafReceiver());
        final Identity identity;
        final SubscriberCounts counts;
        boolean seesPeer = true;

        TestNode(String digit, boolean hasGateway) {
            identity = new Identity(new NodeId(digit.repeat(40)), 1);
            counts = new SubscriberCounts(NodeRuntime.system(), broker, this, hasGateway, MAX_BYTES);
            broker.remote(counts);
        }

        private TestNode peer() {
            return this == gateway ? other : gateway;
        }

        @Override
        public Set<Identity> reachable() {
            return seesPeer ? Set.of(peer().identity) : Set.of();
        }

        @Override
        public void send(Identity to, CountMessage message) {
            network.add(() -> peer().counts.received(identity, message));
        }
    }

    private static final class DeafReceiver implements Receiver {
        @Override
        public boolean isResp3() {
            return false;
        }

        @Override
        public void push(byte[] message, BooleanSupplier isWanted) {}

        @Override
        public boolean isConnected() {
            return true;
        }

        @Override
        public void disconnect(String reason) {}

        @Override
        public void execute(Runnable task) {}

        @Override
        public void subscriptions(int channels, int patterns, int shardChannels, long nameBytes) {}
    }

    private void settle() {
        for (int i = 0; i < 2 * CountReceiver.OVERFLOW_TICKS; i++) {
            gateway.counts.tick();
            other.counts.tick();
            while (!network.isEmpty()) {
                network.remove(0).run();
            }
        }
    }

    private static byte[] name(int number, int bytes) {
        return Arrays.copyOf(Ascii.decimal(number), bytes);
    }

    @Test
    void countsAgreeAfterLostLateAndRepeatedMessagesAndOneSidedSplits() {
        Random random = new Random(1);
        for (int round = 0; round < 50; round++) {
            IntStream.range(0, 300).forEach(step -> disturb(random));
            gateway.seesPeer = true;
            other.seesPeer = true;
            settle();
            assertNull(gateway.counts.problem());
            assertEquals(
                    other.broker.names(Kind.CHANNEL).stream().map(Key::new).collect(Collectors.toSet()),
                    gateway.counts.names(Kind.CHANNEL).map(Key::new).collect(Collectors.toSet()));
        }
    }

    private void disturb(Random random) {
        TestNode node = random.nextBoolean() ? gateway : other;
        byte[] channel = name(random.nextInt(40), 10_000);
        switch (random.nextInt(network.isEmpty() ? 4 : 9)) {
            case 0 -> other.subscriber.subscribe(Kind.CHANNEL, channel);
            case 1 -> other.subscriber.unsubscribe(Kind.CHANNEL, channel);
            case 2 -> node.counts.tick();
            case 3 -> node.seesPeer = random.nextInt(8) > 0;
            case 4 -> network.remove(0);
            case 5 -> network.get(random.nextInt(network.size())).run();
            default -> network.removeLast().run();
        }
    }

    @Test
    void aSubscriberWaitsUntilTheOtherNodeCountsIt() {
        settle();
        IntStream.range(0, 20).forEach(i -> gateway.subscriber.subscribe(Kind.CHANNEL, name(i, 10_000)));
        CompletableFuture<?> announced = gateway.counts.whenAnnounced();
        while (!announced.isDone()) {
            network.remove(0).run();
        }
        assertEquals(20, other.counts.names(Kind.CHANNEL).count());
    }

    @Test
    void aFrozenNodeDelaysSubscribersOnlyOnce() {
        settle();
        gateway.subscriber.subscribe(Kind.CHANNEL, name(1, 1));
        CompletableFuture<?> announced = gateway.counts.whenAnnounced();
        IntStream.range(0, CountSender.TIMEOUT_TICKS).forEach(i -> gateway.counts.tick());
        assertTrue(announced.isDone());
        gateway.subscriber.subscribe(Kind.CHANNEL, name(2, 1));
        assertTrue(gateway.counts.whenAnnounced().isDone());
    }

    @ParameterizedTest
    @CsvSource({"1, 70000", "100, 60000"})
    void channelsThatAreTooLargeAreAProblemUntilTheyAreGone(int channels, int bytes) {
        settle();
        IntStream.range(0, channels).forEach(i -> other.subscriber.subscribe(Kind.CHANNEL, name(i, bytes)));
        settle();
        assertNotNull(gateway.counts.problem());
        other.subscriber.unsubscribeAll();
        settle();
        assertNull(gateway.counts.problem());
    }

    @Test
    void nothingIsSentWithoutAGateway() {
        other.counts.tick();
        assertEquals(List.of(), network);
    }
}
