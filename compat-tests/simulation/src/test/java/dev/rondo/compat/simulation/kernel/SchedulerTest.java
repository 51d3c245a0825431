package dev.rondo.compat.simulation.kernel;

import static java.util.concurrent.TimeUnit.HOURS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.runtime.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SchedulerTest {

    private final Scheduler scheduler = new Scheduler(1);
    private final SimulatedProcess driver = scheduler.outside();
    private final SimulatedProcess node =
            new SimulatedProcess(scheduler, "node", () -> 0, (name, usual, least) -> usual);
    private final List<String> events = new ArrayList<>();

    @AfterEach
    void close() {
        scheduler.close();
    }

    private void assertFailure(String words) {
        SimulationFailure failure = assertThrows(SimulationFailure.class, () -> driver.pause(Waits.FOREVER));
        assertTrue(failure.getMessage().contains(words), failure.getMessage());
    }

    @Test
    void tasksRunInTheOrderOfVirtualTime() {
        node.spawn("slow", () -> {
            node.pause(HOURS.toNanos(2));
            events.add("slow");
        });
        node.after(HOURS.toNanos(1), () -> events.add("timer"));
        driver.pause(HOURS.toNanos(3));
        assertEquals(List.of("timer", "slow"), events);
    }

    @Test
    void aPausedProcessRunsItsTasksLater() {
        node.after(SECONDS.toNanos(1), () -> events.add("timer"));
        node.pause();
        driver.pause(SECONDS.toNanos(2));
        assertEquals(List.of(), events);
        node.resume();
        driver.pause(SECONDS.toNanos(1));
        assertEquals(List.of("timer"), events);
    }

    @Test
    void aKillEndsAlsoATaskThatCatchesAllErrors() {
        node.spawn("stubborn", () -> {
            while (events.isEmpty()) {
                try {
                    node.sleep(SECONDS.toNanos(1));
                } catch (InterruptedException e) {
                    events.add("ended");
                } catch (Error e) {
                    // as a loop of a node would
                }
            }
        });
        driver.pause(SECONDS.toNanos(2));
        node.kill();
        driver.pause(SECONDS.toNanos(1));
        assertEquals(List.of("ended"), events);
    }

    @Test
    void aRunFailsIfAllTasksWait() {
        node.spawn("waiter", () -> node.awaitUninterruptibly(new CountDownLatch(1)::await, Waits.FOREVER));
        assertFailure("all tasks wait");
    }

    @Test
    void aRunFailsIfTimeStandsStill() {
        scheduler.after(0, this::repeatAtOnce);
        assertFailure("events in one virtual second");
    }

    private void repeatAtOnce() {
        scheduler.after(0, this::repeatAtOnce);
    }

    @Test
    void aRunFailsIfATaskWaitsOutsideOfTheRuntime() {
        node.spawn("blocker", new Semaphore(0)::acquireUninterruptibly);
        assertFailure("node blocker is stuck");
    }

    @Test
    void aRunFailsIfAnEventLoopWaits() {
        node.newThread("loop").neverWaiting().runAfter(0, () -> node.pause(1));
        assertFailure("The event loop node loop blocks");
    }

    @Test
    void aRunFailsIfATaskThrows() {
        node.spawn("thrower", () -> {
            throw new IllegalStateException("a bug");
        });
        assertFailure("a bug");
    }
}
