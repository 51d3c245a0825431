package dev.rondo.raft.core;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A disk that keeps writes in order, and loses those that were not synced when its node crashes. */
public final class SimulatedDisk {

    /** Either what an output wants to store, or a checkpoint of the member's own state. */
    private record Write(@Nullable Output output, @Nullable Snapshot checkpoint) {}

    private HardState hardState;
    private Snapshot checkpoint;
    private final List<Entry> entries;
    private final ArrayDeque<Write> unsynced = new ArrayDeque<>();

    public SimulatedDisk(StoredState initial) {
        this.hardState = initial.hardState();
        this.checkpoint = initial.snapshot();
        this.entries = new ArrayList<>(initial.entries());
    }

    public StoredState read() {
        return new StoredState(hardState, checkpoint, List.copyOf(entries));
    }

    /** The newest checkpoint that would be there after a crash. */
    Snapshot checkpoint() {
        return checkpoint;
    }

    boolean isSynced() {
        return unsynced.isEmpty();
    }

    int unsynced() {
        return unsynced.size();
    }

    public void write(Output output) {
        unsynced.add(new Write(output, null));
    }

    public void write(Snapshot ownCheckpoint) {
        unsynced.add(new Write(null, ownCheckpoint));
    }

    /** Syncs the oldest writes and returns their outputs. */
    public List<Output> sync(int writes) {
        List<Output> synced = new ArrayList<>();
        for (int i = 0; i < writes; i++) {
            Write write = unsynced.remove();
            if (write.output != null) {
                store(write.output);
                synced.add(write.output);
            }
            if (write.checkpoint != null) {
                store(write.checkpoint);
            }
        }
        return synced;
    }

    /** Loses all unsynced writes except the oldest ones, which had reached the disk by chance. */
    void crash(int survivingWrites) {
        sync(survivingWrites);
        unsynced.clear();
    }

    private void store(Output output) {
        if (output.hardState() != null) {
            hardState = output.hardState();
        }
        if (output.restore() != null) {
            checkpoint = output.restore();
            entries.clear();
        }
        if (!output.entries().isEmpty()) {
            long first = output.entries().get(0).index();
            entries.removeIf(entry -> entry.index() >= first);
            output.entries().stream()
                    .filter(entry -> entry.index() > checkpoint.index())
                    .forEach(entries::add);
        }
    }

    void store(Snapshot ownCheckpoint) {
        if (ownCheckpoint.index() > checkpoint.index()) {
            checkpoint = ownCheckpoint;
            entries.removeIf(entry -> entry.index() <= ownCheckpoint.index());
        }
    }
}
