package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ClusterTasksTest {
    @Test
    void aTaskThatFailsStopsNoOtherTaskOfItsPeriod() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);
        try (ClusterTasks tasks = new ClusterTasks()) {
            tasks.repeat(
                    () -> {
                        throw new IllegalStateException("as the test wants");
                    },
                    10);
            tasks.repeat(runs::countDown, 10);

            assertTrue(runs.await(30, TimeUnit.SECONDS));
        }
    }

    @Test
    void aNodeThatStopsMayStillAskForTasks() {
        ClusterTasks tasks = new ClusterTasks();
        tasks.close();

        assertDoesNotThrow(() -> tasks.after(0, () -> {}));
        assertDoesNotThrow(() -> tasks.repeat(() -> {}, 10));
    }
}
