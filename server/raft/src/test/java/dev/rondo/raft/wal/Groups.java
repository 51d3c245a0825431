package dev.rondo.raft.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Members;
import dev.rondo.raft.core.Output;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What a store must contain, and records to store. */
final class Groups {
    static final Members MEMBERS = new Members(List.of(new MemberId(1, -1), new MemberId(2, 5)), List.of());

    private Groups() {}

    // ---- records ----

    static GroupStore.Change founded(int group) {
        return new GroupStore.Checkpoint(group, Snapshot.ofNewGroup(MEMBERS));
    }

    static GroupStore.Change checkpoint(int group, long index) {
        return new GroupStore.Checkpoint(group, new Snapshot(index, 1, MEMBERS));
    }

    static GroupStore.Change entry(int group, long index, String command) {
        return step(group, null, null, List.of(entry(index, 1, command.getBytes(StandardCharsets.UTF_8))));
    }

    static Entry entry(long index, long term, byte[] command) {
        return new Entry(index, term, new Entry.Command(ByteBuffer.wrap(command)));
    }

    static GroupStore.Change step(
            int group, @Nullable HardState hardState, @Nullable Snapshot restore, List<Entry> entries) {
        return new GroupStore.Step(
                group, new Output(0, 0, hardState, restore, entries, List.of(), List.of(), List.of(), 0, null, null));
    }

    // ---- the content of a store ----

    /** What a store had when it was opened, with the commands that it has left on disk. */
    static Map<Integer, StoredState> of(GroupStore store) throws IOException {
        Map<Integer, StoredState> groups = new TreeMap<>();
        for (Map.Entry<Integer, StoredState> each : store.groups().entrySet()) {
            StoredState state = each.getValue();
            List<Entry> entries = store.read(each.getKey(), state.snapshot().index() + 1, Long.MAX_VALUE);
            assertEquals(state.lastIndex(), state.snapshot().index() + entries.size());
            assertEquals(
                    state.entries(),
                    entries.stream()
                            .filter(entry -> !(entry.content() instanceof Entry.Command))
                            .toList());
            groups.put(each.getKey(), new StoredState(state.hardState(), state.snapshot(), entries));
        }
        return groups;
    }

    /** Returns a text that is the same for equal states. */
    static String text(Map<Integer, StoredState> groups) {
        StringBuilder text = new StringBuilder();
        new TreeMap<>(groups).forEach((group, state) -> {
            text.append(group).append(": ").append(state.hardState()).append(state.snapshot());
            for (Entry each : state.entries()) {
                text.append(' ')
                        .append(each.index())
                        .append('/')
                        .append(each.term())
                        .append('=');
                text.append(
                        each.content() instanceof Entry.Command command
                                ? StandardCharsets.ISO_8859_1.decode(
                                        command.bytes().duplicate())
                                : each.content());
            }
            text.append('\n');
        });
        return text.toString();
    }

    /**
     * Returns the states that a store may have when a crash interrupts the write of some records: from the state before
     * to the state after all of them.
     */
    static List<Map<Integer, StoredState>> during(Map<Integer, StoredState> before, List<GroupStore.Change> records) {
        List<Map<Integer, StoredState>> states = new ArrayList<>();
        states.add(before);
        for (GroupStore.Change record : records) {
            int group = record.group();
            Map<Integer, StoredState> last = states.getLast();
            StoredState state = last.getOrDefault(group, StoredState.ofNewcomer());
            if (record instanceof GroupStore.Step step) {
                for (StoredState each : during(state, step.output())) {
                    states.add(with(last, group, each));
                }
            } else if (record instanceof GroupStore.Checkpoint checkpoint) {
                states.add(with(last, group, after(state, checkpoint.snapshot())));
            } else {
                Map<Integer, StoredState> left = new TreeMap<>(last);
                left.remove(group);
                states.add(left);
            }
        }
        return states;
    }

    private static Map<Integer, StoredState> with(Map<Integer, StoredState> groups, int group, StoredState state) {
        Map<Integer, StoredState> changed = new TreeMap<>(groups);
        changed.put(group, state);
        return changed;
    }

    private static List<StoredState> during(StoredState before, Output output) {
        List<StoredState> states = new ArrayList<>();
        HardState hardState = output.hardState() == null ? before.hardState() : output.hardState();
        states.add(
                output.restore() == null
                        ? new StoredState(hardState, before.snapshot(), before.entries())
                        : new StoredState(hardState, output.restore(), List.of()));
        for (Entry entry : output.entries()) {
            StoredState last = states.getLast();
            if (entry.index() <= last.snapshot().index()) {
                continue;
            }
            List<Entry> entries = new ArrayList<>(last.entries());
            entries.removeIf(each -> each.index() >= entry.index());
            entries.add(entry);
            states.add(new StoredState(hardState, last.snapshot(), entries));
        }
        return states;
    }

    private static StoredState after(StoredState before, Snapshot checkpoint) {
        if (checkpoint.index() <= before.snapshot().index()) {
            return before;
        }
        List<Entry> left = before.entries().stream()
                .filter(each -> each.index() > checkpoint.index())
                .toList();
        return new StoredState(before.hardState(), checkpoint, left);
    }
}
