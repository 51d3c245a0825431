package dev.rondo.server.bootstrap.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.NodeMemory;
import org.junit.jupiter.api.Test;

class HeapTrimmerTest {
    private static final long MB = 1 << 20;
    private static final long TICK_NS = 100_000_000;

    private final class FakeHeap implements HeapTrimmer.Collector {
        @Override
        public void trim() {
            trims++;
            trimEndsAtNs = nowNs + trimNs;
        }

        @Override
        public boolean isTrimming() {
            return nowNs < trimEndsAtNs;
        }
    }

    private final NodeMemory memory = new NodeMemory(NodeRuntime.system());
    private long trimNs;
    private long trimEndsAtNs;
    private final HeapTrimmer trimmer = new HeapTrimmer(new FakeHeap(), memory, 0);
    private long nowNs;
    private int trims;

    /** Holds data for some time, and returns the number of trims so far. */
    private int hold(long megabytes, int seconds) {
        memory.usage().otherBytes(megabytes * MB);
        for (int i = 0; i < 10 * seconds; i++) {
            nowNs += TICK_NS;
            trimmer.tick(nowNs);
        }
        return trims;
    }

    @Test
    void memoryGoesBackOnceMostDataHasGoneForAWhile() {
        hold(1000, 1);
        assertEquals(0, hold(600, 60));
        assertEquals(0, hold(100, 9));
        assertEquals(0, hold(1000, 60), "the data has come back in time");
        assertEquals(1, hold(100, 11));
        assertEquals(1, hold(40, 600), "too little to gain");
    }

    @Test
    void requestsAreServedButNeverMoreThanOneInTenSeconds() {
        memory.allocator().requestPurge();
        assertEquals(1, hold(0, 1));
        memory.allocator().requestPurge();
        memory.allocator().requestPurge();
        assertEquals(1, hold(0, 8));
        assertEquals(2, hold(0, 60));
    }

    @Test
    void aLongTrimIsFollowedByALongPause() {
        trimNs = 20_000_000_000L;
        memory.allocator().requestPurge();
        hold(1000, 1);
        memory.allocator().requestPurge();
        assertEquals(1, hold(1000, 190));
        assertEquals(2, hold(1000, 20));
    }

    @Test
    void dataThatGoesDuringATrimCausesAnother() {
        trimNs = 1_000_000_000;
        memory.allocator().requestPurge();
        hold(1000, 1);
        assertEquals(2, hold(0, 30));
    }
}
