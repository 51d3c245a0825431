package dev.rondo.membership;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ReportAlarmTest {
    private final ScheduledThreadPoolExecutor thread = new ScheduledThreadPoolExecutor(1);
    private final Semaphore wakeUps = new Semaphore(0);
    private final ReportAlarm alarm = new ReportAlarm(thread, () -> 1, wakeUps::release);

    @AfterEach
    void stop() {
        thread.shutdownNow();
    }

    @Test
    void everyChangeAfterAReportMakesTheNextOneDue() throws Exception {
        for (int round = 0; round < 3; round++) {
            assertFalse(thread.submit(alarm::isDue).get());
            alarm.changed();
            assertTrue(wakeUps.tryAcquire(20, SECONDS));
            assertTrue(thread.submit(alarm::isDue).get());
            thread.submit(() -> alarm.reporting(System.nanoTime())).get();
        }
    }

    @Test
    void manyChangesQueueOneTask() throws Exception {
        int queued = thread.submit(() -> {
                    for (int slot = 0; slot < SlotTable.SLOTS; slot++) {
                        alarm.changed();
                    }
                    return thread.getQueue().size();
                })
                .get();
        assertEquals(1, queued);
    }
}
