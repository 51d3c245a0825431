package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.Limits;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The last messages of each idempotent producer of a stream, with the ids of their entries. A message expires some time
 * after the time in that id. Expired messages are invisible, and {@link #sweep} frees them later.
 *
 * <p>Names are strings with one character for each byte.
 */
public final class StreamProducers {
    /** An added entry brings at most one new producer, so the sweep keeps ahead. */
    private static final int PRODUCERS_PER_SWEEP = 4;

    // Estimates for the nodes of the maps, with their objects, but without the characters of names.
    private static final int OBJECT_BYTES = 104;
    private static final int PRODUCER_BYTES = 224;
    private static final int MESSAGE_BYTES = 128;

    private final NavigableMap<String, Map<String, StreamId>> producers = new TreeMap<>();
    private int durationSeconds = Limits.DEFAULT.streamIdmpSeconds();
    private int maxMessages = Limits.DEFAULT.streamIdmpMessages();
    private long added;
    private long duplicates;
    private long bytes;
    private String lastSwept = "";

    StreamProducers() {}

    /** Whether anything differs from a stream that has never had a producer. */
    boolean isUsed() {
        return added != 0
                || !producers.isEmpty()
                || !hasSettings(Limits.DEFAULT.streamIdmpSeconds(), Limits.DEFAULT.streamIdmpMessages());
    }

    int durationSeconds() {
        return durationSeconds;
    }

    /** Maximum messages of one producer. */
    int maxMessages() {
        return maxMessages;
    }

    boolean hasSettings(int seconds, int messages) {
        return durationSeconds == seconds && maxMessages == messages;
    }

    /** Changes the settings, and forgets all messages. */
    void configure(int seconds, int messages) {
        durationSeconds = seconds;
        maxMessages = messages;
        producers.clear();
        bytes = 0;
    }

    /** The number of messages that were ever recorded. */
    long added() {
        return added;
    }

    public void added(long count) {
        added = count;
    }

    /** The number of duplicates that were dropped. Replicas don't follow it. */
    long duplicates() {
        return duplicates;
    }

    public void duplicates(long count) {
        duplicates = count;
    }

    /** The id of a message's entry; null if the message is unknown or has expired. */
    @Nullable StreamId find(IdempotentId message, long nowMs) {
        StreamId id = producers.getOrDefault(message.producer(), Map.of()).get(message.name());
        return id == null || isExpired(id, nowMs) ? null : id;
    }

    private boolean isExpired(StreamId id, long nowMs) {
        return id.ms() >= 0 && id.ms() <= nowMs - durationSeconds * 1000L;
    }

    /** Makes a message the newest one of its producer. The oldest one may have to go. */
    void record(IdempotentId message, StreamId id) {
        Map<String, StreamId> messages = producers.get(message.producer());
        if (messages == null) {
            messages = new LinkedHashMap<>();
            producers.put(message.producer(), messages);
            bytes += PRODUCER_BYTES + message.producer().length();
        }
        if (messages.remove(message.name()) == null) {
            bytes += MESSAGE_BYTES + message.name().length();
        }
        messages.put(message.name(), id);
        if (messages.size() > maxMessages) {
            removeOldest(messages);
        }
        added++;
    }

    private void removeOldest(Map<String, StreamId> messages) {
        Iterator<String> names = messages.keySet().iterator();
        bytes -= MESSAGE_BYTES + names.next().length();
        names.remove();
    }

    /** Frees the expired messages of the next few producers. */
    void sweep(long nowMs) {
        for (int left = Math.min(PRODUCERS_PER_SWEEP, producers.size()); left > 0; left--) {
            Map.Entry<String, Map<String, StreamId>> next = producers.higherEntry(lastSwept);
            if (next == null) {
                next = Objects.requireNonNull(producers.firstEntry());
            }
            lastSwept = next.getKey();
            Map<String, StreamId> messages = next.getValue();
            for (int expired = countExpired(messages, nowMs); expired > 0; expired--) {
                removeOldest(messages);
            }
            if (messages.isEmpty()) {
                producers.remove(lastSwept);
                bytes -= PRODUCER_BYTES + lastSwept.length();
            }
        }
    }

    private int countExpired(Map<String, StreamId> messages, long nowMs) {
        int expired = 0;
        for (StreamId id : messages.values()) {
            if (!isExpired(id, nowMs)) {
                break;
            }
            expired++;
        }
        return expired;
    }

    /** The number of messages that have not expired, for each producer that has any. */
    IntStream tracked(long nowMs) {
        return producers.values().stream()
                .mapToInt(messages -> messages.size() - countExpired(messages, nowMs))
                .filter(count -> count > 0);
    }

    /** The messages of each producer, the oldest first. Some may have expired. Must not be changed. */
    Map<String, Map<String, StreamId>> messages() {
        return producers;
    }

    StreamProducers copy() {
        StreamProducers copy = new StreamProducers();
        copy.configure(durationSeconds, maxMessages);
        producers.forEach((name, messages) -> copy.producers.put(name, new LinkedHashMap<>(messages)));
        copy.added = added;
        copy.duplicates = duplicates;
        copy.bytes = bytes;
        return copy;
    }

    long footprintBytes() {
        return OBJECT_BYTES + bytes;
    }
}
