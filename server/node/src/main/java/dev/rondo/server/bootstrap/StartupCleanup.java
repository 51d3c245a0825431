package dev.rondo.server.bootstrap;

import dev.rondo.runtime.Guard;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes the parts of a node whose creation has failed. {@link StopSequence} can't do that, because it needs all parts.
 * Confined to the thread that creates the node.
 */
final class StartupCleanup {
    private static final Logger log = LoggerFactory.getLogger(NodeLifecycle.class);

    private final Deque<Runnable> steps = new ArrayDeque<>(); // newest first

    /** Remembers how to close a part that has threads or open files. Returns the part. */
    <T> T add(T part, Consumer<T> close) {
        steps.push(() -> close.accept(part));
        return part;
    }

    /** Closes the parts, the newest first. If one fails, the error is logged, and the others are still closed. */
    void run() {
        for (Runnable step : steps) {
            Guard.run(log, "A part of the node did not end in order", step);
        }
    }
}
