package dev.rondo.raft.node;

import dev.rondo.raft.wal.GroupStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Writes records to the store, one write at a time. All records that come during a write share the next one (group
 * commit). Confined to the raft thread, except for the write itself.
 */
final class StoreWriter {
    private final GroupStore store;
    private final Executor executor;
    private final Consumer<Runnable> raftThread;

    private List<GroupStore.Change> records = new ArrayList<>();
    private List<Runnable> whenStored = new ArrayList<>();
    private boolean isWriting;

    /**
     * @param raftThread runs tasks on the raft thread. If a task throws, the node stops
     */
    StoreWriter(GroupStore store, Executor executor, Consumer<Runnable> raftThread) {
        this.store = store;
        this.executor = executor;
        this.raftThread = raftThread;
    }

    /** Adds a record to the next write. */
    void add(GroupStore.Change record, Runnable stored) {
        records.add(record);
        whenStored.add(stored);
    }

    /** Runs an action when all records so far are on disk, which can be at once. */
    void afterwards(Runnable action) {
        if (isWriting || !records.isEmpty()) {
            whenStored.add(action);
        } else {
            action.run();
        }
    }

    /** Starts the next write if there is something to write and the last one is finished. */
    void start() {
        if (isWriting || whenStored.isEmpty()) {
            return;
        }
        List<GroupStore.Change> batch = records;
        List<Runnable> actions = whenStored;
        records = new ArrayList<>();
        whenStored = new ArrayList<>();
        if (batch.isEmpty()) { // the actions waited only for the last write
            actions.forEach(Runnable::run);
            return;
        }
        isWriting = true;
        executor.execute(() -> write(batch, actions));
    }

    private void write(List<GroupStore.Change> batch, List<Runnable> actions) {
        try {
            store.write(batch);
        } catch (IOException | RuntimeException | Error e) {
            raftThread.accept(() -> {
                throw new IllegalStateException("The Raft log can't be written", e);
            });
            return;
        }
        raftThread.accept(() -> {
            isWriting = false;
            actions.forEach(Runnable::run);
        });
    }
}
