package dev.rondo.server.types.stream;

import dev.rondo.server.datatype.DataType;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.encoding.Listpack;
import dev.rondo.server.encoding.ObjectSize;
import dev.rondo.server.resp.Ascii;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A stream: entries of fields and values in the order of their ids, in nodes of a few kilobytes, and groups of
 * consumers.
 *
 * <ul>
 *   <li>Entries are added at the tail.
 *   <li>An id is found by binary search among the nodes and a walk within one node.
 *   <li>An entry with the same fields as the first one in its node takes about six bytes besides its values.
 * </ul>
 *
 * <p>A node is removed when all its entries are deleted. There is one exception, as in Redis: trimming to an id keeps
 * the node if it ends with a deleted entry that is not before the id. So trimming by whole nodes has the same result as
 * in Redis.
 */
public final class StreamValue extends Value {
    /** Maximum bytes of an entry, and of a node. */
    public static final int MAX_BYTES = 1 << 30;

    private static final long OBJECT_BYTES =
            ObjectSize.of(7 * ObjectSize.REFERENCE + 3 * 8 + 8 + 4 + 8) + 4 * ObjectSize.of(2 * 8);
    private static final long NODE_BYTES = ObjectSize.of(2 * ObjectSize.REFERENCE + 4)
            + ObjectSize.of(2 * 8)
            + ObjectSize.of(ObjectSize.REFERENCE + 3 * 4);
    /** The number of nodes that are measured to estimate the memory of a long stream. */
    private static final int SAMPLED_NODES = 16;

    private static final byte[] CONSUMER_OF_RELEASED = Ascii.bytes("released");

    /** Receives entries of a stream, which must not change meanwhile. */
    @FunctionalInterface
    public interface Visitor {
        /** Returns whether to continue. */
        boolean visit(StreamEntry entry);
    }

    private final StreamNodes nodes;
    private long length;
    private StreamId firstId = StreamId.MIN; // of the present entries; MIN if there are none
    private StreamId topId = StreamId.MIN;
    private StreamId lastId = StreamId.MIN;
    private StreamId maxDeletedId = StreamId.MIN;
    private long entriesAdded;
    private @Nullable NavigableMap<byte[], StreamGroup> groups; // null while there are none
    private @Nullable StreamProducers producers; // null until first changed
    private long steps;
    private long groupBytes; // measured some changes ago
    private int changesUntilGroups;

    /** An empty stream. */
    public StreamValue() {
        this(new StreamNodes());
    }

    private StreamValue(StreamNodes nodes) {
        this.nodes = nodes;
    }

    @Override
    public DataType<?> type() {
        return StreamType.STREAM;
    }

    @Override
    public String encoding() {
        return "stream";
    }

    @Override
    public long size() {
        return length;
    }

    /** The number of nodes and entries visited so far. Tests use it to check the complexity. */
    long steps() {
        return steps + nodes.visited();
    }

    // ---- counters ----

    /** The id of the first entry; {@link StreamId#MIN} if there is none. */
    public StreamId firstId() {
        return firstId;
    }

    /** The id of the last entry; {@link StreamId#MIN} if there is none. */
    public StreamId topId() {
        return topId;
    }

    /** The id that the next entry must exceed. */
    public StreamId lastId() {
        return lastId;
    }

    /** The highest id that was deleted individually, not by trimming; {@link StreamId#MIN} if there is none. */
    public StreamId maxDeletedId() {
        return maxDeletedId;
    }

    /** The number of entries that were ever added. */
    public long entriesAdded() {
        return entriesAdded;
    }

    /** Forgets deleted entries above the id, because the next entry could otherwise follow a higher one. */
    public void lastId(StreamId id) {
        while (nodes.count() > 0 && !nodes.get(nodes.count() - 1).cutDeletedAfter(id)) {
            nodes.remove(nodes.count() - 1);
        }
        if (id.isBefore(lastId)) {
            groups().forEach(StreamGroup::refillClaimQueue);
        }
        lastId = id;
    }

    public void maxDeletedId(StreamId id) {
        maxDeletedId = id;
    }

    public void entriesAdded(long count) {
        entriesAdded = count;
    }

    // ---- adding ----

    /**
     * Adds an entry after {@link #lastId}, with the alternating fields and values of {@code arguments}, starting at
     * {@code from}. Keeps none of the arrays.
     */
    public void add(StreamId id, byte[][] arguments, int from, Limits limits) {
        StreamNode last = nodes.count() == 0 ? null : nodes.get(nodes.count() - 1);
        if (last != null && isFull(last, bytes(arguments, from), limits)) {
            last.trimToSize();
            last = null;
        }
        if (last == null) {
            nodes.addLast(new StreamNode(id, arguments, from));
        } else {
            last.add(id, arguments, from);
        }
        length++;
        entriesAdded++;
        lastId = id;
        topId = id;
        if (length == 1) {
            firstId = id;
        }
    }

    /** The size of an entry's fields and values. */
    public static long bytes(byte[][] arguments, int from) {
        long bytes = 0;
        for (int i = from; i < arguments.length; i++) {
            bytes += arguments[i].length;
        }
        return bytes;
    }

    private static boolean isFull(StreamNode node, long moreBytes, Limits limits) {
        long maxBytes = limits.streamNodeBytes() == 0 ? MAX_BYTES : Math.min(MAX_BYTES, limits.streamNodeBytes());
        return node.sizeBytes() + moreBytes >= maxBytes
                || limits.streamNodeEntries() != 0 && (long) node.live() + node.deleted() >= limits.streamNodeEntries();
    }

    // ---- finding ----

    public boolean contains(StreamId id) {
        boolean[] found = {false};
        forEach(id, id, false, entry -> {
            found[0] = true;
            return false;
        });
        return found[0];
    }

    /**
     * Visits the entries from one id to another (both inclusive), in reverse order if {@code reverse}, until the
     * visitor returns false.
     */
    public void forEach(StreamId from, StreamId to, boolean reverse, Visitor visitor) {
        if (nodes.count() == 0 || from.isAfter(to)) {
            return;
        }
        if (reverse) {
            for (int place = nodes.floor(to); place >= 0; place--) {
                if (!visitBackwards(nodes.get(place), from, to, visitor)) {
                    return;
                }
            }
        } else {
            for (int place = Math.max(0, nodes.floor(from)); place < nodes.count(); place++) {
                if (!visit(nodes.get(place), from, to, visitor)) {
                    return;
                }
            }
        }
    }

    /** Visits entries of one node. Returns whether to continue with the next node. */
    private boolean visit(StreamNode node, StreamId from, StreamId to, Visitor visitor) {
        for (int at = node.first(); at != StreamNode.NONE; at = node.next(at)) {
            steps++;
            if (node.isDeleted(at) || node.compare(at, from) < 0) {
                continue;
            }
            if (node.compare(at, to) > 0 || !visitor.visit(new StreamEntry(node, at))) {
                return false;
            }
        }
        return true;
    }

    private boolean visitBackwards(StreamNode node, StreamId from, StreamId to, Visitor visitor) {
        for (int at = node.last(); at != StreamNode.NONE; at = node.previous(at)) {
            steps++;
            if (node.isDeleted(at) || node.compare(at, to) > 0) {
                continue;
            }
            if (node.compare(at, from) < 0 || !visitor.visit(new StreamEntry(node, at))) {
                return false;
            }
        }
        return true;
    }

    // ---- removing ----

    /** Deletes an entry. Returns false if there is none with this id. */
    public boolean delete(StreamId id) {
        int place = nodes.floor(id);
        if (place < 0) {
            return false;
        }
        StreamNode node = nodes.get(place);
        int at = node.first();
        while (at != StreamNode.NONE && node.compare(at, id) < 0) {
            steps++;
            at = node.next(at);
        }
        if (at == StreamNode.NONE || node.compare(at, id) != 0 || node.isDeleted(at)) {
            return false;
        }
        if (node.live() == 1) {
            nodes.remove(place);
        } else {
            node.delete(at);
        }
        length--;
        if (id.isAfter(maxDeletedId)) {
            maxDeletedId = id;
        }
        if (id.equals(firstId) || id.equals(topId)) {
            findEdges();
        }
        return true;
    }

    /** Removes the oldest entries. As in Redis, it ends with the first node that it does not reach as a whole. */
    public StreamTrim.Result trim(StreamTrim trim) {
        long before = length;
        StreamId end = StreamId.MIN;
        GroupScan scan = new GroupScan(trim.policy(), groups());
        int place = 0;
        while (place < nodes.count() && !trim.isShortEnough(length)) {
            StreamNode node = nodes.get(place);
            if (trim.limit() != 0 && before - length + node.live() > trim.limit()
                    || node.live() > 0 && scan.keepsAllFrom(node.id())) {
                break;
            }
            boolean isWhole = trim.takesWhole(node, length);
            boolean ignoresGroups = trim.policy() == DeletePolicy.KEEPREF;
            if (isWhole && ignoresGroups) {
                length -= node.live();
                end = node.id(node.last()).next();
            } else if (!ignoresGroups || !trim.wholeNodes()) {
                end = trimEntries(node, trim, scan, isWhole);
            }
            if (!isWhole) {
                break;
            }
            if (ignoresGroups || node.live() == 0) {
                nodes.remove(place);
            } else {
                place++;
            }
        }
        if (length != before) {
            findEdges();
        }
        return new StreamTrim.Result(before - length, end);
    }

    /** Marks entries of a node as deleted. Returns the {@linkplain StreamTrim.Result#end end} of the trim so far. */
    private @Nullable StreamId trimEntries(StreamNode node, StreamTrim trim, GroupScan scan, boolean isWhole) {
        int[] taken = new int[node.live()];
        int count = 0;
        int at = node.first();
        for (; at != StreamNode.NONE && (isWhole || trim.takes(node, at, length - count)); at = node.next(at)) {
            if (!node.isDeleted(at) && scan.release(node.id(at))) {
                taken[count++] = at;
            }
        }
        StreamId end = at == StreamNode.NONE ? node.id(node.last()).next() : node.id(at);
        node.delete(Arrays.copyOf(taken, count));
        length -= count;
        return end;
    }

    private void findEdges() {
        firstId = StreamId.MIN;
        topId = StreamId.MIN;
        forEach(StreamId.MIN, StreamId.MAX, false, entry -> {
            firstId = entry.id();
            return false;
        });
        forEach(StreamId.MIN, StreamId.MAX, true, entry -> {
            topId = entry.id();
            return false;
        });
    }

    /** As in Redis, assumes that all groups have as many pending entries as the first. */
    @Override
    public long pieces() {
        long groupPieces = groups().stream()
                .limit(1)
                .mapToLong(first -> groups().size() * (1L + first.pending().size()))
                .sum();
        return nodes.count() + groupPieces;
    }

    // ---- groups ----

    /** The groups in the order of their names. */
    public Collection<StreamGroup> groups() {
        return groups == null ? Collections.emptyList() : Collections.unmodifiableCollection(groups.values());
    }

    public @Nullable StreamGroup group(byte[] name) {
        return groups == null ? null : groups.get(name);
    }

    /** Adds a group. Its name must not be present. Takes ownership of the array. */
    public StreamGroup addGroup(byte[] name, StreamId groupLastId, long entriesRead) {
        if (groups == null) {
            groups = new TreeMap<>(Arrays::compareUnsigned);
        }
        StreamGroup group = new StreamGroup(name, groupLastId, entriesRead);
        groups.put(name, group);
        return group;
    }

    /** Removes a group. Returns false if there is none with this name. */
    public boolean removeGroup(byte[] name) {
        return groups != null && groups.remove(name) != null;
    }

    /** Whether there are entries that were not delivered to the group yet. */
    public boolean hasNewFor(StreamGroup group) {
        return length > 0 && topId.isAfter(group.lastId());
    }

    /** Whether a group has yet to receive or to acknowledge this id. */
    boolean isNeeded(StreamId id) {
        return groups().stream()
                .anyMatch(group -> id.isAfter(group.lastId()) || group.pending().find(id) != null);
    }

    /** Records that the group receives the next entry. Its counter goes on unless it may have skipped an entry. */
    public void deliver(StreamGroup group, StreamId id) {
        advance(group, id, group.lastId().isBefore(firstId) || isDeletedFrom(group.lastId()));
    }

    /** Like {@link #deliver}, by the rule of Redis 7.2. Such a source does not propagate the counter. */
    void replayDelivery(StreamGroup group, StreamId id) {
        advance(group, id, isDeletedFrom(id));
    }

    private void advance(StreamGroup group, StreamId id, boolean mayHaveSkipped) {
        if (!id.isAfter(group.lastId())) {
            return;
        }
        if (group.entriesRead() != StreamGroup.UNKNOWN && !mayHaveSkipped) {
            group.entriesRead(group.entriesRead() + 1);
        } else if (entriesAdded != 0) {
            group.entriesRead(entriesUpTo(id));
        }
        group.lastId(id);
    }

    /** Whether an entry with this id or a higher one may have been deleted individually. */
    private boolean isDeletedFrom(StreamId id) {
        return length > 0 && !maxDeletedId.equals(StreamId.MIN) && !id.isAfter(maxDeletedId);
    }

    /** The number of entries ever added up to this id; {@link StreamGroup#UNKNOWN} if it is uncertain. */
    public long entriesUpTo(StreamId id) {
        if (entriesAdded == 0 || length == 0 && !id.isAfter(lastId) || id.equals(lastId)) {
            return entriesAdded;
        }
        boolean isCertain = maxDeletedId.equals(StreamId.MIN) || maxDeletedId.isBefore(firstId);
        if (id.isAfter(lastId) || !isCertain || id.isAfter(firstId)) {
            return StreamGroup.UNKNOWN;
        }
        return entriesAdded - length + (id.equals(firstId) ? 1 : 0);
    }

    /** The number of entries that were not delivered to the group yet; null if it is uncertain. */
    public @Nullable Long lag(StreamGroup group) {
        if (entriesAdded == 0 || length == 0) {
            return 0L;
        }
        if (group.lastId().isBefore(firstId) && maxDeletedId.isBefore(firstId)) {
            return length;
        }
        boolean isCounted = group.entriesRead() != StreamGroup.UNKNOWN && !isDeletedFrom(group.lastId());
        long read = isCounted ? group.entriesRead() : entriesUpTo(group.lastId());
        return read == StreamGroup.UNKNOWN ? null : (Long) (entriesAdded - read);
    }

    // ---- idempotent producers ----

    /** The producers, which the caller must not change. */
    StreamProducers producers() {
        return producers == null ? new StreamProducers() : producers;
    }

    void producers(StreamProducers loaded) {
        producers = loaded;
    }

    /** The producers, for a change. Most streams never need this object. */
    public StreamProducers editProducers() {
        if (producers == null) {
            producers = new StreamProducers();
        }
        return producers;
    }

    /** Frees some expired messages. The last id limits the time, so a late replay forgets no more than the primary. */
    void sweepProducers(long nowMs) {
        if (producers != null) {
            producers.sweep(Long.compareUnsigned(lastId.ms(), nowMs) < 0 ? lastId.ms() : nowMs);
        }
    }

    // ---- as a whole ----

    /** Whether the stream has released entries or idempotent producers. Valkey and Redis 7 can't load them. */
    public boolean needsRedis8() {
        return producers != null && producers.isUsed()
                || groups().stream().anyMatch(group -> !group.released().isEmpty());
    }

    /** A copy without producers. Released entries belong to a consumer "released", and anyone can claim them. */
    StreamValue forOlderServers() {
        StreamValue copy = copy();
        copy.producers = null;
        for (StreamGroup group : copy.groups()) {
            for (PendingEntry entry : List.copyOf(group.released())) {
                StreamConsumer present = group.consumer(CONSUMER_OF_RELEASED);
                StreamConsumer owner = present == null ? group.addConsumer(CONSUMER_OF_RELEASED, 0) : present;
                group.assign(entry.id(), owner, 0, entry.deliveries());
            }
        }
        return copy;
    }

    /** Whether a node has an entry that is not deleted. */
    boolean hasEntriesIn(int node) {
        return nodes.get(node).live() > 0;
    }

    /** The number of nodes. */
    public int nodes() {
        return nodes.count();
    }

    /** The listpack of a node. Must not be changed. */
    public Listpack node(int index) {
        return nodes.get(index).pack();
    }

    /** The id that the entries of a node are stored relative to. */
    public StreamId nodeId(int index) {
        return nodes.get(index).id();
    }

    /**
     * Appends a node in Redis's layout. Takes ownership of the listpack.
     *
     * @return false if the listpack is not a node, or does not belong after the other nodes
     */
    public boolean addNode(StreamId id, Listpack pack) {
        StreamNode node = StreamNode.of(id, pack);
        boolean isInOrder = nodes.count() == 0
                || nodes.get(nodes.count() - 1)
                                .compare(nodes.get(nodes.count() - 1).last(), id)
                        < 0;
        if (node == null || !isInOrder) {
            return false;
        }
        nodes.addLast(node);
        visit(node, StreamId.MIN, StreamId.MAX, entry -> {
            topId = entry.id();
            firstId = length == 0 ? topId : firstId;
            length++;
            return true;
        });
        return true;
    }

    @Override
    public void fit(Limits limits) {
        // Redis does not change existing nodes either. The limits apply to new ones.
    }

    @Override
    public StreamValue copy() {
        StreamValue copy = new StreamValue(nodes.copy());
        copy.length = length;
        copy.firstId = firstId;
        copy.topId = topId;
        copy.lastId = lastId;
        copy.maxDeletedId = maxDeletedId;
        copy.entriesAdded = entriesAdded;
        copy.producers = producers == null ? null : producers.copy();
        if (groups != null) {
            copy.groups = new TreeMap<>(Arrays::compareUnsigned);
            for (StreamGroup group : groups.values()) {
                copy.groups.put(group.name(), group.copy());
            }
        }
        return copy;
    }

    @Override
    public long footprintBytes() {
        return entryBytes() + groupBytes() + producerBytes();
    }

    /** Measures the groups only once in as many changes as there are consumers. */
    @Override
    protected long quickFootprintBytes() {
        if (groups != null && --changesUntilGroups < 0) {
            groupBytes = groupBytes();
            changesUntilGroups = groups().stream()
                    .mapToInt(group -> group.consumers().size() + 1)
                    .sum();
        } else if (groups == null) {
            groupBytes = 0;
        }
        return entryBytes() + groupBytes + producerBytes();
    }

    private long producerBytes() {
        return producers == null ? 0 : producers.footprintBytes();
    }

    private long groupBytes() {
        return groups().stream().mapToLong(StreamGroup::footprintBytes).sum();
    }

    private long entryBytes() {
        int sampled = Math.min(SAMPLED_NODES, nodes.count());
        long bytes = 0;
        for (int i = 0; i < sampled; i++) {
            int place = (int) ((long) i * nodes.count() / sampled);
            bytes += NODE_BYTES + ObjectSize.ofArray(nodes.get(place).allocatedBytes());
        }
        return OBJECT_BYTES + nodes.footprintBytes() + (sampled == 0 ? 0 : bytes * nodes.count() / sampled);
    }
}
