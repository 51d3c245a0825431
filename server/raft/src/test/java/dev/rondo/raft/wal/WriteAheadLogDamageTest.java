package dev.rondo.raft.wal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.raft.core.Entry;
import dev.rondo.raft.core.HardState;
import dev.rondo.raft.core.MemberId;
import dev.rondo.raft.core.StoredState;
import dev.rondo.runtime.NodeRuntime;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Damages each part of a small log. It then has what was written up to some moment, or is refused. */
class WriteAheadLogDamageTest {
    private static final int SEGMENT_BYTES = 1024;
    private static final String REFUSED = "refused";

    private final SimulatedFolder folder = new SimulatedFolder();
    /** What the log had after each record, and how many of these states are older than the last write. */
    private final List<String> states = new ArrayList<>();

    private int older;

    private WriteAheadLog log;

    private static WriteAheadLog open(SimulatedFolder folder) throws IOException {
        return WriteAheadLog.open(
                NodeRuntime.system(), folder, "cluster", 7, SEGMENT_BYTES, new Random(1), Runnable::run);
    }

    @BeforeEach
    void write() throws IOException {
        log = open(folder);
        Map<Integer, StoredState> groups = Map.of();
        for (int i = 1; i <= 12; i++) {
            List<GroupStore.Change> records = new ArrayList<>();
            if (i == 1) {
                records.addAll(List.of(Groups.founded(1), Groups.founded(2)));
            }
            HardState vote = new HardState(i, new MemberId(2, 5));
            Entry command = Groups.entry(i, i, new byte[] {(byte) i, 1, 2, 3});
            records.add(Groups.step(1, vote, null, List.of(command)));
            if (i == 6) {
                records.add(Groups.checkpoint(1, 4));
            }
            log.write(records);
            List<Map<Integer, StoredState>> during = Groups.during(groups, records);
            groups = during.getLast();
            older = states.size();
            during.forEach(each -> states.add(Groups.text(each)));
        }
    }

    private String whole() {
        return states.getLast();
    }

    private static String read(SimulatedFolder damaged) {
        try {
            return Groups.text(Groups.of(open(damaged)));
        } catch (IOException e) {
            return REFUSED;
        }
    }

    /** Flips each bit, and returns how often the log was refused. */
    private int flipEachBit(Set<String> accepted) {
        int refusals = 0;
        for (String name : folder.names()) {
            for (long bit = 0; bit < Byte.SIZE * folder.sizeBytes(name); bit++) {
                SimulatedFolder damaged = folder.copy();
                damaged.flip(name, bit);
                String found = read(damaged);
                refusals += found.equals(REFUSED) ? 1 : 0;
                String place = name + " bit " + bit;
                assertTrue(found.equals(REFUSED) || accepted.contains(found), () -> place + ":\n" + found);
            }
        }
        return refusals;
    }

    @Test
    void aFlippedBitLosesNoMoreThanTheLastWrite() {
        assertTrue(folder.names().size() > 1);
        assertEquals(whole(), read(folder.copy()));
        assertTrue(flipEachBit(Set.copyOf(states.subList(older, states.size()))) > 10_000);
    }

    @Test
    void aFlippedBitInAClosedLogLosesNothing() throws IOException {
        log.close();
        assertTrue(flipEachBit(Set.of(whole())) > 10_000);
    }

    /** The states of the groups are then the last write, and the segments before it are gone. */
    @Test
    void aFlippedBitAfterARestartLosesNothing() throws IOException {
        log.write(List.of(Groups.checkpoint(1, 12)));
        String whole = read(folder);
        assertEquals(1, folder.names().size());
        assertTrue(flipEachBit(Set.of(whole)) > 5000);
    }

    @Test
    void aCutFileLosesTheLastWritesOrIsRefused() {
        List<String> names = folder.names();
        String newest = names.getLast();
        for (String name : names) {
            for (int size = 0; size < folder.sizeBytes(name); size++) {
                SimulatedFolder damaged = folder.copy();
                damaged.cut(name, size);
                String found = read(damaged);
                boolean isAccepted = name.equals(newest) ? states.contains(found) : found.equals(whole());
                String place = name + " cut to " + size;
                assertTrue(found.equals(REFUSED) || isAccepted, () -> place + ":\n" + found);
            }
        }
    }
}
