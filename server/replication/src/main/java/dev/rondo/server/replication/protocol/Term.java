package dev.rondo.server.replication.protocol;

import dev.rondo.membership.Identity;
import dev.rondo.membership.NodeId;
import dev.rondo.server.replication.stream.RecordReader;
import dev.rondo.server.replication.stream.RecordWriter;
import dev.rondo.server.resp.Ascii;

/**
 * The time for which one node is the primary of a slot. Sequence numbers count the writes of a term, so two replicas at
 * the same number of the same term are equal. The number alone does not prove that, because both sides of a split
 * continue to count.
 *
 * @param epoch the epoch of the slot table that made the node the primary
 * @param primary the node and its incarnation; needed because two sides of a split can have tables of the same epoch
 */
public record Term(long epoch, Identity primary) {
    private static final long ODD_FACTOR = 0x9E3779B97F4A7C15L;

    void write(RecordWriter record) {
        record.number(epoch).bytes(Ascii.bytes(primary.id().hex())).number(primary.incarnation());
    }

    /** The id of a {@linkplain TimelineHistory branch} that begins with this term. */
    public long branch() {
        long node = Long.parseUnsignedLong(primary.id().hex(), 24, 40, 16);
        return ((node * ODD_FACTOR + primary.incarnation()) * ODD_FACTOR + epoch) * ODD_FACTOR;
    }

    /** Returns a text without spaces, which {@link #parse} reads. */
    public String text() {
        return epoch + ":" + primary.id().hex() + ":" + primary.incarnation();
    }

    /** Throws an {@link IllegalArgumentException} if the text has another form. */
    public static Term parse(String text) {
        String[] fields = text.split(":");
        if (fields.length != 3) {
            throw new IllegalArgumentException("not a term: " + text);
        }
        return new Term(Long.parseLong(fields[0]), new Identity(new NodeId(fields[1]), Long.parseLong(fields[2])));
    }

    static Term read(RecordReader record) {
        long epoch = record.number();
        NodeId id = new NodeId(Ascii.string(record.bytes()));
        return new Term(epoch, new Identity(id, record.number()));
    }
}
