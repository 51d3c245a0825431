package dev.rondo.server.pubsub;

import static java.util.Objects.requireNonNull;

import dev.rondo.server.encoding.Glob;
import dev.rondo.server.keyspace.Key;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The subscriptions of one client. Confined to the client's event loop. */
public final class Subscriber {
    private final Broker broker;
    private final Receiver receiver;
    private final Map<Kind, Map<Key, Subscription>> subscriptions = new EnumMap<>(Kind.class);

    private long nameBytes;
    private volatile long heardTerm; // publishers read it

    Subscriber(Broker broker, Receiver receiver) {
        this.broker = broker;
        this.receiver = receiver;
        for (Kind kind : Kind.values()) {
            subscriptions.put(kind, new LinkedHashMap<>());
        }
    }

    Receiver receiver() {
        return receiver;
    }

    /**
     * Says that the client comes from the primary of this term, and has got all messages that were published there.
     * Their copies may still be on their way to this node.
     */
    public void comesFromTerm(long term) {
        heardTerm = term;
    }

    /** Whether the client has got the messages of the primary of this term elsewhere. Any thread may call it. */
    boolean hasHeard(long term) {
        return term != Broker.NO_TERM && term <= heardTerm;
    }

    /** Subscribes to a name. Does nothing if the client is subscribed already. */
    public void subscribe(Kind kind, byte[] bytes) {
        Key name = new Key(bytes);
        if (!of(kind).containsKey(name)) {
            Subscription subscription = new Subscription(this, kind == Kind.PATTERN ? Glob.of(bytes) : null);
            of(kind).put(name, subscription);
            nameBytes += bytes.length + subscription.patternBytes();
            reportCounts();
            broker.topics(kind, bytes).add(name, subscription);
            broker.remote().changed(kind, name);
        }
    }

    /** Ends a subscription. Returns false if there was none. */
    public boolean unsubscribe(Kind kind, byte[] bytes) {
        Key name = new Key(bytes);
        @Nullable Subscription subscription = of(kind).remove(name);
        if (subscription == null) {
            return false;
        }
        subscription.end();
        broker.topics(kind, bytes).remove(name, subscription);
        broker.remote().changed(kind, name);
        nameBytes -= bytes.length + subscription.patternBytes();
        reportCounts();
        return true;
    }

    /** Ends all subscriptions. */
    public void unsubscribeAll() {
        for (Kind kind : Kind.values()) {
            names(kind).forEach(name -> unsubscribe(kind, name));
        }
    }

    /** The names with a subscription, in the order of subscription. */
    public List<byte[]> names(Kind kind) {
        List<byte[]> names = new ArrayList<>();
        of(kind).keySet().forEach(name -> names.add(name.bytes()));
        return names;
    }

    /** The count in confirmations of this kind: only shard channels, or channels and patterns together. */
    public int count(Kind kind) {
        return kind == Kind.SHARD_CHANNEL
                ? of(kind).size()
                : of(Kind.CHANNEL).size() + of(Kind.PATTERN).size();
    }

    private Map<Key, Subscription> of(Kind kind) {
        return requireNonNull(subscriptions.get(kind));
    }

    private void reportCounts() {
        receiver.subscriptions(
                of(Kind.CHANNEL).size(),
                of(Kind.PATTERN).size(),
                of(Kind.SHARD_CHANNEL).size(),
                nameBytes);
    }
}
