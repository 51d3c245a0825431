package dev.rondo.raft.node;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.SimulatedDisk;
import dev.rondo.raft.core.StoredState;
import dev.rondo.raft.wal.GroupStore;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A store in memory. It can break in the middle of a write. */
final class SimulatedStore implements GroupStore {
    private final Map<Integer, SimulatedDisk> groups = new TreeMap<>();
    private int room = Integer.MAX_VALUE;

    /** Whether a start leaves the commands here. */
    boolean isLogOnDisk;

    int reads;

    /** Lets writes fail after some more records. */
    void breakAfter(int records) {
        room = records;
    }

    void repair() {
        room = Integer.MAX_VALUE;
    }

    @Override
    public Map<Integer, StoredState> groups() {
        Map<Integer, StoredState> stored = new TreeMap<>();
        groups.forEach((group, disk) -> stored.put(group, isLogOnDisk ? withoutCommands(disk.read()) : disk.read()));
        return stored;
    }

    private static StoredState withoutCommands(StoredState state) {
        List<Entry> others = state.entries().stream()
                .filter(entry -> !(entry.content() instanceof Entry.Command))
                .toList();
        return new StoredState(state.hardState(), state.snapshot(), others, state.lastIndex());
    }

    @Override
    public List<Entry> read(int group, long index, long maxBytes) {
        reads++;
        List<Entry> batch = new ArrayList<>();
        for (Entry entry : groups.get(group).read().entries()) {
            if (entry.index() == index + batch.size() && Entry.sizeBytes(batch) < maxBytes) {
                batch.add(entry);
            }
        }
        return batch;
    }

    @Override
    public void write(List<Change> records) throws IOException {
        for (Change each : records) {
            if (room == 0) {
                throw new IOException("the disk is broken");
            }
            room--;
            store(each);
        }
    }

    private void store(Change each) {
        SimulatedDisk disk = groups.computeIfAbsent(each.group(), any -> new SimulatedDisk(StoredState.ofNewcomer()));
        if (each instanceof Step step) {
            disk.write(step.output());
            disk.sync(1);
        } else if (each instanceof Checkpoint checkpoint) {
            disk.write(checkpoint.snapshot());
            disk.sync(1);
        } else {
            groups.remove(each.group());
        }
    }

    @Override
    public void close() {}
}
