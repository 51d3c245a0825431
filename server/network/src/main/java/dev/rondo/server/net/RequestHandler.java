package dev.rondo.server.net;

import dev.rondo.server.encoding.ChunkPool;
import dev.rondo.server.request.BorrowedValue;
import dev.rondo.server.resp.MemoryBudget;
import dev.rondo.server.resp.ReplyWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers requests. Each event loop has its own instance, which is called only on that loop's thread. */
public interface RequestHandler {
    /** Called when a client has connected. The result is attached to the connection; see {@link Connection#session}. */
    Object opened(Connection connection);

    /** The memory for large requests and replies; null if there is no limit. */
    default @Nullable MemoryBudget budget() {
        return null;
    }

    /** The pool for the chunks of long arguments. */
    default ChunkPool chunks() {
        return ChunkPool.NONE;
    }

    /** Called before each batch of requests. */
    default void beginBatch() {}

    /**
     * Announces the next requests of one client, so that the handler can look ahead. A request may be announced again,
     * or never follow. The handler must not keep the list. A {@link BorrowedValue} is null in it.
     */
    default void upcoming(Connection connection, List<byte[][]> requests) {}

    /**
     * Answers one request. Writes exactly one reply, unless the connection was suspended or the client wants none.
     *
     * @param arguments the command's name and arguments, never empty; the handler may keep the arrays
     */
    void request(Connection connection, byte[][] arguments, ReplyWriter reply);

    /** The same for a request with a borrowed value. A handler that keeps the request must fill that in. */
    default void request(Connection connection, byte[][] arguments, BorrowedValue value, ReplyWriter reply) {
        request(connection, value.copyIntoAndEnd(arguments), reply);
    }

    /**
     * Takes the replies written since the last call (or since {@link #beginBatch}) if they may not be sent yet. The
     * handler calls {@link Connection#releaseHeld} when they may.
     *
     * @return null if no reply has to wait
     */
    default @Nullable Hold hold(Connection connection, ReplyWriter reply) {
        return null;
    }

    /**
     * Called when the client has closed its side of the connection while its request waits.
     *
     * @return true if the request is given up; false if its reply will follow
     */
    default boolean abandon(Connection connection) {
        return true;
    }

    /**
     * Whether the requests that were read still run after their client has broken the connection. Redis has run them
     * by then, but a handler that waits for a script or for other nodes has not. Any thread may call it.
     */
    default boolean finishesPipelines(Connection connection) {
        return false;
    }

    /** Called when the connection has ended. */
    void closed(Connection connection);
}
