package dev.rondo.server.engine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.keyspace.Databases;
import dev.rondo.server.keyspace.Locked;
import dev.rondo.server.keyspace.NodeMemory;
import dev.rondo.server.keyspace.Slot;
import dev.rondo.server.resp.Ascii;
import dev.rondo.server.types.BuiltIns;
import org.junit.jupiter.api.Test;

class HeapMeterTest {
    private static final int MB = 1 << 20;

    private final Databases databases = new Databases(NodeRuntime.system(), 1, Slot.Role.PRIMARY, BuiltIns.TYPES);
    private final Slot slot = Locked.lock(databases.get(0).slot(3));
    private final NodeMemory memory = databases.memory();
    private final HeapMeter meter = new HeapMeter(NodeRuntime.system(), memory, 100 * MB);

    private void hold(int megabytes) {
        slot.clear();
        growTo(megabytes);
        meter.tick();
    }

    /** Small values count the same with every collector. */
    private void growTo(int megabytes) {
        byte[] value = new byte[10_000];
        while (memory.usage().dataBytes() < (long) megabytes * MB) {
            slot.add(Ascii.decimal(memory.usage().dataBytes()), value);
        }
    }

    @Test
    void beforeTheFirstCollectionThereIsRoomForTheNodeItself() {
        hold(59);
        assertFalse(memory.policy().isHeapFull());
        hold(61);
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void withoutMaxmemoryTheDataLeavesRoomForTheCollector() {
        hold(49);
        assertFalse(memory.policy().isOverLimit());
        assertEquals(0, memory.syncBudget().roomBytes(true));
        hold(51);
        assertTrue(memory.policy().isOverLimit());
    }

    @Test
    void aValueThatCameAndWentSinceTheCollectionDoesNotLowerTheLimit() {
        for (int i = 0; i < 3; i++) {
            meter.collected(10 * MB, () -> 60 * MB);
        }
        meter.tick();
        assertEquals(60 * MB, memory.policy().maxImportedBytes());
    }

    @Test
    void aSmallHeapIsFullAtOnceAndNotAtTheNextTick() {
        hold(1);
        growTo(61);
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void theRaftLogsTakeRoomBeforeTheyAreMeasured() {
        memory.usage().logBytes(10 * MB);
        hold(49);
        assertFalse(memory.policy().isHeapFull());
        hold(51);
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void aLowMeasurementDoesNotTakeTheRoomOfTheNodeItself() {
        hold(59);
        measureThreeTimes(40);
        assertFalse(memory.policy().isHeapFull());
        hold(61);
        assertTrue(memory.policy().isHeapFull());
        assertTrue(memory.policy().isOverLimit());
        hold(59);
        assertFalse(memory.policy().isHeapFull());
    }

    @Test
    void whatCollectionsLeaveBeyondTheAccountCounts() {
        meter.collected(Long.MAX_VALUE, () -> 0);
        hold(59);
        meter.collected(Long.MAX_VALUE, () -> 95L * MB);
        meter.collected(Long.MAX_VALUE, () -> 90L * MB);
        meter.tick();
        assertFalse(memory.policy().isHeapFull(), "two collections may have left garbage");
        meter.collected(Long.MAX_VALUE, () -> 99L * MB);
        meter.tick();
        assertTrue(memory.policy().isHeapFull());
        hold(50);
        assertFalse(memory.policy().isHeapFull());
    }

    private void measureThreeTimes(int megabytes) {
        for (int i = 0; i < 3; i++) {
            meter.collected(Long.MAX_VALUE, () -> (long) megabytes * MB);
        }
        meter.tick();
    }

    @Test
    void theSurplusGoesWithTheData() {
        hold(45);
        measureThreeTimes(95);
        meter.forgetOutdated(System.nanoTime() + HeapMeter.TRUSTED_NS);
        hold(45);
        assertTrue(memory.policy().isHeapFull(), "time alone changes nothing while there is much data");
        hold(0);
        hold(55);
        assertFalse(memory.policy().isHeapFull());
    }

    @Test
    void onlyAFullHeapIsMeasuredAgainAfterSomeTime() {
        hold(45);
        meter.forgetOutdated(System.nanoTime() + HeapMeter.REMEASURE_NS);
        assertFalse(memory.allocator().takePurgeRequest());

        measureThreeTimes(95);
        assertFalse(memory.allocator().takePurgeRequest());
        long laterNs = System.nanoTime() + HeapMeter.REMEASURE_NS;
        meter.forgetOutdated(laterNs);
        assertTrue(memory.allocator().takePurgeRequest());
        meter.forgetOutdated(laterNs);
        assertFalse(memory.allocator().takePurgeRequest());
    }

    @Test
    void anOldMeasurementDoesNotKeepANearlyEmptyNodeFull() {
        hold(1);
        measureThreeTimes(95);
        assertTrue(memory.policy().isHeapFull());
        meter.forgetOutdated(System.nanoTime() + HeapMeter.TRUSTED_NS);
        meter.tick();
        assertFalse(memory.policy().isHeapFull());
    }

    @Test
    void aSurplusThatIsStillThereCountsAgainAfterOneMeasurement() {
        hold(1);
        measureThreeTimes(95);
        meter.forgetOutdated(System.nanoTime() + HeapMeter.TRUSTED_NS);
        meter.tick();
        assertFalse(memory.policy().isHeapFull());
        meter.collected(Long.MAX_VALUE, () -> 95L * MB);
        meter.tick();
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void theSurplusDoesNotGoWithTheBuffersOfClients() {
        hold(1);
        memory.usage().otherBytes(40 * MB);
        measureThreeTimes(91);
        memory.usage().otherBytes(0);
        meter.tick();
        hold(40);
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void theSurplusGoesWithTheDataEvenIfClientsTakeItsPlace() {
        hold(45);
        measureThreeTimes(95);
        memory.usage().otherBytes(45 * MB);
        hold(0);
        assertFalse(memory.policy().isHeapFull());
    }

    @Test
    void dataThatComesDuringTheMeasurementDoesNotHideTheSurplus() {
        for (int i = 0; i < 3; i++) {
            hold(20);
            meter.collected(Long.MAX_VALUE, () -> {
                long usedBytes = memory.usage().usedBytes() + 40 * MB;
                hold(40);
                return usedBytes;
            });
        }
        hold(46);
        assertTrue(memory.policy().isHeapFull());
    }

    @Test
    void aHugeValueThatWasMeasuredWhileItArrivedIsMeasuredAgain() {
        for (int i = 0; i < 3; i++) {
            meter.collected(60 * MB, () -> 60 * MB);
        }
        hold(40);
        meter.forgetOutdated(System.nanoTime() + HeapMeter.CONFIRM_NS);
        assertTrue(memory.allocator().takePurgeRequest());
        meter.forgetOutdated(System.nanoTime() + 3 * HeapMeter.CONFIRM_NS);
        assertFalse(memory.allocator().takePurgeRequest());
    }

    @Test
    void writesWaitForAWhileIfOnlyALargeSurplusFillsTheHeap() {
        hold(30);
        for (int i = 0; i < 3; i++) {
            meter.collected(90 * MB, () -> 90 * MB);
        }
        long nowNs = System.nanoTime();
        meter.tick(nowNs);
        assertTrue(memory.policy().awaitsMeasurement());

        meter.tick(nowNs + HeapMeter.UNCONFIRMED_NS);
        assertTrue(memory.policy().isHeapFull());
        assertFalse(memory.policy().awaitsMeasurement());
    }
}
