package dev.rondo.compat.bench;

import dev.rondo.compat.testkit.resp.RespConnection;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import org.awaitility.Awaitility;

/** One client that writes about once in a millisecond, and keeps its longest wait. It follows a failover. */
final class PacedWriter implements AutoCloseable {
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final int TIMEOUT_MS = 60_000;

    private final IntSupplier port;
    private final IntFunction<List<String>> command;
    private final AtomicLong longestNs = new AtomicLong();
    private final AtomicLong writes = new AtomicLong();
    private final CompletableFuture<Void> thread;
    private volatile boolean isClosed;

    /** @param command returns the write with a number, from 0 on */
    PacedWriter(IntSupplier port, IntFunction<List<String>> command) {
        this.port = port;
        this.command = command;
        this.thread = CompletableFuture.runAsync(this::run, task -> new Thread(task).start());
    }

    private void run() {
        long sinceNs = System.nanoTime();
        while (!isClosed) {
            try (RespConnection connection = RespConnection.to(port.getAsInt(), TIMEOUT_MS)) {
                while (!isClosed && isWritten(connection)) {
                    longestNs.accumulateAndGet(System.nanoTime() - sinceNs, Math::max);
                    writes.incrementAndGet();
                    LockSupport.parkNanos(PAUSE_NS);
                    sinceNs = System.nanoTime();
                }
            } catch (UncheckedIOException lost) {
                LockSupport.parkNanos(PAUSE_NS); // the wait goes on
            }
        }
    }

    private boolean isWritten(RespConnection connection) {
        return !connection
                .command(command.apply((int) writes.get()).toArray(String[]::new))
                .isError();
    }

    /** Waits for two more writes, and returns the longest wait since the last call. */
    double takeLongestMs() {
        long before = writes.get();
        Awaitility.await().atMost(Duration.ofMillis(TIMEOUT_MS)).until(() -> writes.get() >= before + 2);
        return longestNs.getAndSet(0) / 1e6;
    }

    @Override
    public void close() {
        isClosed = true;
        thread.join();
    }
}
