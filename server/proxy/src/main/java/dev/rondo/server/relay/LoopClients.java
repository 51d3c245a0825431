package dev.rondo.server.relay;

import dev.rondo.server.net.Connection;
import dev.rondo.server.relay.proto.RelayProtos.Session;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The clients of the main ports on one event loop. The fields are confined to that loop. */
final class LoopClients {
    final ScheduledExecutorService loop;
    final WaitingClients waiting;
    final ServedClients served;

    LoopClients(RelayParts parts, ScheduledExecutorService loop) {
        this.loop = loop;
        this.waiting = new WaitingClients(parts, loop, this::adopt);
        this.served = new ServedClients(parts, loop, waiting);
    }

    private void adopt(Connection connection, Epoch epoch, @Nullable Session session) {
        served.adopt(connection, epoch, session);
    }

    /** Runs a task on the loop, unless that has stopped. Any thread may call it. */
    void execute(Consumer<LoopClients> task) {
        Connection.unlessStopped(() -> loop.execute(() -> task.accept(this)));
    }

    /** Like {@link #execute}, with a result. That fails if the loop has stopped. */
    <T> CompletableFuture<T> ask(Function<LoopClients, T> task) {
        try {
            return CompletableFuture.supplyAsync(() -> task.apply(this), loop);
        } catch (RejectedExecutionException e) {
            return CompletableFuture.failedFuture(e);
        }
    }
}
