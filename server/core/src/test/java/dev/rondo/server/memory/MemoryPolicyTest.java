package dev.rondo.server.memory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MemoryPolicyTest {
    private static final long MB = 1 << 20;

    private final MemoryUsage usage = new MemoryUsage();
    private final MemoryLimits limits = new MemoryLimits();
    private final MemoryPolicy policy = new MemoryPolicy(usage, limits);

    @BeforeEach
    void leave48MegabytesOfFreeHeap() {
        limits.heapBytes(100 * MB);
        limits.headroomBytes(8 * MB);
        usage.resized(true, 60 * MB);
    }

    private void become(EvictionPolicy eviction) {
        limits.rules(new EvictionRules(0, eviction, 5, 10, 10, 1));
    }

    @Test
    void aCopyMayTakeHalfOfTheFreeHeap() {
        assertTrue(policy.mayCopy(24 * MB));
        assertFalse(policy.mayCopy(24 * MB + 1));
    }

    @Test
    void clientsKeepTheHeadroomOfAFullHeap() {
        usage.resized(false, 60 * MB);
        assertEquals(8 * MB, policy.maxClientBytes());
    }

    @Test
    void aLargeWriteFromAnotherNodeDisplacesClientsOnlyIfItNeedsTheirMemory() {
        MemoryReservations reservations = new MemoryReservations(policy, bytes -> {});
        List<Long> needed = new ArrayList<>();
        reservations.whenClientsMustGiveWay(needed::add);
        usage.clientBytes(() -> 30 * MB);

        reservations.force(18 * MB);
        assertEquals(List.of(), needed);
        reservations.force(6 * MB);
        reservations.force(1);
        assertEquals(List.of(24 * MB), needed);
        assertEquals(24 * MB, policy.maxClientBytesBeside(24 * MB));
    }

    @Test
    void aMeasurementEndsARestoreOnlyWhenItIsConfirmed() {
        MemoryReservations reservations = new MemoryReservations(policy, bytes -> {});
        limits.nominalHeapBytes(100 * MB);
        limits.heapBytes(50 * MB);
        limits.markHeapUnconfirmed(true);
        assertTrue(policy.mayExpandPieces());
        assertFalse(reservations.tryReserveGrowth(9 * MB));
        assertTrue(reservations.tryReserveGrowth(MB));

        limits.markHeapUnconfirmed(false);
        assertFalse(policy.mayExpandPieces());
        assertFalse(reservations.tryReserveGrowth(MB));
    }

    @Test
    void onlyARaftLogRefusesALargeWriteThatAddsNoData() {
        limits.allowGrowthTo(Long.MAX_VALUE, 6 * MB);
        assertFalse(policy.mayAdmitWrite(7 * MB, true));
        assertTrue(policy.mayAdmitWrite(7 * MB, false));
        limits.carrier(EffectCarrier.RAFT_LOG);
        assertFalse(policy.mayAdmitWrite(7 * MB, false));
    }

    @Test
    void aWriteAboveTheGrantWaitsOnlyIfHalfOfACacheMakesRoomForIt() {
        limits.allowGrowthTo(Long.MAX_VALUE, MB);
        assertTrue(policy.mayAwaitAllowance(MB));
        assertEquals(0, policy.bytesToEvictForAllowance(MB));
        assertFalse(policy.mayAwaitAllowance(2 * MB));

        become(EvictionPolicy.ALLKEYS_LRU);
        assertTrue(policy.mayAwaitAllowance(4 * MB));
        assertEquals(30 * MB, policy.bytesToEvictForAllowance(4 * MB));
        assertFalse(policy.mayAwaitAllowance(5 * MB));
    }

    @Test
    void scriptsInACacheGrowUpToTheToleranceOfAFullHeap() {
        usage.resized(true, 41 * MB);
        assertFalse(policy.mayScriptsGrow());
        become(EvictionPolicy.ALLKEYS_LRU);
        assertTrue(policy.mayScriptsGrow());
        usage.resized(true, 3 * MB);
        assertFalse(policy.mayScriptsGrow());
    }
}
