package dev.rondo.server.net;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Messages from any thread that wait for a connection's event loop. Any thread may call {@link #add} and
 * {@link #bytes}. Only the event loop may call the other methods.
 */
final class PushQueue {
    private record Push(byte[] message, BooleanSupplier isWanted) {}

    private final Queue<Push> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean scheduled = new AtomicBoolean();

    /** Adds a message. Returns true if the caller must schedule the event loop, which is not scheduled yet. */
    boolean add(byte[] message, BooleanSupplier isWanted) {
        queuedBytes.addAndGet(message.length);
        queue.add(new Push(message, isWanted));
        return !scheduled.get() && scheduled.compareAndSet(false, true);
    }

    long bytes() {
        return queuedBytes.get();
    }

    /** Called when the event loop starts to take messages. The next message schedules it again. */
    void begin() {
        scheduled.set(false);
    }

    /** Removes all messages, and passes on those that are still wanted. */
    void drainTo(Consumer<byte[]> output) {
        for (Push push = take(); push != null; push = take()) {
            if (push.isWanted.getAsBoolean()) {
                output.accept(push.message);
            }
        }
    }

    void clear() {
        while (take() != null) {
            // take() removes the message
        }
    }

    private @Nullable Push take() {
        Push push = queue.poll();
        if (push != null) {
            queuedBytes.addAndGet(-push.message.length);
        }
        return push;
    }
}
