package dev.rondo.compat.clients.changes;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs one {@link Use} on a thread of its own during one change of the cluster, and notes the outcome. Thread-safe.
 *
 * <p>Some 25 of these share the processors with the nodes. With a fixed pause between their rounds, they would ask more
 * of slow cores than these can do, and then meet their timeouts in a queue of their own making. So the pause grows with
 * the time that a round takes, and about one round is under way at a time.
 */
final class Application {
    private static final long MIN_PAUSE_MS = 400;
    /** A client must send a request within the 7 s for which a node that leaves still redirects. */
    private static final long MAX_PAUSE_MS = 2000;
    /** More than there are applications that run all the time. */
    private static final long PAUSE_PER_ROUND = 30;

    private static final long FIRST_ROUND_S = 30;

    private final Use use;
    private final boolean mayLoseWrites;
    private final Thread thread;
    private final CountDownLatch hasRunOnce = new CountDownLatch(1);
    private final CountDownLatch hasRecovered = new CountDownLatch(1);
    private volatile boolean isSettled;
    private volatile boolean isClosed;
    private Outcome worst = Outcome.OK; // guarded by this
    private String cause = ""; // guarded by this

    Application(String name, Use use, boolean mayLoseWrites) {
        this.use = use;
        this.mayLoseWrites = mayLoseWrites;
        this.thread = new Thread(this::repeat, name);
        thread.setDaemon(true);
    }

    /** Begins to repeat the use. */
    void start() {
        thread.start();
    }

    /** Returns false if it takes far too long. */
    boolean awaitFirstRound() throws InterruptedException {
        return hasRunOnce.await(FIRST_ROUND_S, TimeUnit.SECONDS);
    }

    /** The change is over. The next round that succeeds is the last one. Starts the use if it has not run yet. */
    void settled() {
        isSettled = true;
        if (thread.getState() == Thread.State.NEW) {
            start();
        }
    }

    private void repeat() {
        long previousMs = 0;
        try {
            while (!isClosed) {
                boolean isLast = isSettled;
                long beganNs = System.nanoTime();
                if (runOnce() && isLast) {
                    hasRecovered.countDown();
                    return;
                }
                hasRunOnce.countDown();
                long roundMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - beganNs);
                // A single slow round has waited for the cluster, and not for a processor.
                long usualMs = Math.min(previousMs, roundMs);
                previousMs = roundMs;
                TimeUnit.MILLISECONDS.sleep(Math.clamp(PAUSE_PER_ROUND * usualMs, MIN_PAUSE_MS, MAX_PAUSE_MS));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private boolean runOnce() throws InterruptedException {
        try {
            use.run();
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (Use.IncompleteException e) {
            note(e.isOfWrites() && mayLoseWrites ? Outcome.ERRORS : Outcome.INCOMPLETE, e.getMessage());
        } catch (Exception | LinkageError e) {
            note(Outcome.ERRORS, rootOf(e).toString());
        }
        return false;
    }

    private static Throwable rootOf(Throwable error) {
        return error.getCause() == null ? error : rootOf(error.getCause());
    }

    private synchronized void note(Outcome outcome, String why) {
        if (outcome.compareTo(worst) > 0) {
            worst = outcome;
            cause = why.lines().findFirst().orElse("") + (cause.isEmpty() ? "" : ", after " + cause);
        }
    }

    /** Waits for a round that succeeds after {@link #settled}, until a value of {@link System#nanoTime}. */
    Outcome awaitOutcome(long deadlineNs) throws InterruptedException {
        if (!hasRecovered.await(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS)) {
            note(Outcome.FAILS, "no round succeeds");
        }
        synchronized (this) {
            return worst;
        }
    }

    /** Where the use is now, a line for each call. */
    String stack() {
        return Stream.of(thread.getStackTrace()).map(String::valueOf).collect(Collectors.joining("\n"));
    }

    /** The first error with the worst outcome; empty if there was none. */
    synchronized String cause() {
        return cause;
    }

    /** Ends the use, and closes its client. A client that hangs can hang in that too, so it has a thread of its own. */
    CompletableFuture<Void> close() {
        isClosed = true;
        thread.interrupt();
        return CompletableFuture.runAsync(use::close, task -> {
            Thread closing = new Thread(task, "closing " + thread.getName());
            closing.setDaemon(true);
            closing.start();
        });
    }
}
