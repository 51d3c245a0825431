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
import net.jqwik.api.constraints.Size;

/** A store in memory. It can break in the middle of a write. */
public final class SimulatedStore implements GroupStore {
    private final Map<Integer, SimulatedDisk> groups = new TreeMap<>();
    private final Map<Integer, Size> sizes =
            new TreeMap<>(); // those that no write has changed since they were measured
    private int room = Integer.MAX_VALUE;

    int reads;
    int writes;
    private int checkpoints;

    /** The number of checkpoints that were stored, with those that found a group. */
    public int checkpoints() {
        return checkpoints;
    }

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
        groups.forEach((group, disk) -> stored.put(group, withoutCommands(disk.read())));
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
        long bytes = 0;
        for (Entry entry : groups.get(group).read().entries()) {
            if (entry.index() == index + batch.size() && bytes < maxBytes) {
                batch.add(entry);
                bytes += entry.sizeBytes();
            }
        }
        return batch;
    }

    @Override
    public void write(List<Change> records) throws IOException {
        writes++;
        for (Change each : records) {
            if (room == 0) {
                throw new IOException("the disk is broken");
            }
            room--;
            store(each);
        }
    }

    private void store(Change each) {
        sizes.remove(each.group());
        SimulatedDisk disk = groups.computeIfAbsent(each.group(), any -> new SimulatedDisk(StoredState.ofNewcomer()));
        if (each instanceof Step step) {
            disk.write(step.output());
            disk.sync(1);
        } else if (each instanceof Checkpoint checkpoint) {
            checkpoints++;
            disk.write(checkpoint.snapshot());
            disk.sync(1);
        } else {
            groups.remove(each.group());
        }
    }

    @Override
    public Map<Integer, Size> sizes() {
        groups.forEach((group, disk) -> sizes.computeIfAbsent(group, same -> {
            List<Entry> entries = disk.read().entries();
            return new Size(entries.size(), Entry.sizeBytes(entries));
        }));
        return Map.copyOf(sizes);
    }

    @Override
    public void close() {}
}
