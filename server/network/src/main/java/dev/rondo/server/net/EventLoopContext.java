package dev.rondo.server.net;

import dev.rondo.server.resp.ReplyWriter;
import java.util.Arrays;
import java.util.function.Supplier;

/** Objects that the connections of one event loop share. Confined to that loop's thread. */
final class EventLoopContext {
    private static final boolean POISONS = EventLoopContext.class.desiredAssertionStatus();
    private static final byte POISON = (byte) 0xdb;

    final RequestHandler handler;
    final ReplyWriter reply = ReplyWriter.referring(64 * 1024);
    final RequestBatch batch = new RequestBatch();
    final FlushBatcher flushes = new FlushBatcher();
    private byte[] input = new byte[64 * 1024];

    EventLoopContext(Supplier<RequestHandler> handlers) {
        this.handler = handlers.get(); // last, because a handler would leak if a buffer can't be allocated
        reply.budget(handler.budget());
    }

    /** A scratch array of at least {@code bytes} bytes. */
    byte[] input(int bytes) {
        if (input.length < bytes) {
            input = new byte[bytes];
        }
        return input;
    }

    /** In tests, overwrites the start of the scratch array. Whoever has kept a part of it then gets wrong bytes. */
    void inputUsed(int bytes) {
        if (POISONS) {
            Arrays.fill(input, 0, bytes, POISON);
        }
    }
}
