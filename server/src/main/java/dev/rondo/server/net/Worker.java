package dev.rondo.server.net;

import dev.rondo.server.resp.ReplyWriter;
import dev.rondo.server.resp.SpareRequests;
import io.netty.channel.EventLoop;
import java.util.function.Function;
import java.util.function.Supplier;

/** Objects that the connections of one event loop share. Confined to that loop's thread. */
final class Worker {
    final RequestHandler handler;
    final ReplyWriter reply = ReplyWriter.referring(64 * 1024);
    final RequestBatch batch = new RequestBatch();
    final SpareRequests spares = new SpareRequests();
    final ShortReplies shortReplies = new ShortReplies();
    final Flushes flushes = new Flushes();
    final SocketBuffers buffers = new SocketBuffers();
    final SmallInputs smallInputs;
    final Balancer balancer;
    private final Function<EventLoop, Worker> siblings;
    private byte[] input = new byte[64 * 1024];

    /** {@code siblings} gives the worker of the same port on any event loop. */
    Worker(Supplier<RequestHandler> handlers, Rounds rounds, Function<EventLoop, Worker> siblings) {
        this.handler = handlers.get(); // last, because a handler would leak if a buffer can't be allocated
        this.balancer = rounds.balancer;
        this.siblings = siblings;
        this.smallInputs = new SmallInputs(handler);
        reply.budget(handler.budget());
    }

    /** The worker of the same port on another event loop. Must be called on that loop. */
    Worker sibling(EventLoop loop) {
        return siblings.apply(loop);
    }

    /** A scratch array of at least {@code bytes} bytes. */
    byte[] input(int bytes) {
        if (input.length < bytes) {
            input = new byte[bytes];
        }
        return input;
    }
}
