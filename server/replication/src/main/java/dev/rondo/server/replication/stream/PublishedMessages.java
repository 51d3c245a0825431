package dev.rondo.server.replication.stream;

import dev.rondo.membership.NodeId;
import java.util.Set;

/** Writes the messages that clients publish to the streams, and delivers those of other nodes. Thread-safe. */
public final class PublishedMessages {

    /** Receives published messages from other nodes. */
    public interface Sink {
        void published(byte[] channel, byte[] message);

        void publishedToShard(int slot, byte[] channel, byte[] message);
    }

    private final Streams streams;
    private final Sink sink;
    private final ThreadLocal<RecordWriter> writers = ThreadLocal.withInitial(RecordWriter::new);

    public PublishedMessages(Streams streams, Sink sink) {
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
        record.end();
        streams.forEach(peers, stream -> stream.append(record));
    }

    /**
     * Delivers the message in a record whose kind was read.
     *
     * @throws IllegalArgumentException if the record is of another kind
     */
    public void deliver(RecordKind kind, RecordReader record) {
        switch (kind) {
            case HELLO -> {}
            case PUBLISH -> sink.published(record.bytes(), record.bytes());
            case SHARD_PUBLISH -> sink.publishedToShard(record.slot(), record.bytes(), record.bytes());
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
