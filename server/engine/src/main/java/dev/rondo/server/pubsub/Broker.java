package dev.rondo.server.pubsub;

import dev.rondo.server.command.KeyspaceEvents;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.keyspace.KeySlot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Delivers published messages to the subscribers of their channel, and to those with a matching pattern. Messages of
 * one thread keep their order. Thread-safe. Publishing takes no lock and never blocks: each receiver's connection has a
 * queue, and the output limit bounds it.
 */
public final class Broker implements KeyspaceEvents.Channels {
    /** With these patterns, gateways fetch the keyspace events of this node. */
    public static final List<String> EVENT_PATTERNS = List.of("__keyspace@*", "__keyevent@*", "__subkey*@*");

    /** The term of a message that no primary of a replicated server has delivered. */
    public static final long NO_TERM = 0;

    private final Topics channels = new Topics();
    private final Topics patterns = new Topics();
    private final AtomicReferenceArray<@Nullable Topics> shards = new AtomicReferenceArray<>(KeySlot.SLOTS);
    private final AtomicInteger shardChannels = new AtomicInteger();
    private final Relay relay;
    private volatile RemoteSubscribers remote = RemoteSubscribers.NONE;

    public Broker(Relay relay) {
        this.relay = relay;
    }

    public RemoteSubscribers remote() {
        return remote;
    }

    public void remote(RemoteSubscribers ofCluster) {
        remote = ofCluster;
    }

    /** Creates the subscription state of a client. */
    public Subscriber newSubscriber(Receiver receiver) {
        return new Subscriber(this, receiver);
    }

    Topics topics(Kind kind, byte[] name) {
        return switch (kind) {
            case CHANNEL -> channels;
            case PATTERN -> patterns;
            case SHARD_CHANNEL -> shard(KeySlot.of(name));
        };
    }

    private Topics shard(int slot) {
        Topics present = shards.get(slot);
        if (present == null) {
            shards.compareAndSet(slot, null, new Topics(shardChannels));
            present = shards.get(slot);
        }
        return present;
    }

    // ---- messages ----

    /** Publishes a message of a client of this node. Returns the number of receivers on this node. */
    public int publish(byte[] channel, byte[] message) {
        int receivers = deliverPublished(channel, message, NO_TERM);
        relay.publish(channel, message);
        return receivers;
    }

    /** Like {@link #publish}, for a shard channel, which belongs to the nodes with its slot. */
    public int publishShard(byte[] channel, byte[] message) {
        int receivers = deliverShard(channel, message, NO_TERM);
        relay.publishShard(KeySlot.of(channel), channel, message);
        return receivers;
    }

    @Override
    public boolean hasNoSubscribers() {
        return channels.isEmpty() && patterns.isEmpty();
    }

    /**
     * Delivers a message from this or another node to the clients of this node. Other gateways get their own copy.
     *
     * @param term of the primary that has delivered it to its own subscribers; see {@link Subscriber#comesFromTerm}
     */
    public int deliverPublished(byte[] channel, byte[] message, long term) {
        return deliver(channel, message, to -> !to.receiver().isGateway() && !to.hasHeard(term));
    }

    /** Delivers a keyspace event of this node. */
    @Override
    public int deliver(byte[] channel, byte[] message) {
        return deliver(channel, message, to -> true);
    }

    /** Delivers a keyspace event of another node to the receivers that hear all nodes. */
    public void deliverEventOfOtherNode(byte[] channel, byte[] event) {
        deliver(channel, event, to -> to.receiver().getsEventsOfAllNodes());
    }

    private int deliver(byte[] channel, byte[] message, Predicate<Subscriber> to) {
        int receivers = send(channels.of(new Key(channel)), new Message("message", channel, message), to);
        if (patterns.isEmpty()) {
            return receivers;
        }
        for (PatternSearch.Match match : PatternSearch.matches(patterns, channel)) {
            receivers += send(
                    match.subscriptions(), new Message("pmessage", match.name().bytes(), channel, message), to);
        }
        return receivers;
    }

    /** Like {@link #deliverPublished}, for a shard channel. */
    public int deliverShard(byte[] channel, byte[] message, long term) {
        Topics shard = shards.get(KeySlot.of(channel));
        return shard == null
                ? 0
                : send(shard.of(new Key(channel)), new Message("smessage", channel, message), to -> !to.hasHeard(term));
    }

    private static int send(Set<Subscription> subscriptions, Message message, Predicate<Subscriber> to) {
        int receivers = 0;
        for (Subscription subscription : subscriptions) {
            if (to.test(subscription.subscriber())) {
                subscription.send(message);
                receivers++;
            }
        }
        return receivers;
    }

    /** Whether a client of this node listens to a shard channel of the slot. */
    public boolean hasShardSubscribers(int slot) {
        Topics shard = shards.get(slot);
        return shard != null && !shard.isEmpty();
    }

    /** Ends the subscriptions to all shard channels, and notifies the clients. */
    public void dropShardSubscribers() {
        forEach(
                Kind.SHARD_CHANNEL,
                shard -> shard.forEach((name, subscriptions) -> subscriptions.forEach(
                        subscription -> subscription.receiver().execute(() -> drop(subscription, name)))));
    }

    /** Called on the receiver's event loop. */
    private static void drop(Subscription subscription, Key name) {
        Subscriber subscriber = subscription.subscriber();
        if (subscriber.unsubscribe(Kind.SHARD_CHANNEL, name.bytes())) {
            subscription.receiver().push(unsubscribed(subscriber, name), () -> true);
        }
    }

    private static byte[] unsubscribed(Subscriber subscriber, Key name) {
        ReplyWriter writer = new ReplyWriter(name.bytes().length + 64);
        writer.resp3(subscriber.receiver().isResp3());
        writer.push(3);
        writer.bulk(Kind.SHARD_CHANNEL.unsubscribed());
        writer.bulk(name.bytes());
        writer.integer(subscriber.count(Kind.SHARD_CHANNEL));
        return writer.toByteArray();
    }

    // ---- subscribers ----

    /** The number of clients of this node that have subscribed to a name. */
    public int subscribers(Kind kind, byte[] name) {
        Set<Subscription> all = topics(kind, name).of(new Key(name));
        boolean mayHaveGateways = kind == Kind.PATTERN && EVENT_PATTERNS.contains(Ascii.string(name));
        return mayHaveGateways
                ? (int) all.stream()
                        .filter(each -> !each.receiver().isGateway())
                        .count()
                : all.size();
    }

    /** Walks through the channels or the patterns without a copy. It misses none that keeps a subscriber meanwhile. */
    public Iterator<Key> walk(Kind kind) {
        return (kind == Kind.PATTERN ? patterns : channels).names().iterator();
    }

    /** The channels, patterns or shard channels that have subscribers on this node. */
    public List<byte[]> names(Kind kind) {
        List<byte[]> names = new ArrayList<>();
        forEach(kind, topics -> topics.forEach((name, subscriptions) -> names.add(name.bytes())));
        return names;
    }

    /** The number of {@link #names}. */
    public int count(Kind kind) {
        return switch (kind) {
            case CHANNEL -> channels.size();
            case PATTERN -> patterns.size();
            case SHARD_CHANNEL -> shardChannels.get();
        };
    }

    private void forEach(Kind kind, Consumer<Topics> action) {
        switch (kind) {
            case CHANNEL -> action.accept(channels);
            case PATTERN -> action.accept(patterns);
            case SHARD_CHANNEL -> {
                for (int slot = 0; slot < KeySlot.SLOTS; slot++) {
                    Topics shard = shards.get(slot);
                    if (shard != null) {
                        action.accept(shard);
                    }
                }
            }
        }
    }
}
