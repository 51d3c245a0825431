package dev.rondo.compat.clients;

import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.awaitility.Awaitility;

/** What a client does round after round, on a thread of its own. The first round that fails ends it. */
final class Routine implements AutoCloseable {
    /** Leaves the processors to the nodes. */
    private static final int PAUSE_MS = 40;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicInteger rounds = new AtomicInteger();
    private final Future<?> running;

    /** Starts the rounds. Each gets its number, from 0. */
    Routine(IntConsumer round) {
        Runnable next = () -> {
            round.accept(rounds.get());
            rounds.incrementAndGet();
        };
        running = thread.scheduleWithFixedDelay(next, 0, PAUSE_MS, TimeUnit.MILLISECONDS);
    }

    /** Waits until so many rounds have begun and ended from now on. Throws the failure of any round so far. */
    void awaitRounds(int count) {
        int goal = rounds.get() + 1 + count;
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> {
                    if (running.isDone()) {
                        running.get();
                    }
                    return rounds.get() >= goal;
                });
    }

    @Override
    public void close() {
        try {
            awaitRounds(0); // throws the failure of a late round
        } finally {
            thread.shutdownNow();
        }
    }
}
