package dev.rondo.server.gateway;

import dev.rondo.membership.Identity;
import dev.rondo.server.encoding.Glob;
import dev.rondo.server.gateway.proto.SubscriberProtos.Count;
import dev.rondo.server.gateway.proto.SubscriberProtos.CountUpdate;
import dev.rondo.server.keyspace.Key;
import dev.rondo.server.pubsub.Kind;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The numbers of subscribers that one other node has sent; see {@link CountSender}. Thread-safe; reads take no lock.
 */
final class CountReceiver {
    /** After an overflow, the node is asked for all names again after so many ticks. */
    static final int OVERFLOW_TICKS = 150;

    private static final Logger log = LoggerFactory.getLogger(CountReceiver.class);
    private static final Comparator<Key> BY_BYTES = (one, other) -> Arrays.compare(one.bytes(), other.bytes());
    private static final int ENTRY_BYTES = 96;
    /** Maximum work for the patterns of one message. Patterns beyond it are not counted. */
    private static final long MAX_SEARCH_STEPS = 1L << 26;

    private record Entry(int subscribers, @Nullable Glob pattern) {
        long sizeBytes(byte[] name) {
            return (pattern == null ? 0 : pattern.sizeBytes()) + ENTRY_BYTES + name.length;
        }
    }

    private final Identity node;
    private final Map<Key, Entry> channels = new ConcurrentSkipListMap<>(BY_BYTES);
    private final Map<Key, Entry> patterns = new ConcurrentSkipListMap<>(BY_BYTES);
    private long sizeBytes;
    private long lastApplied;
    private int overflowTicks; // while positive, updates are confirmed but not kept
    private volatile boolean isComplete;
    private volatile boolean hasGateway;

    CountReceiver(Identity node) {
        this.node = node;
    }

    /** Returns false if earlier updates are missing. */
    synchronized boolean apply(CountUpdate update, long maxBytes) {
        hasGateway = update.getHasGateway();
        if (overflowTicks > 0 || update.getNumber() <= lastApplied) {
            return true;
        }
        if (update.getPrevious() == 0) {
            clear();
        } else if (update.getPrevious() != lastApplied) {
            return false;
        }
        for (Count count : update.getCountsList()) {
            put(count);
            if (sizeBytes > maxBytes) {
                clear();
                overflowTicks = OVERFLOW_TICKS;
                log.warn(
                        "The channels of node {} take more than {} bytes here, so gateways can't count their subscribers",
                        node.id(),
                        maxBytes);
                return true;
            }
        }
        lastApplied = update.getNumber();
        isComplete = update.getIsComplete();
        return true;
    }

    private void put(Count count) {
        byte[] name = count.getName().toByteArray();
        Map<Key, Entry> entries = count.getIsPattern() ? patterns : channels;
        Entry old = entries.get(new Key(name));
        sizeBytes -= old == null ? 0 : old.sizeBytes(name);
        if (count.getSubscribers() == 0) {
            entries.remove(new Key(name));
        } else {
            Entry entry = new Entry(count.getSubscribers(), count.getIsPattern() ? Glob.of(name) : null);
            entries.put(new Key(name), entry);
            sizeBytes += entry.sizeBytes(name);
        }
    }

    private void clear() {
        isComplete = false;
        channels.clear();
        patterns.clear();
        sizeBytes = 0;
        lastApplied = 0;
    }

    synchronized void tick() {
        overflowTicks = Math.max(0, overflowTicks - 1);
    }

    boolean isComplete() {
        return isComplete;
    }

    boolean hasGateway() {
        return hasGateway;
    }

    long subscribers(byte[] channel) {
        Entry entry = channels.get(new Key(channel));
        return entry == null ? 0 : entry.subscribers;
    }

    long receivers(byte[] channel) {
        long receivers = subscribers(channel);
        long stepsLeft = MAX_SEARCH_STEPS;
        for (Entry entry : patterns.values()) {
            Glob pattern = Objects.requireNonNull(entry.pattern);
            long steps = pattern.searchSteps(channel);
            if (steps <= stepsLeft) {
                stepsLeft -= steps;
                receivers += pattern.matches(channel) ? entry.subscribers : 0;
            }
        }
        return receivers;
    }

    Stream<byte[]> names(Kind kind) {
        return (kind == Kind.PATTERN ? patterns : channels).keySet().stream().map(Key::bytes);
    }
}
