package dev.rondo.server.consensus.transaction;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** The requests that wait for a reserved slot. */
class SlotHolderTest {
    private final List<String> retried = new ArrayList<>();
    private final SlotHolder holder =
            new SlotHolder(new TransactionId(1, 1, 1), new Reservation(1, 1), false, System::nanoTime);

    @Test
    void aRequestThatComesTooLateToWaitContinuesAtOnce() {
        holder.await(() -> retried.add("early"));
        holder.releaseWaiting();
        holder.await(() -> retried.add("late"));
        assertEquals(List.of("early", "late"), retried);
    }

    @Test
    void requestsStillWaitForAnOverdueTransaction() {
        holder.tellOverdue();
        holder.await(() -> retried.add("request"));
        assertEquals(List.of(), retried);
        holder.releaseWaiting();
        assertEquals(List.of("request"), retried);
    }

    @Test
    void aReservationIsOverdueAfterFiveSeconds() {
        AtomicLong nowNs = new AtomicLong();
        SlotHolder slow = new SlotHolder(new TransactionId(1, 1, 1), new Reservation(1, 1), false, nowNs::get);
        slow.await(() -> retried.add("request"));
        nowNs.set(TimeUnit.SECONDS.toNanos(5));
        assertFalse(slow.isOverdue());

        nowNs.incrementAndGet();
        slow.tellOverdue();

        assertTrue(slow.isOverdue());
        assertEquals(List.of("request"), retried);
        assertTrue(slow.busyError().startsWith("TRYAGAIN"));
    }
}
