package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ElementVisitor;
import dev.rondo.server.resp.ReplyWriter;

/** Writes entries of streams. Each entry is an id and a list of alternating fields and values. */
final class StreamReply implements ElementVisitor {
    private final ReplyWriter reply;

    StreamReply(ReplyWriter reply) {
        this.reply = reply;
    }

    @Override
    public void bytes(byte[] array, int offset, int length) {
        reply.bulk(array, offset, length);
    }

    @Override
    public void number(long value) {
        reply.bulkLong(value);
    }

    void id(StreamId id) {
        reply.bulk(id.toBytes());
    }

    void entry(StreamEntry entry) {
        reply.array(2);
        idAndFields(entry);
    }

    /** Writes an entry for XREADGROUP CLAIM, with its state before this delivery. */
    void entry(StreamEntry entry, long idleMs, long deliveries) {
        reply.array(4);
        idAndFields(entry);
        reply.integer(idleMs);
        reply.integer(deliveries);
    }

    private void idAndFields(StreamEntry entry) {
        id(entry.id());
        reply.array(2 * entry.fields());
        entry.forEach(this);
    }

    /** Writes the entry with this id. Returns false if there is none. */
    boolean entry(StreamValue stream, StreamId id) {
        return entries(stream, id, id, false, 1) == 1;
    }

    /** Writes a claimed entry, or its id alone. */
    void claimed(StreamValue stream, StreamId id, boolean justId) {
        if (justId) {
            id(id);
        } else {
            entry(stream, id);
        }
    }

    /** Writes a list of up to {@code most} entries of a range. */
    void range(StreamValue stream, StreamId from, StreamId to, boolean reverse, long most) {
        int mark = reply.mark();
        int count = entries(stream, from, to, reverse, most);
        reply.arrayAt(mark, count);
    }

    /** Like {@link #range}, but without the header of the list. Returns the number of entries. */
    int entries(StreamValue stream, StreamId from, StreamId to, boolean reverse, long most) {
        int[] count = {0};
        stream.forEach(from, to, reverse, entry -> {
            entry(entry);
            return ++count[0] < most;
        });
        return count[0];
    }
}
