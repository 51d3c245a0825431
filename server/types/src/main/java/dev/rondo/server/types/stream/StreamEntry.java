package dev.rondo.server.types.stream;

import dev.rondo.server.encoding.ElementVisitor;

/** A view of an entry in its stream. Valid until the stream changes. */
public final class StreamEntry {
    private final StreamNode node;
    private final int at;

    StreamEntry(StreamNode node, int at) {
        this.node = node;
        this.at = at;
    }

    public StreamId id() {
        return node.id(at);
    }

    /** The number of fields. */
    public int fields() {
        return node.fields(at);
    }

    /** Passes the alternating fields and values to the visitor. */
    public void forEach(ElementVisitor visitor) {
        node.forEach(at, visitor);
    }
}
