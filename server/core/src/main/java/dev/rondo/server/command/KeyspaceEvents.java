package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import java.util.Arrays;

/**
 * Publishes keyspace events to the subscribers of this node. Nodes do not forward events. Only the primary of a slot
 * publishes its events, so a client that subscribes on every node gets each event once.
 *
 * <p>Called under the lock of the key's slot, so that the events of a key keep their order. It never blocks, and costs
 * one read of a field if the class is not enabled. Thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/develop/use/keyspace-notifications/">for the channels</a>
 */
public final class KeyspaceEvents {
    /** The classes of "A": all but new keys, which have another event too, and misses, which are no changes. */
    private static final String ALL = "g$lshzxetd";

    /** The channels of this node. */
    public interface Channels {
        /** Whether nobody has subscribed to any channel or pattern. */
        boolean isUnheard();

        /** Delivers a message to the subscribers on this node, and returns their number. */
        int deliver(byte[] channel, byte[] message);
    }

    private final Channels channels;
    private volatile int chosen; // one bit for each class; 0 if neither channel is enabled
    private volatile boolean onKeyChannel;
    private volatile boolean onEventChannel;

    public KeyspaceEvents(Channels channels) {
        this.channels = channels;
    }

    /** Enables classes and channels (K, E) by the letters of {@code notify-keyspace-events}. */
    public void choose(String letters) {
        String all = letters.replace("A", ALL);
        int classes = 0;
        for (EventClass each : EventClass.values()) {
            classes |= all.indexOf(each.letter()) < 0 ? 0 : bit(each);
        }
        onKeyChannel = all.contains("K");
        onEventChannel = all.contains("E");
        chosen = onKeyChannel || onEventChannel ? classes : 0;
    }

    private static int bit(EventClass of) {
        return 1 << of.ordinal();
    }

    /** Whether events of the class are published. */
    public boolean isChosen(EventClass of) {
        return (chosen & bit(of)) != 0;
    }

    /** Publishes an event. Its class must be {@linkplain #isChosen enabled}. */
    public void publish(String event, int database, byte[] key) {
        if (channels.isUnheard()) {
            return;
        }
        byte[] name = Ascii.bytes(event);
        if (onKeyChannel) {
            channels.deliver(channel("__keyspace@", database, key), name);
        }
        if (onEventChannel) {
            channels.deliver(channel("__keyevent@", database, name), key);
        }
    }

    private static byte[] channel(String prefix, int database, byte[] name) {
        byte[] start = Ascii.bytes(prefix + database + "__:");
        byte[] channel = Arrays.copyOf(start, start.length + name.length);
        System.arraycopy(name, 0, channel, start.length, name.length);
        return channel;
    }
}
