package dev.rondo.server.modules.filters;

import dev.rondo.server.encoding.StringBytes;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A position in the tables of a filter, for SCANDUMP and LOADCHUNK. Their cursor numbers the bytes of all tables from 1
 * on. A chunk lies in one table, and goes with the cursor of the byte after it.
 */
record DumpPosition(Table table, int offset, long cursor) {
    /** The cursor that goes with the header. */
    static final int FIRST = 1;

    private static final int MAX_CHUNK_BYTES = 16 << 20;

    /** Returns null if the cursor is outside of the tables. */
    static @Nullable DumpPosition of(List<Table> tables, long cursor) {
        long start = FIRST;
        for (Table table : tables) {
            if (cursor >= start && cursor < start + table.length()) {
                return new DumpPosition(table, (int) (cursor - start), cursor);
            }
            start += table.length();
        }
        return null;
    }

    static void reply(ReplyWriter reply, long cursor, byte @Nullable [] data) {
        reply.array(2);
        reply.integer(cursor);
        reply.bulkOrNull(data);
    }

    void replyChunk(ReplyWriter reply) {
        int length = Math.min(MAX_CHUNK_BYTES, table.length() - offset);
        reply.array(2);
        reply.integer(cursor + length);
        table.bytes().reply(reply, offset, offset + length);
    }

    /** Returns false, and writes nothing, if the chunk does not fit into the table. */
    boolean tryWrite(byte[] chunk) {
        boolean fits = chunk.length <= table.length() - offset;
        if (fits) {
            table.bytes().write(offset, StringBytes.of(chunk));
        }
        return fits;
    }
}
