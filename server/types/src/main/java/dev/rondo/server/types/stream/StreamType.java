package dev.rondo.server.types.stream;

import dev.rondo.server.command.CommandFamily;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.TypeDefinition;
import dev.rondo.server.datatype.ValueCodec;
import dev.rondo.server.datatype.ValueDigest;
import dev.rondo.server.resp.Ascii;
import java.util.List;

/** The type of streams. A stream without entries keeps its key, because it still has its last id and its groups. */
public enum StreamType implements TypeDefinition<StreamValue> {
    STREAM;

    private static final StreamCodec CODEC = new StreamCodec();

    @Override
    public String redisName() {
        return "stream";
    }

    @Override
    public int objectType() {
        return 6;
    }

    @Override
    public List<CommandSpec> commands() {
        return CommandFamily.concat(
                StreamCommands.commands(),
                StreamDeleteCommands.commands(),
                StreamProducerCommands.commands(),
                StreamReadCommands.commands(),
                StreamGroupCommands.commands(),
                StreamClaimCommands.commands(),
                StreamInfoCommands.commands());
    }

    @Override
    public ValueCodec<StreamValue> codec() {
        return CODEC;
    }

    @Override
    public void digest(StreamValue stream, ValueDigest digest) {
        stream.forEach(StreamId.MIN, StreamId.MAX, false, entry -> {
            digestId(entry.id(), digest);
            if (digest.includesMetadata()) {
                digest.number(entry.fields());
            }
            entry.forEach(digest);
            return true;
        });
        if (digest.includesMetadata()) {
            digestId(stream.lastId(), digest);
            digestId(stream.maxDeletedId(), digest);
            digest.number(stream.entriesAdded());
            stream.groups().forEach(group -> digestGroup(group, digest));
            digestProducers(stream.producers(), digest);
        }
    }

    /** Leaves out the messages, because each node frees them by its own clock. Their counter shows a missed one. */
    private static void digestProducers(StreamProducers producers, ValueDigest digest) {
        digest.number(producers.durationSeconds());
        digest.number(producers.maxMessages());
        digest.number(producers.added());
    }

    /** Leaves out when the consumers were last seen. Replicas don't get every update of these times. */
    private static void digestGroup(StreamGroup group, ValueDigest digest) {
        digest.bytes(group.name());
        digestId(group.lastId(), digest);
        digest.number(group.entriesRead());
        for (PendingEntry entry : group.released()) {
            digestId(entry.id(), digest);
            digest.number(entry.deliveries());
        }
        for (StreamConsumer consumer : group.consumers()) {
            digest.bytes(consumer.name());
            consumer.pending().forEach(StreamId.MIN, entry -> {
                digestId(entry.id(), digest);
                digest.number(entry.deliveredAtMs());
                digest.number(entry.deliveries());
                return true;
            });
        }
    }

    /** Uses the form of Redis's DEBUG DIGEST. */
    private static void digestId(StreamId id, ValueDigest digest) {
        digest.bytes(Ascii.bytes(Long.toUnsignedString(id.ms()) + '.' + Long.toUnsignedString(id.sequence())));
    }
}
