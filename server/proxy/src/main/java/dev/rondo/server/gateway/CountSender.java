package dev.rondo.server.gateway;

import com.google.protobuf.ByteString;
import dev.rondo.server.gateway.proto.SubscriberProtos.Count;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountUpdate;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import java.util.ArrayDeque;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tells one other node how many subscribers each channel and pattern has here: first all names, then those that have
 * changed. One update is in flight, and is repeated until the node answers. Thread-safe.
 */
final class CountSender {
    /** A longer name is not sent. The counts are incomplete as long as it has subscribers. */
    static final int MAX_NAME_BYTES = 64 * 1024;
    /** Subscribers do not wait for a node that has not answered for so many ticks. */
    static final int TIMEOUT_TICKS = 10;

    private static final int HEARTBEAT_TICKS = 5;
    private static final int BATCH_BYTES = 64 * 1024;
    /** If more changes wait, all names are sent again instead. */
    private static final long MAX_CHANGED_BYTES = 4L << 20;

    private static final int TOPIC_BYTES = 96;

    private record Topic(Kind kind, Key name) {
        long sizeBytes() {
            return (long) TOPIC_BYTES + name.bytes().length;
        }
    }

    private record Waiter(long changes, CompletableFuture<Boolean> announced) {}

    private final Broker broker;
    private final Supplier<CountUpdate.Builder> newUpdate;
    private final Consumer<CountUpdate> network;
    private final Set<Topic> changed = new LinkedHashSet<>();
    private final Set<Topic> tooLong = new HashSet<>();
    private final Map<Kind, Iterator<Key>> unsent = new EnumMap<>(Kind.class);
    private final Queue<Waiter> waiters = new ArrayDeque<>();
    private long changedBytes;
    private long sentChanges;
    private long lastApplied; // 0 if the node must forget what it has
    private @Nullable CountUpdate inFlight;
    private int silentTicks;

    /**
     * @param newUpdate returns an empty update with the next number
     * @param network must not block
     */
    CountSender(Broker broker, Supplier<CountUpdate.Builder> newUpdate, Consumer<CountUpdate> network) {
        this.broker = broker;
        this.newUpdate = newUpdate;
        this.network = network;
    }

    synchronized void changed(Kind kind, Key name) {
        Topic topic = new Topic(kind, name);
        if (changed.add(topic)) {
            changedBytes += topic.sizeBytes();
        }
        if (changedBytes > MAX_CHANGED_BYTES) {
            reset();
        }
        if (inFlight == null) {
            sendNext();
        }
    }

    /** Completes when the node has all changes so far, or is too slow. */
    synchronized CompletableFuture<?> whenAnnounced() {
        if (inFlight == null || silentTicks >= TIMEOUT_TICKS) {
            return CompletableFuture.completedFuture(true);
        }
        Waiter waiter = new Waiter(sentChanges + changed.size(), new CompletableFuture<>());
        waiters.add(waiter);
        return waiter.announced;
    }

    /** Takes the node's answer to an update. */
    synchronized void answered(long number, boolean isApplied) {
        if (inFlight == null || inFlight.getNumber() != number) {
            return;
        }
        inFlight = null;
        silentTicks = 0;
        if (isApplied) {
            lastApplied = number;
            release(sentChanges);
        } else {
            reset();
        }
        if (!isApplied || !changed.isEmpty() || !unsent.isEmpty()) {
            sendNext();
        }
    }

    /** Repeats the update. Without one, it sends heartbeats, which a node rejects if it has dropped the counts. */
    synchronized void tick() {
        silentTicks = Math.min(silentTicks + 1, TIMEOUT_TICKS);
        if (inFlight != null) {
            network.accept(inFlight);
        } else if (lastApplied == 0 || silentTicks >= HEARTBEAT_TICKS) {
            silentTicks = 0;
            sendNext();
        }
        if (silentTicks == TIMEOUT_TICKS) {
            release(Long.MAX_VALUE);
        }
    }

    /** Called when the node is gone. Nobody waits for it any more. */
    synchronized void close() {
        silentTicks = TIMEOUT_TICKS;
        release(Long.MAX_VALUE);
    }

    private void reset() {
        inFlight = null;
        lastApplied = 0;
        changed.clear();
        changedBytes = 0;
        tooLong.clear();
        release(Long.MAX_VALUE);
    }

    private void release(long changes) {
        while (!waiters.isEmpty() && waiters.element().changes <= changes) {
            waiters.remove().announced.complete(true);
        }
    }

    private void sendNext() {
        if (lastApplied == 0) {
            Stream.of(Kind.CHANNEL, Kind.PATTERN).forEach(kind -> unsent.put(kind, broker.walk(kind)));
        }
        CountUpdate.Builder update = newUpdate.get().setPrevious(lastApplied);
        addChanged(update);
        unsent.forEach((kind, names) -> addUnsent(update, kind, names));
        unsent.values().removeIf(names -> !names.hasNext());
        inFlight = update.setIsComplete(unsent.isEmpty() && tooLong.isEmpty()).build();
        network.accept(inFlight);
    }

    private void addChanged(CountUpdate.Builder update) {
        long rest = changedBytes - BATCH_BYTES;
        for (Iterator<Topic> oldest = changed.iterator(); oldest.hasNext() && changedBytes > rest; oldest.remove()) {
            Topic topic = oldest.next();
            add(update, topic);
            changedBytes -= topic.sizeBytes();
            sentChanges++;
        }
    }

    private void addUnsent(CountUpdate.Builder update, Kind kind, Iterator<Key> names) {
        long bytes = 0;
        while (names.hasNext() && bytes < BATCH_BYTES) {
            Topic topic = new Topic(kind, names.next());
            add(update, topic);
            bytes += topic.sizeBytes();
        }
    }

    private void add(CountUpdate.Builder update, Topic topic) {
        byte[] name = topic.name.bytes();
        int subscribers = broker.subscribers(topic.kind, name);
        if (name.length <= MAX_NAME_BYTES) {
            update.addCounts(Count.newBuilder()
                    .setName(ByteString.copyFrom(name))
                    .setIsPattern(topic.kind == Kind.PATTERN)
                    .setSubscribers(subscribers));
        } else if (subscribers > 0) {
            tooLong.add(topic);
        } else {
            tooLong.remove(topic);
        }
    }
}
