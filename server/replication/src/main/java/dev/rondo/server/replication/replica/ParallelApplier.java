package dev.rondo.server.replication.replica;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.replication.protocol.SlotRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;

/**
 * Applies the records of one message. A large message is divided by slot among several threads. Otherwise one thread of
 * a replica would have to keep up with all event loops of the primary. The records of a slot keep their order. The
 * threads start when they are first needed. Thread-safe.
 */
public final class ParallelApplier implements AutoCloseable {
    /** Minimum number of bytes for each thread. Applying fewer takes less time than waking a thread. */
    static final int MIN_SHARE_BYTES = 16 * 1024;

    private final NodeRuntime runtime;
    private final int maxThreads;
    private final Consumer<List<SlotRecord>> apply;
    private final ExecutorService threads; // each caller waits for its tasks, which bounds the queue

    /**
     * @param maxThreads with 1, the caller applies everything itself
     * @param apply applies records in their order; called without any lock, on any thread
     */
    public ParallelApplier(NodeRuntime runtime, int maxThreads, Consumer<List<SlotRecord>> apply) {
        this.runtime = runtime;
        this.maxThreads = maxThreads;
        this.apply = apply;
        this.threads = runtime.newExecutor("apply-records", maxThreads);
    }

    /**
     * Applies records. When this returns or fails, no thread uses them any more.
     *
     * @param bytes their total size
     */
    public void applyAll(List<SlotRecord> records, int bytes) {
        int count = Math.min(Math.min(maxThreads, records.size()), bytes / MIN_SHARE_BYTES);
        if (count <= 1) {
            apply.accept(records);
            return;
        }
        List<CompletableFuture<Void>> tasks = new ArrayList<>(count);
        try {
            for (List<SlotRecord> share : divide(records, count)) {
                if (!share.isEmpty()) {
                    tasks.add(CompletableFuture.runAsync(() -> apply.accept(share), this::execute));
                }
            }
        } finally {
            runtime.join(CompletableFuture.allOf(tasks.toArray(CompletableFuture[]::new)));
        }
    }

    private void execute(Runnable task) {
        try {
            threads.execute(task);
        } catch (RejectedExecutionException closed) {
            task.run();
        }
    }

    private static List<List<SlotRecord>> divide(List<SlotRecord> records, int count) {
        List<List<SlotRecord>> shares = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            shares.add(new ArrayList<>(records.size() * 2 / count));
        }
        for (SlotRecord record : records) {
            shares.get(record.slot() % count).add(record);
        }
        return shares;
    }

    /** Ends the threads. Later callers apply their records themselves. */
    @Override
    public void close() {
        threads.shutdown();
    }
}
