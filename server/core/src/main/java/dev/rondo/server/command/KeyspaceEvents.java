package dev.rondo.server.command;

import dev.rondo.server.resp.Ascii;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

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
    /** The classes of "A". It lacks those that accompany another event, and misses, which are no changes. */
    public static final String ALL = "g$lshzxetda";

    /** The kinds of channels. Subkeys are the parts of a value, such as the fields of a hash. */
    private enum Kind {
        KEYSPACE('K'),
        KEYEVENT('E'),
        SUBKEYSPACE('S'),
        SUBKEYEVENT('T'),
        SUBKEYSPACEITEM('I'),
        SUBKEYSPACEEVENT('V');

        private final char letter;
        private final String prefix = "__" + name().toLowerCase(Locale.ROOT) + "@";

        Kind(char letter) {
            this.letter = letter;
        }

        boolean needsSubkeys() {
            return this != KEYSPACE && this != KEYEVENT;
        }
    }

    /** The channels of this node. */
    public interface Channels {
        /** Nobody subscribes. */
        Channels NONE = new Channels() {
            @Override
            public boolean hasNoSubscribers() {
                return true;
            }

            @Override
            public int deliver(byte[] channel, byte[] message) {
                return 0;
            }
        };

        /** Whether nobody has subscribed to any channel or pattern. */
        boolean hasNoSubscribers();

        /** Delivers a message to the subscribers on this node, and returns their number. */
        int deliver(byte[] channel, byte[] message);
    }

    private final Channels channels;
    private volatile int chosen; // one bit for each class; 0 if no kind of channel is enabled
    private volatile List<Kind> kinds = List.of();

    public KeyspaceEvents(Channels channels) {
        this.channels = channels;
    }

    /** Enables classes and channels by the letters of {@code notify-keyspace-events}. */
    public void choose(String letters) {
        String all = letters.replace("A", ALL);
        int classes = 0;
        for (EventClass each : EventClass.values()) {
            classes |= all.indexOf(each.letter()) < 0 ? 0 : bit(each);
        }
        kinds = Stream.of(Kind.values())
                .filter(kind -> all.indexOf(kind.letter) >= 0)
                .toList();
        chosen = kinds.isEmpty() ? 0 : classes;
    }

    private static int bit(EventClass of) {
        return 1 << of.ordinal();
    }

    /** Whether events of the class are published. */
    public boolean isChosen(EventClass of) {
        return (chosen & bit(of)) != 0;
    }

    /**
     * Publishes an event. Its class must be {@linkplain #isChosen enabled}.
     *
     * @param subkeys empty if the event concerns the whole key
     */
    public void publish(String event, int database, byte[] key, List<byte[]> subkeys) {
        if (channels.hasNoSubscribers()) {
            return;
        }
        byte[] name = Ascii.bytes(event);
        for (Kind kind : kinds) {
            if (!kind.needsSubkeys() || !subkeys.isEmpty()) {
                deliver(kind, Ascii.bytes(kind.prefix + database + "__"), name, key, subkeys);
            }
        }
    }

    private void deliver(Kind kind, byte[] prefix, byte[] event, byte[] key, List<byte[]> subkeys) {
        switch (kind) {
            case KEYSPACE -> channels.deliver(join(prefix, ':', key), event);
            case KEYEVENT -> channels.deliver(join(prefix, ':', event), key);
            case SUBKEYSPACE -> channels.deliver(join(prefix, ':', key), join(event, '|', withLengths(subkeys)));
            case SUBKEYEVENT ->
                channels.deliver(join(prefix, ':', event), join(withLengths(List.of(key)), '|', withLengths(subkeys)));
            case SUBKEYSPACEEVENT -> channels.deliver(join(prefix, ':', join(event, '|', key)), withLengths(subkeys));
            case SUBKEYSPACEITEM -> {
                if (Ascii.string(key).indexOf('\n') < 0) { // otherwise the channel would be ambiguous
                    byte[] ofKey = join(prefix, ':', key);
                    subkeys.forEach(subkey -> channels.deliver(join(ofKey, '\n', subkey), event));
                }
            }
        }
    }

    /** A text such as "3:age,4:name". */
    private static byte[] withLengths(List<byte[]> names) {
        ByteArrayOutputStream text = new ByteArrayOutputStream();
        for (byte[] name : names) {
            text.writeBytes(Ascii.bytes((text.size() == 0 ? "" : ",") + name.length + ":"));
            text.writeBytes(name);
        }
        return text.toByteArray();
    }

    private static byte[] join(byte[] first, char separator, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + 1 + second.length);
        both[first.length] = (byte) separator;
        System.arraycopy(second, 0, both, first.length + 1, second.length);
        return both;
    }
}
