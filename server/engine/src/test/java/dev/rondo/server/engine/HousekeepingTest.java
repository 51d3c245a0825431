package dev.rondo.server.engine;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
final class HousekeepingTest {
    private static final int PERIOD_MS = 20;
    private static final long PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(PERIOD_MS);

    @Test
    void aTaskGoesOnAfterFailuresButDoesNotMakeUpForAPause() throws InterruptedException {
        BlockingQueue<Long> timesNs = new LinkedBlockingQueue<>();
        try (Housekeeping housekeeping = new Housekeeping(NodeRuntime.system())) {
            housekeeping.after(0, () -> {
                housekeeping.every(PERIOD_MS, () -> {
                    timesNs.add(System.nanoTime());
                    throw new IllegalStateException("on purpose");
                });
                LockSupport.parkNanos(10 * PERIOD_NS);
            });

            long firstNs = timesNs.take();
            timesNs.take();

            assertTrue(timesNs.take() - firstNs >= PERIOD_NS);
        }
    }

    @Test
    void aTaskGoesOnAfterThereWasNoMemoryToScheduleIt() throws InterruptedException {
        AtomicInteger asked = new AtomicInteger();
        CountDownLatch runs = new CountDownLatch(3);
        try (Housekeeping housekeeping = new Housekeeping(NodeRuntime.system())) {
            housekeeping.every(
                    () -> {
                        if (asked.incrementAndGet() == 2) {
                            throw new OutOfMemoryError("on purpose");
                        }
                        return PERIOD_MS;
                    },
                    runs::countDown);

            assertTrue(runs.await(20, TimeUnit.SECONDS));
        }
    }
}
