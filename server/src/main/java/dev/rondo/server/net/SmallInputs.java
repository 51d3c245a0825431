package dev.rondo.server.net;

import dev.rondo.server.resp.RequestDecoder;
import dev.rondo.server.stats.Guard;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.Executor;
import jdk.internal.vm.annotation.Contended;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Collects the small inputs of clients until the event loop has read all sockets that are ready. So clients without
 * pipelines get some benefits of pipelining: their keys are prefetched together, and no system call between two
 * commands disturbs the processor's caches. The loop never waits for more input, and the order of the reads is kept.
 * Confined to the event loop.
 */
@Contended
final class SmallInputs {
    /** A longer input is probably a pipeline, which is prefetched by itself. */
    static final int MAX_BYTES = 512;

    static final int MAX_READS = RequestBatch.MAX_REQUESTS;

    private static final Logger log = LoggerFactory.getLogger(SmallInputs.class);

    private final RequestHandler handler;

    private final RequestDecoder decoder = new RequestDecoder();
    private final Runnable endOfRound = this::endRound;
    private final Runnable announcement = this::announceKeys;
    private final byte[] bytes = new byte[MAX_READS * MAX_BYTES];
    private final int[] starts = new int[MAX_READS + 1]; // offsets; each read ends where the next one starts
    private final @Nullable ClientInput[] readers = new ClientInput[MAX_READS];
    private final byte[] @Nullable [] keys = new byte[MAX_READS][];
    private int size;
    private boolean isScheduled;

    SmallInputs(RequestHandler handler) {
        this.handler = handler;
    }

    /** Copies an input of at most {@link #MAX_BYTES}. It is delivered before {@code loop} waits for input again. */
    void add(ClientInput reader, ByteBuf input, Executor loop) {
        if (!isScheduled) {
            loop.execute(endOfRound);
            isScheduled = true;
        }
        if (size == MAX_READS) {
            deliver();
        }
        starts[size + 1] = starts[size] + input.readableBytes();
        input.readBytes(bytes, starts[size], input.readableBytes());
        readers[size++] = reader;
    }

    private void endRound() {
        isScheduled = false;
        deliver();
    }

    /** Passes the inputs to their connections. Must not be called while the loop answers a request. Never throws. */
    void deliver() {
        if (size > 1) {
            Guard.run(log, "Keys can't be prefetched", announcement);
        }
        int count = size;
        size = 0;
        for (int i = 0; i < count; i++) {
            ClientInput reader = readers[i];
            readers[i] = null;
            try {
                reader.takeSmallInput(bytes, starts[i], starts[i + 1]);
            } catch (RuntimeException | Error e) { // the other clients must not lose their input
                Guard.tell(log, "A connection can't be closed after an error", e);
            }
        }
    }

    private void announceKeys() {
        int found = 0;
        for (int i = 0; i < size; i++) {
            if (decoder.peekFirstArgument(bytes, starts[i], starts[i + 1], keys, found)) {
                found++;
            }
        }
        handler.upcomingKeys(readers[0].connection(), keys, found);
    }
}
