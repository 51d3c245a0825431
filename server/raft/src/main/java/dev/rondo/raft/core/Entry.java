package dev.rondo.raft.core;

import java.nio.ByteBuffer;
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

    /**
     * Bytes of the caller, in a part of an array. The log, the WAL and all followers share them, so nobody may change
     * them or move the buffer's position.
     */
    public record Command(ByteBuffer bytes) implements Content {}

    /** The first entry of each leader. It commits the entries of earlier terms (paper 5.4.2 and 8). */
    public record TermStart() implements Content {}

    public Position position() {
        return new Position(index, term);
    }

    public long sizeBytes() {
        return OVERHEAD_BYTES
                + switch (content) {
                    case Command command -> command.bytes.remaining();
                    case TermStart _, Members _ -> 0;
                };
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
