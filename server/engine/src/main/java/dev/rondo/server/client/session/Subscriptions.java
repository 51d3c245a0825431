package dev.rondo.server.client.session;

import dev.rondo.server.pubsub.Broker;
import dev.rondo.server.pubsub.Kind;
import dev.rondo.server.pubsub.Receiver;
import dev.rondo.server.pubsub.Subscriber;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * What a client listens to: channels, patterns, shard channels, and with MONITOR all commands. Changed by the thread
 * that runs the client's command. Any thread may read the counts.
 */
public final class Subscriptions {
    /** Memory of a subscription without the name of the channel. */
    private static final int SUBSCRIPTION_BYTES = 128;

    private final Receiver receiver;
    private final Runnable whenResized;
    private @Nullable Subscriber subscriber;
    private volatile int channels;
    private volatile int patterns;
    private volatile int shardChannels;
    private volatile long nameBytes;
    private volatile @Nullable Runnable endMonitoring; // null unless the client monitors

    /**
     * @param receiver gets the messages, and calls {@link #changed}
     * @param whenResized called after each change of {@link #bytes}
     */
    public Subscriptions(Receiver receiver, Runnable whenResized) {
        this.receiver = receiver;
        this.whenResized = whenResized;
    }

    /** The subscriptions of the client. The first call creates the object. */
    public Subscriber subscriber(Broker broker) {
        if (subscriber == null) {
            subscriber = broker.newSubscriber(receiver);
        }
        return subscriber;
    }

    /** Called by pub/sub after each change of the subscriptions. */
    public void changed(int newChannels, int newPatterns, int newShardChannels, long newNameBytes) {
        channels = newChannels;
        patterns = newPatterns;
        shardChannels = newShardChannels;
        nameBytes = newNameBytes;
        whenResized.run();
    }

    /** The number of channels subscribed to. */
    public int channels() {
        return channels;
    }

    public int patterns() {
        return patterns;
    }

    public int shardChannels() {
        return shardChannels;
    }

    public boolean isSubscribed() {
        return channels + patterns + shardChannels > 0;
    }

    /** Whether all subscriptions of the client pass a test. Must run on the event loop of the client. */
    public boolean listensOnlyTo(BiPredicate<Kind, byte[]> test) {
        if (subscriber != null) {
            for (Kind kind : Kind.values()) {
                for (byte[] name : subscriber.names(kind)) {
                    if (!test.test(kind, name)) {
                        return false;
                    }
                }
            }
        }
        return true;
    }

    /** Ends all subscriptions. */
    public void unsubscribeAll() {
        if (subscriber != null) {
            subscriber.unsubscribeAll();
        }
    }

    /** Whether the client receives all commands (MONITOR). */
    public boolean isMonitor() {
        return endMonitoring != null;
    }

    /** Called when the client starts to receive all commands (MONITOR). {@code end} stops that. */
    public void beginMonitoring(Runnable end) {
        endMonitoring = end;
    }

    /** Ends MONITOR for this client if it is active. */
    public void endMonitoring() {
        Runnable end = endMonitoring;
        if (end != null) {
            endMonitoring = null;
            end.run();
        }
    }

    /** The memory of the subscriptions. */
    public long bytes() {
        return (long) SUBSCRIPTION_BYTES * (channels + patterns + shardChannels) + nameBytes;
    }
}
