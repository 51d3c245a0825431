package dev.rondo.server.keyspace;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SlotLockTest {
    private final SlotLock lock = new SlotLock();
    private int counter;

    private static CompletableFuture<Void> inNewThread(Runnable task) {
        return CompletableFuture.runAsync(task, each -> new Thread(each).start());
    }

    @Test
    void aSleepingThreadGetsTheLockAfterTheLastHold() {
        lock.lock();
        assertTrue(lock.tryLock());
        CompletableFuture<Void> waiter = inNewThread(lock::lock);
        await().until(lock::hasQueuedThreads);

        lock.unlock();
        assertTrue(lock.isHeldExclusively());
        lock.unlock();

        await().until(waiter::isDone);
        assertFalse(lock.tryLock());
    }

    @Test
    void onlyTheOwnerMayUnlock() {
        lock.lock();

        CompletionException failure = assertThrows(CompletionException.class, inNewThread(lock::unlock)::join);

        assertInstanceOf(IllegalMonitorStateException.class, failure.getCause());
        assertEquals(1, lock.holds());
    }

    @Test
    void threadsExcludeEachOther() {
        List<CompletableFuture<Void>> threads =
                Stream.generate(() -> inNewThread(this::count)).limit(4).toList();

        threads.forEach(CompletableFuture::join);

        assertEquals(400_000, counter);
    }

    private void count() {
        for (int i = 0; i < 100_000; i++) {
            lock.lock();
            counter++;
            lock.unlock();
        }
    }
}
