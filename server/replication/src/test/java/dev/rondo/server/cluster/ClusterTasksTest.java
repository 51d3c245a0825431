package dev.rondo.server.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.NodeRuntime;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

final class ClusterTasksTest {
    @Test
    void aTaskThatFailsStopsNoOtherTaskOfItsPeriod() throws InterruptedException {
        CountDownLatch runs = new CountDownLatch(3);
        try (ClusterTasks tasks = new ClusterTasks(NodeRuntime.system())) {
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
    void closingLetsTheRunningTaskEndAndDropsTheOthers() throws InterruptedException {
        Thread closer = Thread.currentThread();
        AtomicBoolean isClosing = new AtomicBoolean();
        List<String> events = new CopyOnWriteArrayList<>();
        CountDownLatch begun = new CountDownLatch(1);
        ClusterTasks tasks = new ClusterTasks(NodeRuntime.system());
        tasks.after(0, () -> {
            begun.countDown();
            Thread self = Thread.currentThread();
            while (!self.isInterrupted() && !(isClosing.get() && closer.getState() == Thread.State.TIMED_WAITING)) {
                Thread.onSpinWait();
            }
            events.add(self.isInterrupted() ? "interrupted" : "ended");
        });
        tasks.after(0, () -> events.add("the next task"));
        assertTrue(begun.await(30, TimeUnit.SECONDS));

        isClosing.set(true);
        tasks.close();

        assertEquals(List.of("ended"), events);
    }

    @Test
    void aNodeThatStopsMayStillAskForTasks() {
        ClusterTasks tasks = new ClusterTasks(NodeRuntime.system());
        tasks.close();

        assertDoesNotThrow(() -> tasks.after(0, () -> {}));
        assertDoesNotThrow(() -> tasks.repeat(() -> {}, 10));
    }
}
