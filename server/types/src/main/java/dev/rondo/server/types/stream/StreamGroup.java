package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ObjectSize;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A group of consumers that share the entries of a stream. It knows the last id that was delivered, and which entries
 * are pending for which consumer. Each pending entry belongs to one consumer. Consumers are in the order of their
 * names.
 */
public final class StreamGroup {
    /** The result of {@link #entriesRead} if the number is not known. */
    public static final long UNKNOWN = -1;

    private static final long OBJECT_BYTES = ObjectSize.of(4 * ObjectSize.REFERENCE + 8) + ObjectSize.of(2 * 8);
    private static final long TREE_NODE_BYTES = ObjectSize.of(5 * ObjectSize.REFERENCE + 1);
    private static final long PENDING_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 4 * 8);

    private final byte[] name;
    private final PendingEntries pending = new PendingEntries();
    private final NavigableMap<byte[], StreamConsumer> consumers = new TreeMap<>(Arrays::compareUnsigned);
    private StreamId lastId;
    private long entriesRead;

    StreamGroup(byte[] name, StreamId lastId, long entriesRead) {
        this.name = name;
        this.lastId = lastId;
        this.entriesRead = entriesRead;
    }

    public byte[] name() {
        return name;
    }

    /** The last entry that was delivered to any consumer. */
    public StreamId lastId() {
        return lastId;
    }

    /** The number of entries ever added up to {@link #lastId}, or {@link #UNKNOWN}. */
    public long entriesRead() {
        return entriesRead;
    }

    public void lastId(StreamId newLastId) {
        lastId = newLastId;
    }

    public void entriesRead(long newEntriesRead) {
        entriesRead = newEntriesRead;
    }

    // ---- consumers ----

    public Collection<StreamConsumer> consumers() {
        return Collections.unmodifiableCollection(consumers.values());
    }

    public @Nullable StreamConsumer consumer(byte[] consumerName) {
        return consumers.get(consumerName);
    }

    /** Adds a consumer. Its name must not be present. Takes ownership of the array. */
    public StreamConsumer addConsumer(byte[] consumerName, long nowMs) {
        StreamConsumer consumer = new StreamConsumer(consumerName, nowMs);
        consumers.put(consumerName, consumer);
        return consumer;
    }

    /** Removes a consumer with all its pending entries. */
    public void removeConsumer(StreamConsumer consumer) {
        consumers.remove(consumer.name());
        consumer.pending.forEach(StreamId.MIN, entry -> {
            pending.remove(entry.id());
            return true;
        });
    }

    // ---- pending entries ----

    /** The entries that were delivered and are not acknowledged. */
    public PendingEntries pending() {
        return pending;
    }

    /** Makes an entry pending for this consumer, whether or not it was pending before. */
    public void assign(StreamId id, StreamConsumer consumer, long deliveredAtMs, long deliveries) {
        PendingEntry entry = pending.find(id);
        if (entry == null) {
            entry = new PendingEntry(id, consumer, deliveredAtMs, deliveries);
            pending.add(entry);
            consumer.pending.add(entry);
            return;
        }
        entry.deliveredAgain(deliveredAtMs, deliveries);
        if (entry.consumer != consumer) {
            entry.consumer.pending.remove(id);
            entry.consumer = consumer;
            consumer.pending.add(entry);
        }
    }

    /** Removes a pending entry. Returns false if it was not pending. */
    public boolean acknowledge(StreamId id) {
        PendingEntry entry = pending.remove(id);
        if (entry == null) {
            return false;
        }
        entry.consumer.pending.remove(id);
        return true;
    }

    // ---- as a whole ----

    /** Appends the pending entries without any search. There can be millions, and clients wait for the copy. */
    StreamGroup copy() {
        StreamGroup copy = new StreamGroup(name, lastId, entriesRead);
        IdentityHashMap<StreamConsumer, StreamConsumer> owners = new IdentityHashMap<>(consumers.size());
        for (StreamConsumer consumer : consumers.values()) {
            StreamConsumer same = copy.addConsumer(consumer.name(), consumer.seenAtMs());
            same.active(consumer.activeAtMs());
            owners.put(consumer, same);
        }
        pending.forEach(StreamId.MIN, entry -> {
            StreamConsumer owner = Objects.requireNonNull(owners.get(entry.consumer));
            PendingEntry same = new PendingEntry(entry.id(), owner, entry.deliveredAtMs, entry.deliveries);
            copy.pending.addLast(same);
            owner.pending.addLast(same);
            return true;
        });
        return copy;
    }

    long footprintBytes() {
        long bytes = OBJECT_BYTES + TREE_NODE_BYTES + ObjectSize.ofArray(name.length);
        bytes += pending.footprintBytes() + pending.size() * PENDING_BYTES;
        for (StreamConsumer consumer : consumers.values()) {
            bytes += TREE_NODE_BYTES + StreamConsumer.BYTES + ObjectSize.ofArray(consumer.name().length);
            bytes += consumer.pending.footprintBytes();
        }
        return bytes;
    }
}
