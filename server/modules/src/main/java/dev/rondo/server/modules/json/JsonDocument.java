package dev.rondo.server.modules.json;

import dev.rondo.server.command.CommandException;
import dev.rondo.server.datatype.Value;
import dev.rondo.server.encoding.ObjectSize;

/** The value of a key: the present root of an immutable tree. A copy shares the whole tree. */
public final class JsonDocument extends Value {
    /** The levels of arrays and objects that a client may create. */
    static final int MAX_DEPTH = 128;
    /** The limit for data of other servers. Older versions of Redis checked only each argument. */
    static final int MAX_LOADED_DEPTH = 4 * MAX_DEPTH;
    /** The largest footprint. The text must fit into one string of an RDB file. */
    static final long MAX_BYTES = 1L << 30;

    static final String TOO_DEEP = "recursion limit exceeded";

    private static final long OBJECT_BYTES = ObjectSize.of(Long.BYTES + 2 * ObjectSize.REFERENCE);
    private static final int PIECE_BYTES = 256;

    private Object root;

    JsonDocument(Object root) {
        this.root = root;
    }

    /** Called when a parser enters a container. Returns the levels that are left for its content. */
    static int descend(int levels) throws MalformedJsonException {
        if (levels == 0) {
            throw new MalformedJsonException(TOO_DEEP);
        }
        return levels - 1;
    }

    static void requireSize(long bytes) {
        if (bytes > MAX_BYTES) {
            throw new CommandException("ERR the JSON value is too large");
        }
    }

    Object root() {
        return root;
    }

    void root(Object newRoot) {
        root = newRoot;
    }

    @Override
    public JsonType type() {
        return JsonType.JSON;
    }

    @Override
    public long size() {
        return root instanceof Container container ? container.size() : 1;
    }

    @Override
    public long pieces() {
        return 1 + footprintBytes() / PIECE_BYTES;
    }

    @Override
    public JsonDocument copy() {
        return new JsonDocument(root);
    }

    @Override
    public long footprintBytes() {
        return OBJECT_BYTES + Kind.footprintOf(root);
    }
}
