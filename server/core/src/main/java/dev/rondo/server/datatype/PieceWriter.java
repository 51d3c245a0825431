package dev.rondo.server.datatype;

import dev.rondo.server.rdb.ModuleId;
import dev.rondo.server.rdb.RdbWriter;
import org.jspecify.annotations.Nullable;

/**
 * Writes a value in pieces, for a {@link PieceReader} on another node. The first piece begins with the value's RDB
 * type, and its module id if it has one. The rest of each piece consists of whole items. This is not a format of Redis,
 * and no file has it.
 *
 * <p>Needs the lock that guards the value. Between two pieces, the value may change only after {@link #detach}.
 */
public final class PieceWriter {
    private final int type;
    private final @Nullable ModuleId module;
    private final ItemWriter items;
    private boolean hasBegun;

    /** Takes a string or a {@link Value}. */
    public PieceWriter(Object value) {
        ValueCodec<Object> codec = DataType.of(value).codec();
        this.type = codec.typeOf(value);
        this.module = codec.moduleId();
        this.items = codec.itemWriter(value);
    }

    /**
     * Writes the next piece, and returns whether another one follows.
     *
     * @param pieceBytes the size of the piece. Its last item can make it larger. It ends early after a long search for
     *     the next item, and can then be empty
     * @throws IllegalStateException if there was not enough memory to keep the value as it was
     */
    public boolean writeNext(RdbWriter out, int pieceBytes) {
        if (!hasBegun) {
            hasBegun = true;
            out.writeByte(type);
            if (module != null) {
                out.writeLength(module.bits());
            }
        }
        int end = out.size() + pieceBytes;
        while (out.size() < end) {
            int before = out.size();
            if (!items.writeNext(out, end - before)) {
                return false;
            }
            if (out.size() == before) {
                break;
            }
        }
        return true;
    }

    /**
     * Must be called once, before the first change of the value. The pieces still describe the value as it was.
     *
     * <table>
     *   <caption>What this costs</caption>
     *   <tr><td>string</td><td>a reference to each chunk, and a copy of each chunk that changes</td></tr>
     *   <tr><td>list, stream, array</td><td>an object for each node, consumer, released entry and message</td></tr>
     *   <tr><td>hash, set, sorted set</td><td>a reference to each member that changes</td></tr>
     *   <tr><td>modules</td><td>a {@link Value#copy}, which shares the large parts</td></tr>
     * </table>
     */
    public void detach() {
        items.detach();
    }

    /** Must be called if the writer is given up before the last piece. */
    public void close() {
        items.close();
    }
}
