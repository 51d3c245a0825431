package dev.rondo.server.keyspace;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.ProcessorTimeout;
import dev.rondo.server.datatype.DataTypes;
import dev.rondo.server.resp.Ascii;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a slot tells clients that cache keys of it. */
class TrackedKeysTest {
    private static final byte[] KEY = Ascii.bytes("k");

    private final TrackingTable table = new TrackingTable(NodeRuntime.system());
    private final Slot slot = new Slot(0, 0, table, new NodeMemory(NodeRuntime.system()), new SlotIndexes());
    private final List<String> told = new ArrayList<>();
    private final KeyTracker reader = new Reader();

    private final class Reader implements KeyTracker {
        @Override
        public void changed(byte[] key, Object by) {
            told.add("changed " + Ascii.string(key) + " by " + by);
        }

        @Override
        public void flushed(Object by) {
            told.add("flushed by " + by);
        }

        @Override
        public void untracked(List<byte[]> keys) {
            told.add("untracked " + keys.stream().map(Ascii::string).toList());
        }
    }

    private final ChangeListener listener = new ChangeListener() {
        @Override
        public void changed(byte[] key, Object by) {
            told.add("all: changed " + Ascii.string(key) + " by " + by);
        }

        @Override
        public void changesMissed() {
            told.add("all: lost sight");
        }
    };

    @BeforeEach
    void serve() {
        slot.lock();
        slot.become(Slot.Role.PRIMARY, true);
    }

    @Test
    void aReaderIsToldOnceUntilItReadsAgain() {
        slot.listeners().track(KEY, reader);
        slot.listeners().track(KEY, reader);
        assertEquals(1, table.keys());
        assertEquals(1, table.items());
        slot.listeners().touched(KEY, "writer");
        slot.listeners().touched(KEY, "writer");
        assertEquals(List.of("changed k by writer"), told);
        assertEquals(0, table.keys());
        assertEquals(0, table.items());
    }

    @Test
    void whoeverMeetsAnExpiredKeyDidNotChangeIt() {
        table.listener(listener, 1);
        slot.listeners().track(KEY, reader);
        slot.listeners().expired(KEY, "finder");
        assertEquals(List.of("changed k by finder", "all: changed k by null"), told);
    }

    @ParameterizedTest
    @CsvSource({
        "PRIMARY, true, false",
        "PARKED, true, false",
        "REPLICA, true, true",
        "REPLICA, false, true",
        "ABSENT, false, true",
    })
    void aPrimaryThatIsNoLongerOneTellsItsReaders(Slot.Role next, boolean complete, boolean isTold) {
        table.listener(listener, 1);
        slot.listeners().track(KEY, reader);
        slot.become(next, complete);
        assertEquals(isTold ? List.of("untracked [k]", "all: lost sight") : List.of(), told);
        assertEquals(isTold ? 0 : 1, table.keys());
    }

    @Test
    void readersOfAReplicaStayWhenItIsPromotedAndGoWithItsCopy() {
        slot.become(Slot.Role.REPLICA, true);
        slot.listeners().track(KEY, reader);
        slot.become(Slot.Role.REPLICA, true);
        slot.become(Slot.Role.PRIMARY, true);
        assertEquals(List.of(), told);
        slot.become(Slot.Role.REPLICA, true);
        slot.listeners().track(KEY, reader);
        told.clear();
        slot.become(Slot.Role.REPLICA, false);
        assertEquals(List.of("untracked [k]"), told);
    }

    @Test
    void aFlushIsToldHereOrElsewhereButNotTwice() {
        slot.listeners().track(KEY, reader);
        slot.flush(1, true);
        assertEquals(List.of(), told);
        assertEquals(0, table.items());
        slot.listeners().track(KEY, reader);
        slot.flush(2, false);
        assertEquals(List.of("untracked [k]"), told);
        assertEquals(0, table.items());
    }

    @Test
    void whatWasNeverServedIsNothingToTell() {
        slot.become(Slot.Role.ABSENT, false);
        table.listener(listener, 1);
        slot.clear();
        slot.become(Slot.Role.REPLICA, false);
        slot.clear();
        assertEquals(List.of(), told);
    }

    @Test
    void manyKeysComeInMessagesOfBoundedSize() {
        for (int i = 0; i < 1300; i++) {
            slot.listeners().track(Ascii.bytes("k" + i), reader);
        }
        slot.clear();
        assertEquals(3, told.size());
        assertEquals(0, table.keys());
    }

    @Test
    void anyNumberOfReadersIsTold() {
        for (int readers = 1; readers <= 20; readers++) {
            for (int i = 0; i < readers; i++) {
                slot.listeners().track(KEY, new Reader());
            }
            told.clear();
            slot.listeners().touched(KEY);
            assertEquals(readers, told.size());
            assertEquals(0, table.items());
        }
    }

    @Test
    void aFlushSubtractsOnlyWhatIsStillTracked() {
        for (int i = 0; i < 10; i++) {
            slot.listeners().track(Ascii.decimal(i), reader);
            slot.listeners().track(Ascii.decimal(i), new Reader());
        }
        slot.listeners().touched(Ascii.decimal(0));
        table.maxKeys(5);
        slot.listeners().evictTracked();
        assertEquals(10, table.items());
        slot.flush(1, true);
        assertEquals(0, table.keys());
        assertEquals(0, table.items());
    }

    /** A visit of all slots for each eviction would take minutes. */
    @Test
    @ProcessorTimeout(seconds = 20)
    void anEvictionGoesStraightToASlotWithTrackedKeys() {
        Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, DataTypes.STRINGS_ONLY);
        databases.tracking().maxKeys(1000);
        Slot only = Locked.lock(databases.get(0).slot(77));
        for (int i = 0; i < 300_000; i++) {
            only.listeners().track(Ascii.decimal(i), reader);
            databases.tracking().shrink(databases);
            told.clear();
        }
        assertEquals(1000, databases.tracking().keys());
    }

    @Test
    void aFlushTellsListenersTheSameWhetherAKeyIsWatchedOrNot() {
        table.listener(listener, 1);
        slot.add(KEY, 1L);
        slot.listeners().watch(Ascii.bytes("other"), () -> told.add("watcher"));
        slot.flush(1, true);
        assertEquals(List.of(), told);
    }
}
