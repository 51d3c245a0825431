package dev.rondo.raft.node;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.wal.GroupStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Writes records to the store, one write at a time. All records that come during a write share the next one (group
 * commit). Reads follow the next write on the same thread, so they see all earlier records and need no lock. Confined
 * to the raft thread, except for the calls of the store.
 */
final class StoreWriter {
    private static final int MAX_WAITING_ACTIONS = 100_000;

    /** Writes that are not urgent are at least this far apart. So one sync serves many records. */
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private record Read(int group, long index, long maxBytes, Consumer<List<Entry>> reader) {}

    private final GroupStore store;
    private final Executor executor;
    private final Consumer<Runnable> raftThread;

    private List<GroupStore.Change> records = new ArrayList<>();
    private List<Runnable> whenStored = new ArrayList<>();
    private final List<Read> reads = new ArrayList<>();
    private boolean isWriting;
    private boolean isAwaited; // whether somebody waits for one of the records
    private long lingersUntilNs;

    /**
     * @param raftThread runs tasks on the raft thread. If a task throws, the node stops
     */
    StoreWriter(GroupStore store, Executor executor, Consumer<Runnable> raftThread, long nowNs) {
        this.lingersUntilNs = nowNs;
        this.store = store;
        this.executor = executor;
        this.raftThread = raftThread;
    }

    /** Adds a record to the next write. */
    void add(GroupStore.Change record, Runnable stored) {
        add(record, stored, true);
    }

    /** Adds a record. Unless {@code isAwaitedNow}, the write may wait a moment for further records. */
    void add(GroupStore.Change record, Runnable stored, boolean isAwaitedNow) {
        isAwaited |= isAwaitedNow;
        records.add(record);
        whenStored.add(stored);
    }

    /** Reads entries, and passes them to the reader on the raft thread. */
    void read(int group, long index, long maxBytes, Consumer<List<Entry>> reader) {
        reads.add(new Read(group, index, maxBytes, reader));
    }

    /** Runs an action when all records so far are on disk, which can be at once. */
    void afterwards(Runnable action) {
        if (isWriting || !records.isEmpty()) {
            whenStored.add(action);
        } else {
            action.run();
        }
    }

    /** Whether so much waits for the disk that further messages should be dropped. Raft repeats them. */
    boolean isCongested() {
        return whenStored.size() >= MAX_WAITING_ACTIONS;
    }

    /** The time after which {@link #start} has something to do; {@link Long#MAX_VALUE} if it needs more input. */
    long untilWriteNs(long nowNs) {
        if (isWriting || whenStored.isEmpty() && reads.isEmpty()) {
            return Long.MAX_VALUE;
        }
        return isAwaited || records.isEmpty() || !reads.isEmpty() ? 0 : lingersUntilNs - nowNs;
    }

    /** Starts the next write if it is due, and the last one is finished. */
    void start(long nowNs) {
        if (untilWriteNs(nowNs) > 0) {
            return;
        }
        isAwaited = false;
        List<GroupStore.Change> batch = records;
        List<Runnable> actions = whenStored;
        records = new ArrayList<>();
        whenStored = new ArrayList<>();
        if (batch.isEmpty() && reads.isEmpty()) { // the actions waited only for the last write
            actions.forEach(Runnable::run);
            return;
        }
        List<Read> wanted = List.copyOf(reads);
        reads.clear();
        isWriting = true;
        lingersUntilNs = nowNs + LINGER_NS;
        executor.execute(() -> write(batch, wanted, actions));
    }

    private void write(List<GroupStore.Change> batch, List<Read> wanted, List<Runnable> actions) {
        try {
            if (!batch.isEmpty()) {
                store.write(batch);
            }
        } catch (IOException | RuntimeException | Error e) {
            fail("The Raft log can't be written", e);
            return;
        }
        try {
            for (Read each : wanted) {
                List<Entry> entries = store.read(each.group, each.index, each.maxBytes);
                actions.add(() -> each.reader.accept(entries));
            }
        } catch (IOException | RuntimeException | Error e) {
            fail("The Raft log can't be read", e);
            return;
        }
        raftThread.accept(() -> {
            isWriting = false;
            actions.forEach(Runnable::run);
        });
    }

    private void fail(String message, Throwable cause) {
        raftThread.accept(() -> {
            throw new IllegalStateException(message, cause);
        });
    }
}
