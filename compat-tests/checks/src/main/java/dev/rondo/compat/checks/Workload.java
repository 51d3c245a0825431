package dev.rondo.compat.checks;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.runtime.Waits;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.LongSupplier;

/** Runs each client on a thread of its own, one step after the other. For one thread. */
final class Workload implements AutoCloseable {
    /** A client that waits for its next step looks so often whether it should end. */
    private static final long MAX_SLEEP_NS = 500_000_000L;

    private final NodeRuntime runtime;
    private final Gate gate;
    private final CountDownLatch begun;
    private final CountDownLatch ended;
    private final Queue<Throwable> accidents = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopped;

    /**
     * What a thread does.
     *
     * @param first runs once, before the steps
     * @param intervalNs is asked after each step for the time from the beginning of that step to the next one
     */
    record Client(String name, Runnable first, Runnable step, LongSupplier intervalNs, Runnable last) {}

    private Workload(NodeRuntime runtime, int clients) {
        this.runtime = runtime;
        this.gate = new Gate(runtime);
        this.begun = new CountDownLatch(clients);
        this.ended = new CountDownLatch(clients);
    }

    /** Starts the clients, and returns when each has done what it does first. */
    static Workload start(NodeRuntime runtime, List<Client> clients) {
        Workload workload = new Workload(runtime, clients.size());
        clients.forEach(client -> runtime.spawn(client.name, () -> workload.run(client)));
        runtime.awaitUninterruptibly(workload.begun::await, Waits.FOREVER);
        return workload;
    }

    private void run(Client client) {
        boolean hasBegun = attempt(client.first);
        begun.countDown();
        if (hasBegun) {
            attempt(() -> loop(client));
        }
        attempt(client.last);
        ended.countDown();
    }

    private boolean attempt(Runnable work) {
        try {
            work.run();
            return true;
        } catch (RuntimeException | Error e) {
            accidents.add(e);
            return false;
        }
    }

    private void loop(Client client) {
        Runnable step = () -> {
            if (!isStopped) {
                client.step.run();
            }
        };
        long nextNs = runtime.nanoTime();
        while (!isStopped) {
            gate.pass(step);
            long intervalNs = client.intervalNs.getAsLong();
            nextNs = Math.max(nextNs + intervalNs, runtime.nanoTime() - intervalNs);
            for (long left = nextNs - runtime.nanoTime(); left > 0 && !isStopped; left = nextNs - runtime.nanoTime()) {
                runtime.pause(Math.min(left, MAX_SLEEP_NS));
            }
        }
    }

    /** Returns when no step is in progress. No step begins until {@link #resume}. */
    void pause() {
        gate.close();
    }

    void resume() {
        gate.open();
    }

    boolean isRunning() {
        return gate.isOpen() && !isStopped;
    }

    /** Returns the exceptions that have ended clients since the last call. */
    List<Throwable> takeAccidents() {
        List<Throwable> taken = new ArrayList<>();
        for (Throwable each = accidents.poll(); each != null; each = accidents.poll()) {
            taken.add(each);
        }
        return taken;
    }

    /** Returns when all clients have ended. */
    @Override
    public void close() {
        isStopped = true;
        gate.open();
        runtime.awaitUninterruptibly(ended::await, Waits.FOREVER);
    }
}
