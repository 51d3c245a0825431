package dev.rondo.raft.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.Snapshot;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Writes random records to a log. Disks fail and nodes crash at random steps, also while the log is opened. After each
 * restart, the log must have all finished writes, and the one that was interrupted up to some record.
 */
final class WalSimulation {
    private static final int WRITES = 150;
    private static final int GROUPS = 4;
    private static final int SEGMENT_BYTES = 2048;

    private final Random random;
    private final SimulatedFolder folder = new SimulatedFolder();
    private Map<Integer, StoredState> written = Map.of();
    private @Nullable MemberId self;
    private long term;
    private int restarts;

    WalSimulation(long seed) {
        random = new Random(seed);
    }

    /** Plays the schedule, and returns the number of restarts. */
    int run() throws IOException {
        WriteAheadLog log = restart(List.of(written));
        for (int i = 0; i < WRITES; i++) {
            List<GroupStore.Change> records = records();
            List<Map<Integer, StoredState>> during = Groups.during(written, records);
            if (random.nextInt(12) == 0) {
                folder.failAfter(1 + random.nextInt(12));
            }
            try {
                log.write(records);
                written = last(during);
                during = List.of(written);
                checkReading(log, i % GROUPS);
                if (random.nextInt(30) > 0) {
                    continue;
                }
                if (random.nextBoolean()) {
                    log.close();
                }
            } catch (IOException e) {
                assertTrue(folder.hasFailed(), e::toString);
            }
            log = restart(during);
        }
        return restarts;
    }

    private void checkReading(WriteAheadLog log, int group) throws IOException {
        StoredState state = written.get(group);
        if (state != null) {
            List<Entry> entries = log.read(group, state.snapshot().index() + 1, Long.MAX_VALUE);
            assertEquals(
                    state.entries().stream().map(Entry::position).toList(),
                    entries.stream().map(Entry::position).toList());
        }
    }

    private static <T> T last(List<T> list) {
        return list.getLast();
    }

    /** Starts the node until that succeeds. Not each crash is a power failure. */
    private WriteAheadLog restart(List<Map<Integer, StoredState>> possible) throws IOException {
        while (true) {
            if (random.nextBoolean()) {
                folder.failPower(random);
            }
            folder.heal();
            if (random.nextInt(3) == 0) {
                folder.failAfter(1 + random.nextInt(12));
            }
            try {
                WriteAheadLog log = WriteAheadLog.open(
                        NodeRuntime.system(), folder, "cluster", 7, SEGMENT_BYTES, random, Runnable::run);
                check(log, possible);
                restarts++;
                return log;
            } catch (IOException e) {
                if (!folder.hasFailed() || e instanceof CorruptWalException) {
                    throw e;
                }
            }
        }
    }

    private void check(WriteAheadLog log, List<Map<Integer, StoredState>> possible) throws IOException {
        String found = Groups.text(Groups.of(log));
        written = possible.stream()
                .filter(each -> Groups.text(each).equals(found))
                .findFirst()
                .orElseThrow(() -> new AssertionError("found\n" + found + "instead of\n" + Groups.text(possible.get(0))
                        + "to\n" + Groups.text(last(possible))));
        if (self != null) {
            assertEquals(self, log.self());
        }
        self = log.self();
    }

    // ---- records ----

    private List<GroupStore.Change> records() {
        Map<Integer, StoredState> groups = written;
        List<GroupStore.Change> records = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            int highest = random.nextInt(GROUPS);
            int group = Math.min(highest, random.nextInt(GROUPS)); // some are written more often
            StoredState state = groups.get(group);
            GroupStore.Change record = state == null ? first(group) : next(group, state);
            records.add(record);
            groups = last(Groups.during(groups, List.of(record)));
        }
        return records;
    }

    private GroupStore.Change first(int group) {
        return random.nextBoolean() ? Groups.founded(group) : Groups.step(group, hardState(), null, List.of());
    }

    private GroupStore.Change next(int group, StoredState state) {
        long before = state.snapshot().index();
        long last = before + state.entries().size();
        return switch (random.nextInt(16)) {
            case 0 -> new GroupStore.Forget(group);
            case 1 -> restore(group, last + random.nextInt(5));
            case 2, 3, 4 -> new GroupStore.Checkpoint(group, snapshot(random.nextLong(before, last + 1)));
            case 5 -> Groups.step(group, hardState(), null, List.of());
            case 6, 7 -> Groups.step(group, null, null, entries(random.nextLong(before + 1, last + 2), 1));
            default -> Groups.step(group, null, null, entries(last + 1, 1 + random.nextInt(3)));
        };
    }

    private GroupStore.Change restore(int group, long index) {
        return Groups.step(group, hardState(), snapshot(index), entries(index + 1, random.nextInt(3)));
    }

    private HardState hardState() {
        return new HardState(++term, random.nextBoolean() ? new MemberId(random.nextInt(3), 1) : null);
    }

    private Snapshot snapshot(long index) {
        return new Snapshot(index, ++term, Groups.MEMBERS);
    }

    private List<Entry> entries(long from, int count) {
        return LongStream.range(from, from + count)
                .mapToObj(index -> new Entry(index, ++term, content()))
                .toList();
    }

    private Entry.Content content() {
        if (random.nextInt(10) == 0) {
            return random.nextBoolean() ? new Entry.TermStart() : Groups.MEMBERS;
        }
        byte[] bytes = new byte[random.nextInt(random.nextInt(20) == 0 ? 3000 : 50)];
        random.nextBytes(bytes);
        return new Entry.Command(ByteBuffer.wrap(bytes));
    }
}
