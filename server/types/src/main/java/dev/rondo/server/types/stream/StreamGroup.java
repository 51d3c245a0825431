package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ObjectSize;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A group of consumers that share the entries of a stream. It knows the last id that was delivered, and which entries
 * are pending for which consumer. Each pending entry belongs to one consumer, or is released. Consumers are in the
 * order of their names.
 */
public final class StreamGroup {
    /** The result of {@link #entriesRead} if the number is not known. */
    public static final long UNKNOWN = -1;

    private static final long OBJECT_BYTES = ObjectSize.of(6 * ObjectSize.REFERENCE + 2 * 8) + ObjectSize.of(2 * 8);
    private static final long TREE_NODE_BYTES = ObjectSize.of(5 * ObjectSize.REFERENCE + 1);
    private static final long PENDING_BYTES = ObjectSize.of(ObjectSize.REFERENCE + 5 * 8);
    private static final Comparator<PendingEntry> CLAIM_ORDER = Comparator.comparingLong(PendingEntry::deliveredAtMs)
            .thenComparing(entry -> !entry.isReleased())
            .thenComparingLong(entry -> entry.turn);

    private final byte[] name;
    private final PendingEntries pending = new PendingEntries();
    private final NavigableMap<byte[], StreamConsumer> consumers = new TreeMap<>(Arrays::compareUnsigned);
    private final Set<PendingEntry> released = new LinkedHashSet<>();
    /** The pending entries in {@link #CLAIM_ORDER}. Null until XREADGROUP CLAIM needs it. */
    private @Nullable NavigableSet<PendingEntry> claimQueue;

    private long turns;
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
            dequeue(entry);
            return true;
        });
    }

    // ---- pending entries ----

    /** The entries that were delivered and are not acknowledged. */
    public PendingEntries pending() {
        return pending;
    }

    /** The pending entries without a consumer, in the order of their release. */
    Collection<PendingEntry> released() {
        return Collections.unmodifiableCollection(released);
    }

    /** Makes an entry pending without a consumer, whether or not it was pending before. */
    public void release(StreamId id, long deliveries) {
        put(id, null, 0, deliveries);
    }

    /** Makes an entry pending for this consumer, whether or not it was pending before. */
    public void assign(StreamId id, StreamConsumer consumer, long deliveredAtMs, long deliveries) {
        put(id, consumer, deliveredAtMs, deliveries);
    }

    private void put(StreamId id, @Nullable StreamConsumer consumer, long deliveredAtMs, long deliveries) {
        PendingEntry entry = new PendingEntry(id, consumer, deliveredAtMs, deliveries, turns++);
        PendingEntry old = pending.put(entry);
        if (old != null) {
            dequeue(old);
            if (old.isReleased() || !Arrays.equals(old.consumer, entry.consumer)) {
                detach(old);
            }
        }
        if (consumer == null) {
            released.add(entry);
        } else {
            consumer.pending.put(entry);
        }
        if (claimQueue != null) {
            claimQueue.add(entry);
        }
    }

    private void detach(PendingEntry entry) {
        if (entry.consumer == null) {
            released.remove(entry);
        } else {
            Objects.requireNonNull(consumers.get(entry.consumer)).pending.remove(entry.id());
        }
    }

    /** Removes a pending entry. Returns false if it was not pending. */
    public boolean acknowledge(StreamId id) {
        PendingEntry entry = pending.remove(id);
        if (entry == null) {
            return false;
        }
        dequeue(entry);
        detach(entry);
        return true;
    }

    // ---- XREADGROUP CLAIM ----

    /**
     * Visits the pending entries that the stream still has, until the visitor returns false. The entry that has been
     * idle longest comes first. The group must not change meanwhile.
     */
    void forEachClaimable(StreamValue stream, Predicate<PendingEntry> visitor) {
        if (claimQueue == null) {
            claimQueue = sortedForClaims();
        }
        for (Iterator<PendingEntry> entries = claimQueue.iterator(); entries.hasNext(); ) {
            PendingEntry entry = entries.next();
            if (stream.contains(entry.id())) {
                if (!visitor.test(entry)) {
                    return;
                }
            } else if (!entry.id().isAfter(stream.lastId())) {
                entries.remove(); // it stays pending, but later reads need not pass it again
            }
        }
    }

    /** Whether a client may be waiting for pending entries to become idle. */
    boolean hasClaimQueue() {
        return claimQueue != null;
    }

    /** Must be called when the ids of deleted entries can be used again. */
    void refillClaimQueue() {
        if (claimQueue != null) {
            claimQueue = sortedForClaims();
        }
    }

    private NavigableSet<PendingEntry> sortedForClaims() {
        NavigableSet<PendingEntry> sorted = new TreeSet<>(CLAIM_ORDER);
        pending.forEach(StreamId.MIN, sorted::add);
        return sorted;
    }

    private void dequeue(PendingEntry entry) {
        if (claimQueue != null) {
            claimQueue.remove(entry);
        }
    }

    // ---- loading ----

    /** Adds a pending entry whose owner comes later. Returns false if its id is not the highest. */
    boolean loadPending(StreamId id, long deliveredAtMs, long deliveries) {
        return (pending.size() == 0 || id.isAfter(pending.last().id()))
                && pending.put(new PendingEntry(id, null, deliveredAtMs, deliveries, turns++)) == null;
    }

    /** Gives a loaded entry to a consumer, or releases it. Returns false if no such entry waits for that. */
    boolean loadOwner(StreamId id, @Nullable StreamConsumer owner) {
        PendingEntry loaded = pending.find(id);
        if (loaded == null || loaded.consumer != null || !released.isEmpty() && released.contains(loaded)) {
            return false;
        }
        if (owner == null) {
            release(id, loaded.deliveries);
        } else { // deliveries of the same millisecond keep the order of their ids
            PendingEntry owned = new PendingEntry(id, owner, loaded.deliveredAtMs, loaded.deliveries, loaded.turn);
            pending.put(owned);
            owner.pending.put(owned);
        }
        return true;
    }

    /** Whether {@link #loadOwner} was called for all loaded entries. */
    boolean isLoaded() {
        return pending.size()
                == released.size()
                        + consumers.values().stream()
                                .mapToInt(each -> each.pending.size())
                                .sum();
    }

    // ---- as a whole ----

    /** Shares the pending entries. There can be millions, and clients wait for the copy. */
    StreamGroup copy() {
        StreamGroup copy = new StreamGroup(name, lastId, entriesRead);
        for (StreamConsumer consumer : consumers.values()) {
            StreamConsumer same = copy.addConsumer(consumer.name(), consumer.seenAtMs());
            same.active(consumer.activeAtMs());
            same.pending.share(consumer.pending);
        }
        copy.pending.share(pending);
        copy.released.addAll(released);
        copy.turns = turns;
        return copy;
    }

    long footprintBytes() {
        long bytes = OBJECT_BYTES + TREE_NODE_BYTES + ObjectSize.ofArray(name.length);
        bytes += pending.footprintBytes() + pending.size() * PENDING_BYTES;
        bytes += TREE_NODE_BYTES * (released.size() + (claimQueue == null ? 0L : claimQueue.size()));
        for (StreamConsumer consumer : consumers.values()) {
            bytes += TREE_NODE_BYTES + StreamConsumer.BYTES + ObjectSize.ofArray(consumer.name().length);
            bytes += consumer.pending.footprintBytes();
        }
        return bytes;
    }
}
