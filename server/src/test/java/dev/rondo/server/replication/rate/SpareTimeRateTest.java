package dev.rondo.server.replication.rate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class SpareTimeRateTest {
    private static final long MS = 1_000_000;

    private final AtomicLong configured = new AtomicLong();
    private long movingForNs;
    private long urgentForNs = -1;
    private boolean isRefilling;
    private boolean hasNoClients;
    private final SpareTimeRate rate = new SpareTimeRate(
            configured::get, () -> movingForNs, () -> urgentForNs, () -> isRefilling, () -> hasNoClients);

    private void sleep(int times, long lateNs) {
        for (int i = 0; i < times; i++) {
            rate.slept(MS, MS + lateNs);
        }
    }

    @Test
    void whatTheOperatorWantsCounts() {
        configured.set(12_345);
        sleep(1000, 20 * MS);
        assertEquals(12_345, rate.getAsLong());
        hasNoClients = true;
        assertEquals(12_345, rate.getAsLong());
    }

    @Test
    void withoutClientsThereIsNoLimit() {
        sleep(1000, 20 * MS);
        hasNoClients = true;
        assertEquals(0, rate.getAsLong());
        hasNoClients = false;
        assertEquals((long) SpareTimeRate.Purpose.BALANCE.firstMinimum, rate.getAsLong());
    }

    @Test
    void onAnIdleMachineItGrowsToAsMuchAsThereIs() {
        long before = rate.getAsLong();
        sleep(1000, MS / 20);
        assertTrue(rate.getAsLong() > 2 * before, "after a second it is " + rate.getAsLong());
        sleep(10_000, MS / 20);
        assertEquals((long) SpareTimeRate.MOST, rate.getAsLong());
    }

    @Test
    void whereThreadsWaitForTheProcessorItFallsButNotToNothing() {
        sleep(3000, MS / 20);
        long before = rate.getAsLong();
        sleep(50, 10 * MS);
        assertTrue(rate.getAsLong() < before / 5, "from " + before + " it fell to " + rate.getAsLong() + " only");
        sleep(1000, 10 * MS);
        assertEquals((long) SpareTimeRate.Purpose.BALANCE.firstMinimum, rate.getAsLong());
    }

    @Test
    void whatIsUrgentMayBeInTheWayABit() {
        long lateNs = (SpareTimeRate.Purpose.BALANCE.lateNs + SpareTimeRate.Purpose.LEAVE.lateNs) / 2;
        sleep(1000, lateNs);
        assertEquals((long) SpareTimeRate.Purpose.BALANCE.firstMinimum, rate.getAsLong());
        urgentForNs = 0;
        sleep(1000, lateNs);
        assertTrue(rate.getAsLong() > 2 * SpareTimeRate.LEAVE_START);
    }

    /** A slot with one copy, or a node that is to stop, can't wait for ever. */
    @Test
    void theLongerItIsUrgentTheMoreItMayCost() {
        double least = SpareTimeRate.Purpose.LEAVE.firstMinimum;
        for (int doubled = 2; doubled <= 4; doubled++) { // after the slow start
            urgentForNs = doubled * SpareTimeRate.Purpose.LEAVE.doubledEachNs;
            sleep(1000, 10 * MS);
            assertEquals((long) (least * (1 << doubled)), rate.getAsLong());
        }
        urgentForNs = 100 * SpareTimeRate.Purpose.LEAVE.doubledEachNs;
        sleep(1000, 10 * MS);
        assertEquals((long) SpareTimeRate.MOST, rate.getAsLong());
        urgentForNs = -1;
        sleep(1000, 10 * MS);
        assertEquals((long) SpareTimeRate.Purpose.BALANCE.firstMinimum, rate.getAsLong());
    }

    @Test
    void movesForBalanceBeginSlowlyAndGetAFixedMinimumLater() {
        long[] seconds = {0, 30, 60, 90, 3600};
        long[] rates = {500_000, 1_000_000, 2_000_000, 4_000_000, 4_000_000};
        for (int i = 0; i < seconds.length; i++) {
            movingForNs = seconds[i] * 1000 * MS;
            sleep(1000, 10 * MS);
            assertEquals(rates[i], rate.getAsLong());
        }
    }

    @Test
    void laterMovesBeginSlowlyToo() {
        movingForNs = 30_000 * MS;
        sleep(10_000, MS / 20);
        movingForNs = 0;
        assertEquals(500_000, rate.getAsLong());
        urgentForNs = 0;
        sleep(1000, MS / 20);
        urgentForNs = -1;
        assertEquals(500_000, rate.getAsLong());
    }

    @Test
    void copiesWithoutMovesHaveNoSlowStart() {
        movingForNs = -1;
        sleep(1000, 10 * MS);
        assertEquals(4_000_000, rate.getAsLong());
    }

    @Test
    void urgentCopiesGetTheirMinimumBeforeTheFirstSleep() {
        urgentForNs = 0;
        assertEquals((long) SpareTimeRate.LEAVE_START, rate.getAsLong());
    }

    @Test
    void aLeaveDuringOtherMovesNeedsNoSlowStart() {
        movingForNs = 60_000 * MS;
        urgentForNs = 0;
        assertEquals(8_000_000, rate.getAsLong());
    }

    @Test
    void aLeaveBeginsSlowly() {
        long[] timesMs = {0, 4000, 8000, 12_000, 20_000, 30_000};
        long[] megabytesPerSecond = {1, 2, 4, 8, 32, 64};
        for (int i = 0; i < timesMs.length; i++) {
            urgentForNs = timesMs[i] * MS;
            sleep(1000, 10 * MS);
            assertEquals(megabytesPerSecond[i] * 1_000_000, rate.getAsLong());
        }
    }

    @Test
    void refillsHaveAHigherMinimumThanALeave() {
        urgentForNs = 0;
        isRefilling = true;
        sleep(1000, 10 * MS);
        assertEquals(16_000_000, rate.getAsLong());
        isRefilling = false;
        sleep(1000, 10 * MS);
        assertEquals(1_000_000, rate.getAsLong());
    }

    @Test
    void aShortRefillDuringALeaveDoesNotLowerTheRate() {
        urgentForNs = 0;
        sleep(3000, MS / 20);
        long reached = rate.getAsLong();
        isRefilling = true;
        assertEquals(reached, rate.getAsLong());
    }

    private void copy(int chunks, long bytes, double tookNs) {
        for (int i = 0; i < chunks; i++) {
            rate.copied(bytes, (long) tookNs);
        }
        sleep(1000, 10 * MS);
    }

    @Test
    void cheapBytesRaiseTheMinimumAndDearOnesDoNotLowerIt() {
        urgentForNs = 0;
        double usual = SpareTimeRate.LEAVE_START;
        copy(200, 50_000, 50_000 * SpareTimeRate.USUAL_NS_PER_BYTE / 10);
        assertEquals(10 * usual, (double) rate.getAsLong(), usual / 100);
        copy(200, 0, MS); // empty slots say nothing about bytes
        assertEquals(10 * usual, (double) rate.getAsLong(), usual / 100);
        copy(1, 100_000_000, 500.0 * MS);
        assertEquals(10 * usual, (double) rate.getAsLong(), usual / 100);
        copy(200, 5_000, 5_000 * SpareTimeRate.USUAL_NS_PER_BYTE * 10);
        assertEquals((long) usual, rate.getAsLong());
    }

    @Test
    void aSleepCutShortSaysNothing() {
        long before = rate.getAsLong();
        for (int i = 0; i < 10_000; i++) {
            rate.slept(MS, MS / 2);
        }
        assertEquals(before, rate.getAsLong());
    }
}
