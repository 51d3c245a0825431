package dev.rondo.runtime;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class SystemRuntimeTest {

    private static final long PATIENCE_NS = SECONDS.toNanos(30);

    private final NodeRuntime runtime = NodeRuntime.system();

    @Test
    void noWakeUpIsLost() throws InterruptedException {
        int rounds = 5_000;
        AtomicInteger asked = new AtomicInteger();
        AtomicInteger answered = new AtomicInteger();
        Semaphore answers = new Semaphore(0);
        Worker worker = runtime.start("agent", () -> {
            if (answered.get() < asked.get()) {
                answered.incrementAndGet();
                answers.release();
            }
            return answered.get() == rounds ? Agent.END : Agent.IDLE;
        });
        while (asked.get() < rounds) {
            asked.incrementAndGet();
            worker.wake();
            assertTrue(runtime.await(answers::tryAcquire, PATIENCE_NS));
        }
        assertTrue(worker.awaitEnd(PATIENCE_NS));
    }

    @Test
    void anAgentGoesOnAfterAFailedStep() {
        AtomicInteger steps = new AtomicInteger();
        Worker worker = runtime.start("agent", () -> {
            if (steps.incrementAndGet() == 1) {
                throw new OutOfMemoryError("as the test wants");
            }
            return Agent.END;
        });
        assertTrue(worker.awaitEnd(PATIENCE_NS));
        assertEquals(2, steps.get());
    }

    /** That handler ends a process whose heap is exhausted. */
    @Test
    void theFailureOfATaskReachesTheHandlerOfItsThread() throws Exception {
        Error failure = new OutOfMemoryError("as the test wants");
        CompletableFuture<Throwable> caught = new CompletableFuture<>();
        runtime.spawn("task", () -> {
            Thread.currentThread().setUncaughtExceptionHandler((thread, cause) -> caught.complete(cause));
            throw failure;
        });
        assertEquals(failure, runtime.get(caught, PATIENCE_NS));
    }

    @Test
    void anUninterruptibleWaitEndsAtItsTimeoutAndKeepsTheInterrupt() {
        Thread.currentThread().interrupt();
        assertFalse(runtime.awaitUninterruptibly(new CountDownLatch(1)::await, MILLISECONDS.toNanos(5)));
        assertTrue(Thread.interrupted());
    }

    @Test
    void theWaitForAFutureEndsAsTheFutureDoes() {
        assertThrows(TimeoutException.class, () -> runtime.get(new CompletableFuture<>(), 1));
        assertThrows(
                ExecutionException.class,
                () -> runtime.get(runtime.orTimeout(new CompletableFuture<>(), 1), PATIENCE_NS));
        assertEquals("late", runtime.join(runtime.completeOnTimeout(new CompletableFuture<>(), "late", 1)));
    }

    @Test
    void aTaskThatIsTakenBackFreesItsPlaceInTheQueue() {
        List<Runnable> turns = new ArrayList<>();
        List<String> done = new ArrayList<>();
        TaskQueue queue = new TaskQueue(turns::add, 1);
        Runnable first = () -> done.add("first");
        assertTrue(queue.offer(first));
        assertFalse(queue.offer(() -> done.add("refused")));
        queue.remove(first);
        assertTrue(queue.offer(() -> done.add("second")));
        assertEquals(1, turns.size());
        turns.get(0).run();
        assertEquals(List.of("second"), done);
    }
}
