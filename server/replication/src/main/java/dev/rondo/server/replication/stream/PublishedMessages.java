package dev.rondo.server.replication.stream;

import dev.rondo.membership.NodeId;
import dev.rondo.server.pubsub.Broker;
import java.util.Set;
import java.util.function.LongSupplier;

/** Writes the messages that clients publish to the streams, and delivers those of other nodes. Thread-safe. */
public final class PublishedMessages {

    /** Receives published messages from other nodes. The term is that of {@link Broker#deliverPublished}. */
    public interface Sink {
        void published(byte[] channel, byte[] message, long term);

        void publishedToShard(int slot, byte[] channel, byte[] message, long term);
    }

    private final Streams streams;
    private final Sink sink;
    private final LongSupplier ownTerm;
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    /** For a node of a sharded cluster. */
    public PublishedMessages(Streams streams, Sink sink) {
        this(streams, sink, () -> Broker.NO_TERM);
    }

    /** @param ownTerm the term while this node is the primary of a replicated server, or {@link Broker#NO_TERM} */
    PublishedMessages(Streams streams, Sink sink, LongSupplier ownTerm) {
        this.ownTerm = ownTerm;
        this.streams = streams;
        this.sink = sink;
    }

    /** Sends a message to every other node. */
    public void publish(byte[] channel, byte[] message) {
        send(
                streams.reachable(),
                writers.get().begin(RecordKind.PUBLISH).bytes(channel).bytes(message));
    }

    /** Sends a message that was published on a shard channel to the given nodes. */
    public void publishToShard(Set<NodeId> peers, int slot, byte[] channel, byte[] message) {
        send(
                peers,
                writers.get()
                        .begin(RecordKind.SHARD_PUBLISH)
                        .number(slot)
                        .bytes(channel)
                        .bytes(message));
    }

    private void send(Set<NodeId> peers, RecordWriter record) {
        long term = ownTerm.getAsLong();
        if (term != Broker.NO_TERM) {
            record.number(term);
        }
        record.end();
        streams.forEach(peers, stream -> stream.append(record));
    }

    private static long termOf(RecordReader record) {
        return record.hasMore() ? record.number() : Broker.NO_TERM;
    }

    /**
     * Delivers the message in a record whose kind was read.
     *
     * @throws IllegalArgumentException if the record is of another kind
     */
    public void deliver(RecordKind kind, RecordReader record) {
        switch (kind) {
            case HELLO -> {}
            case PUBLISH -> sink.published(record.bytes(), record.bytes(), termOf(record));
            case SHARD_PUBLISH -> sink.publishedToShard(record.slot(), record.bytes(), record.bytes(), termOf(record));
            case EFFECTS,
                    STATES,
                    SYNC_BEGIN,
                    SYNC_ENTRIES,
                    SYNC_PIECE,
                    SYNC_END,
                    CONTINUE,
                    SYNC_DIFFERENCES,
                    SYNC_CHANGES,
                    SYNC_COMPARE,
                    UNFOLLOW,
                    CONFIRM,
                    SYNC_REQUEST,
                    HANDOVER,
                    MERGE_ENTRIES,
                    MERGE_END,
                    MISSED -> throw new IllegalArgumentException("unexpected record " + kind);
            case null -> throw new NullPointerException(); // with this case, javac demands all others
        }
    }
}
