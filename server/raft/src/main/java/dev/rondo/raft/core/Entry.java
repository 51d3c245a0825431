package dev.rondo.raft.core;

import java.util.List;

/**
 * An entry of the log.
 *
 * @param term the term of the leader that made the entry
 */
public record Entry(long index, long term, Content content) {
    /** Counted for each entry besides its command, so that many empty entries also fill a message. */
    private static final long OVERHEAD_BYTES = 32;

    /** What an entry is for. */
    public sealed interface Content permits Command, TermStart, Members {}

    /** Bytes of the caller. They must not be changed after they were proposed. */
    public record Command(byte[] bytes) implements Content {}

    /** The first entry of each leader. It commits the entries of earlier terms (paper 5.4.2 and 8). */
    public record TermStart() implements Content {}

    public Position position() {
        return new Position(index, term);
    }

    public long sizeBytes() {
        return OVERHEAD_BYTES + (content instanceof Command command ? command.bytes.length : 0);
    }

    /** The size of all these entries. */
    public static long sizeBytes(List<Entry> entries) {
        long bytes = 0;
        for (Entry entry : entries) {
            bytes += entry.sizeBytes();
        }
        return bytes;
    }
}
