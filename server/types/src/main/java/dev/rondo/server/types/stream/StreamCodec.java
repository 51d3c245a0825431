package dev.rondo.server.types.stream;

import dev.rondo.server.datatype.ItemReader;
import dev.rondo.server.datatype.ItemWriter;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.encoding.Limits;
import dev.rondo.server.rdb.Dialect;
import dev.rondo.server.rdb.RdbFormatException;
import dev.rondo.server.rdb.RdbReader;
import dev.rondo.server.rdb.RdbWriter;
import dev.rondo.server.resp.Ascii;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The encodings of a stream: nodes, counters, and groups with their consumers. Stateless.
 *
 * <ul>
 *   <li>The first encoding has fewer counters.
 *   <li>The second one, of Redis 7.0, has all counters. This class writes it whenever it suffices.
 *   <li>The third one, of Redis 7.2, adds the time at which each consumer last received an entry. Redis 7.0 refuses it.
 *   <li>The fourth one, of Redis 8.6, adds the messages of idempotent producers.
 *   <li>The fifth one, of Redis 8.8, adds pending entries that XNACK has taken from their consumers. This class
 *       writes it for a stream that {@linkplain StreamValue#needsRedis8 needs it}.
 * </ul>
 *
 * <p>In the first two encodings, that time is missing. The time of the consumer's last request replaces it.
 */
final class StreamCodec implements ValueCodec<StreamValue> {
    private static final int WITHOUT_COUNTERS = 15;
    private static final int WITH_COUNTERS = 19;
    private static final int WITH_ACTIVE_TIMES = 21;
    private static final int WITH_PRODUCERS = 26;
    static final int WITH_RELEASED = 27;
    /** Minimum size of a pending entry: an id, a time and a number of deliveries. */
    private static final int MIN_PENDING_BYTES = 25;

    private static final int ID_BYTES = 2 * Long.BYTES;

    @Override
    public List<Integer> types() {
        return List.of(WITHOUT_COUNTERS, WITH_COUNTERS, WITH_ACTIVE_TIMES, WITH_PRODUCERS, WITH_RELEASED);
    }

    // ---- reading ----

    @Override
    public StreamValue read(int type, RdbReader in) throws RdbFormatException {
        StreamValue stream = new StreamValue();
        for (int left = in.readCount(); left > 0; left--) {
            readNode(stream, in);
        }
        readCounters(type, stream, in);
        for (int left = in.readCount(); left > 0; left--) {
            readGroup(type, stream, in);
        }
        if (type >= WITH_PRODUCERS) {
            readProducers(stream, in);
        }
        return stream;
    }

    static void readCounters(int type, StreamValue stream, RdbReader in) throws RdbFormatException {
        long length = in.readLength();
        stream.lastId(readNumbers(in));
        if (type == WITHOUT_COUNTERS) {
            stream.entriesAdded(length);
        } else {
            readNumbers(in); // ID of the first entry, which is also in the nodes
            stream.maxDeletedId(readNumbers(in));
            stream.entriesAdded(in.readLength());
        }
        check(
                length == stream.size() && !stream.topId().isAfter(stream.lastId()),
                "counters of a stream that are wrong");
    }

    private static void readProducers(StreamValue stream, RdbReader in) throws RdbFormatException {
        StreamProducers producers = beginProducers(in);
        for (int left = in.readCount(); left > 0; left--) {
            String producer = Ascii.string(in.readStringBytes());
            for (int own = in.readCount(); own > 0; own--) {
                readMessage(producers, producer, in);
            }
        }
        endProducers(stream, producers, in);
    }

    static StreamProducers beginProducers(RdbReader in) throws RdbFormatException {
        long seconds = in.readLength();
        long messages = in.readLength();
        check(
                seconds >= 1
                        && seconds <= Limits.MAX_IDMP_SECONDS
                        && messages >= 1
                        && messages <= Limits.MAX_IDMP_MESSAGES,
                "settings for producers out of range");
        StreamProducers producers = new StreamProducers();
        producers.configure((int) seconds, (int) messages);
        return producers;
    }

    static void readMessage(StreamProducers producers, String producer, RdbReader in) throws RdbFormatException {
        producers.record(new IdempotentId(producer, Ascii.string(in.readStringBytes())), readNumbers(in));
    }

    static void endProducers(StreamValue stream, StreamProducers producers, RdbReader in) throws RdbFormatException {
        producers.added(in.readLength());
        producers.duplicates(in.readLength());
        if (producers.isUsed()) {
            stream.producers(producers);
        }
    }

    static void readNode(StreamValue stream, RdbReader in) throws RdbFormatException {
        byte[] id = in.readStringBytes();
        check(id.length == ID_BYTES, "node of a stream without an id");
        StreamId nodeId = readId(new RdbReader(id, 0, ID_BYTES));
        check(stream.addNode(nodeId, in.readListpack()), "damaged node of a stream");
    }

    private static StreamId readNumbers(RdbReader in) throws RdbFormatException {
        return new StreamId(in.readLength(), in.readLength());
    }

    private static StreamId readId(RdbReader in) throws RdbFormatException {
        long ms = Long.reverseBytes(in.readLittleEndian(Long.BYTES));
        return new StreamId(ms, Long.reverseBytes(in.readLittleEndian(Long.BYTES)));
    }

    static StreamGroup beginGroup(int type, StreamValue stream, RdbReader in) throws RdbFormatException {
        byte[] name = in.readStringBytes();
        StreamId lastId = readNumbers(in);
        long entriesRead = type == WITHOUT_COUNTERS ? stream.entriesUpTo(lastId) : in.readLength();
        check(stream.group(name) == null, "group of a stream repeated");
        return stream.addGroup(name, lastId, entriesRead);
    }

    private static void readGroup(int type, StreamValue stream, RdbReader in) throws RdbFormatException {
        StreamGroup group = beginGroup(type, stream, in);
        for (int left = in.readCount(MIN_PENDING_BYTES); left > 0; left--) {
            readPending(group, in);
        }
        for (int left = in.readCount(); left > 0; left--) {
            StreamConsumer consumer = readConsumer(type, group, in);
            for (long own = in.readLength(); own != 0; own--) { // these entries have their memory already
                readOwned(group, consumer, in);
            }
        }
        for (int left = type >= WITH_RELEASED ? in.readCount() : 0; left > 0; left--) {
            readReleased(group, in);
        }
        endGroup(group);
    }

    static void readPending(StreamGroup group, RdbReader in) throws RdbFormatException {
        StreamId id = readId(in);
        long deliveredAtMs = in.readLittleEndian(Long.BYTES);
        long deliveries = in.readLength();
        check(
                group.loadPending(id, deliveredAtMs, deliveries < 0 ? Long.MAX_VALUE : deliveries),
                "pending entries out of order");
    }

    static void readOwned(StreamGroup group, StreamConsumer owner, RdbReader in) throws RdbFormatException {
        check(group.loadOwner(readId(in), owner), "pending entry of another consumer, or of none");
    }

    static void readReleased(StreamGroup group, RdbReader in) throws RdbFormatException {
        check(group.loadOwner(readId(in), null), "released entry that is not pending");
    }

    static void endGroup(StreamGroup group) throws RdbFormatException {
        check(group.isLoaded(), "pending entry of no consumer");
    }

    static StreamConsumer readConsumer(int type, StreamGroup group, RdbReader in) throws RdbFormatException {
        byte[] name = in.readStringBytes();
        check(group.consumer(name) == null, "consumer of a group repeated");
        long seenAtMs = in.readLittleEndian(Long.BYTES);
        StreamConsumer consumer = group.addConsumer(name, seenAtMs);
        consumer.active(type >= WITH_ACTIVE_TIMES ? in.readLittleEndian(Long.BYTES) : seenAtMs);
        return consumer;
    }

    static void check(boolean sound, String otherwise) throws RdbFormatException {
        if (!sound) {
            throw new RdbFormatException(otherwise);
        }
    }

    // ---- writing ----

    @Override
    public int typeOf(StreamValue value) {
        return value.needsRedis8() ? WITH_RELEASED : WITH_COUNTERS;
    }

    @Override
    public int typeOf(StreamValue value, Dialect dialect) {
        return dialect.hasRedis8() ? typeOf(value) : WITH_COUNTERS;
    }

    /** Leaves out nodes that have only deleted entries. Redis 8.8 refuses them. */
    @Override
    public void write(StreamValue value, RdbWriter out) {
        int[] nodes =
                IntStream.range(0, value.nodes()).filter(value::hasEntriesIn).toArray();
        out.writeLength(nodes.length);
        for (int node : nodes) {
            writeNode(value, node, out);
        }
        writeRest(!out.dialect().hasRedis8() && value.needsRedis8() ? value.forOlderServers() : value, out);
    }

    static void writeNode(StreamValue value, int index, RdbWriter out) {
        RdbWriter id = new RdbWriter(ID_BYTES);
        writeId(value.nodeId(index), id);
        out.writeString(id.toByteArray());
        out.writeListpack(value.node(index));
    }

    static void writeCounters(StreamValue value, RdbWriter out) {
        out.writeLength(value.size());
        writeNumbers(value.lastId(), out);
        writeNumbers(value.firstId(), out);
        writeNumbers(value.maxDeletedId(), out);
        out.writeLength(value.entriesAdded());
    }

    private static void writeRest(StreamValue value, RdbWriter out) {
        writeCounters(value, out);
        out.writeLength(value.groups().size());
        boolean isForRedis8 = value.needsRedis8();
        value.groups().forEach(group -> writeGroup(group, isForRedis8, out));
        if (isForRedis8) {
            writeProducers(value.producers(), out);
        }
    }

    private static void writeProducers(StreamProducers producers, RdbWriter out) {
        out.writeLength(producers.durationSeconds());
        out.writeLength(producers.maxMessages());
        out.writeLength(producers.messages().size());
        producers.messages().forEach((producer, messages) -> {
            out.writeString(Ascii.bytes(producer));
            out.writeLength(messages.size());
            messages.forEach((name, id) -> {
                out.writeString(Ascii.bytes(name));
                writeNumbers(id, out);
            });
        });
        out.writeLength(producers.added());
        out.writeLength(producers.duplicates());
    }

    static void writeNumbers(StreamId id, RdbWriter out) {
        out.writeLength(id.ms());
        out.writeLength(id.sequence());
    }

    static void writeId(StreamId id, RdbWriter out) {
        out.writeLittleEndian(Long.reverseBytes(id.ms()), Long.BYTES);
        out.writeLittleEndian(Long.reverseBytes(id.sequence()), Long.BYTES);
    }

    private static void writeGroup(StreamGroup group, boolean isForRedis8, RdbWriter out) {
        out.writeString(group.name());
        writeNumbers(group.lastId(), out);
        out.writeLength(group.entriesRead());
        writePending(group.pending(), null, out);
        out.writeLength(group.consumers().size());
        for (StreamConsumer consumer : group.consumers()) {
            out.writeString(consumer.name());
            out.writeLittleEndian(consumer.seenAtMs(), Long.BYTES);
            if (isForRedis8) {
                out.writeLittleEndian(consumer.activeAtMs(), Long.BYTES);
            }
            writePending(consumer.pending(), consumer, out);
        }
        if (isForRedis8) {
            out.writeLength(group.released().size());
            group.released().forEach(entry -> writeId(entry.id(), out));
        }
    }

    /** Writes the pending entries of a group, or only their IDs for one of its consumers. */
    private static void writePending(PendingEntries pending, @Nullable StreamConsumer of, RdbWriter out) {
        out.writeLength(pending.size());
        pending.forEach(StreamId.MIN, entry -> {
            writeId(entry.id(), out);
            if (of == null) {
                writeDelivery(entry, out);
            }
            return true;
        });
    }

    static void writeDelivery(PendingEntry entry, RdbWriter out) {
        out.writeLittleEndian(entry.deliveredAtMs(), Long.BYTES);
        out.writeLength(entry.deliveries());
    }

    // ---- in pieces ----

    @Override
    public ItemWriter itemWriter(StreamValue value) {
        return new StreamItems.Writer(value);
    }

    @Override
    public ItemReader itemReader(int type) {
        return new StreamItems.Reader();
    }
}
