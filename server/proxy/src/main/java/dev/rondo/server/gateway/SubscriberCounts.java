package dev.rondo.server.gateway;

import dev.rondo.membership.Identity;
import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountMessage;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountUpdate;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.RemoteSubscribers;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a copy of the numbers of subscribers on all other nodes. So PUBLISH and PUBSUB answer for the cluster without
 * asking anybody, also in a script. Nodes exchange these numbers only while one of them has a gateway. Thread-safe.
 */
final class SubscriberCounts implements RemoteSubscribers {
    private static final long KNOWN_TIMEOUT_MS = 2000;

    /** The other nodes. No method blocks. */
    interface Peers {
        Set<Identity> reachable();

        /** The message can get lost. */
        void send(Identity to, CountMessage message);
    }

    private final NodeRuntime runtime;
    private final Broker broker;
    private final Peers peers;
    private final boolean hasGateway;
    private final long maxBytes;
    private final AtomicLong numbers = new AtomicLong();
    private final Map<Identity, CountSender> senders = new ConcurrentHashMap<>();
    private final Map<Identity, CountReceiver> receivers = new ConcurrentHashMap<>();
    private volatile CompletableFuture<Boolean> known = CompletableFuture.completedFuture(true);

    /** @param maxBytes the memory for the names of all other nodes */
    SubscriberCounts(NodeRuntime runtime, Broker broker, Peers peers, boolean hasGateway, long maxBytes) {
        this.runtime = runtime;
        this.broker = broker;
        this.peers = peers;
        this.hasGateway = hasGateway;
        this.maxBytes = maxBytes;
    }

    // ---- other nodes ----

    /** Follows the membership, and repeats lost messages. Called by one thread. */
    void tick() {
        Set<Identity> present = peers.reachable();
        receivers.keySet().retainAll(present);
        receivers.values().forEach(CountReceiver::tick);
        boolean isNeeded = hasGateway || receivers.values().stream().anyMatch(CountReceiver::hasGateway);
        Set<Identity> told = isNeeded ? present : Set.of();
        senders.forEach((node, sender) -> {
            if (!told.contains(node)) {
                senders.remove(node);
                sender.close();
            }
        });
        told.forEach(node -> senders.computeIfAbsent(node, this::newSender).tick());
        checkKnown();
    }

    private CountSender newSender(Identity to) {
        return new CountSender(
                broker,
                () -> CountUpdate.newBuilder()
                        .setNumber(numbers.incrementAndGet())
                        .setHasGateway(hasGateway),
                update -> peers.send(
                        to, CountMessage.newBuilder().setUpdate(update).build()));
    }

    @SuppressWarnings("ImpossibleNullComparison") // see "case null"
    void received(Identity from, CountMessage message) {
        switch (message.getKindCase()) {
            case UPDATE -> apply(from, message.getUpdate());
            case APPLIED -> answered(from, message.getApplied(), true);
            case REJECTED -> answered(from, message.getRejected(), false);
            case KIND_NOT_SET -> {} // from a newer release
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }

    private void answered(Identity from, long update, boolean isApplied) {
        CountSender sender = senders.get(from);
        if (sender != null) {
            sender.answered(update, isApplied);
        }
    }

    private void apply(Identity from, CountUpdate update) {
        Set<Identity> present = peers.reachable();
        if (!present.contains(from)) {
            return;
        }
        CountMessage.Builder answer = CountMessage.newBuilder();
        if (receivers.computeIfAbsent(from, CountReceiver::new).apply(update, maxBytes / present.size())) {
            answer.setApplied(update.getNumber());
        } else {
            answer.setRejected(update.getNumber());
        }
        peers.send(from, answer.build());
        checkKnown();
    }

    private void checkKnown() {
        if (!known.isDone() && problem() == null) {
            known.complete(true);
        }
    }

    // ---- clients ----

    /** Completes when there is no {@link #problem}, or after a while. A node that has just joined needs a moment. */
    synchronized CompletableFuture<?> whenKnown() {
        if (known.isDone() && problem() != null) {
            known = runtime.completeOnTimeout(
                    new CompletableFuture<>(), false, TimeUnit.MILLISECONDS.toNanos(KNOWN_TIMEOUT_MS));
        }
        return known;
    }

    @Override
    public void changed(Kind kind, Key name) {
        if (kind != Kind.SHARD_CHANNEL) {
            senders.values().forEach(sender -> sender.changed(kind, name));
        }
    }

    @Override
    public CompletableFuture<?> whenAnnounced() {
        return CompletableFuture.allOf(
                senders.values().stream().map(CountSender::whenAnnounced).toArray(CompletableFuture<?>[]::new));
    }

    @Override
    public @Nullable String problem() {
        for (Identity node : peers.reachable()) {
            CountReceiver receiver = receivers.get(node);
            if (receiver == null || !receiver.isComplete()) {
                return "node " + node.id() + " has not sent its channels yet, or they are too large";
            }
        }
        return null;
    }

    @Override
    public long subscribers(byte[] channel) {
        return receivers.values().stream()
                .mapToLong(node -> node.subscribers(channel))
                .sum();
    }

    @Override
    public long receivers(byte[] channel) {
        return receivers.values().stream()
                .mapToLong(node -> node.receivers(channel))
                .sum();
    }

    @Override
    public Stream<byte[]> names(Kind kind) {
        return receivers.values().stream().flatMap(node -> node.names(kind));
    }
}
