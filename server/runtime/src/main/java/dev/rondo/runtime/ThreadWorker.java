package dev.rondo.runtime;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs an agent on a thread of the JVM. Its loop needs no memory, so it goes on while the heap is full. */
final class ThreadWorker implements Worker {

    private static final Logger log = LoggerFactory.getLogger(Worker.class);

    private static final long PAUSE_AFTER_FAILURE_NS = TimeUnit.MILLISECONDS.toNanos(10);

    private final Agent agent;
    private final Thread thread;
    private final String failure;

    private volatile boolean isWoken;
    private volatile boolean isParked;

    private ThreadWorker(ThreadOptions options, Agent agent, boolean survivesFailures) {
        this.agent = agent;
        this.thread =
                new Thread(null, survivesFailures ? this::run : agent::step, options.name(), options.stackBytes());
        this.failure = "A step of the thread " + options.name() + " has failed";
        thread.setDaemon(options.isDaemon());
    }

    static Worker start(ThreadOptions options, Agent agent) {
        return new ThreadWorker(options, agent, true).begin();
    }

    /** A failure of the task goes to the JVM's handler, which may end the process. */
    static Worker spawn(ThreadOptions options, Runnable task) {
        Agent once = () -> {
            task.run();
            return Agent.END;
        };
        return new ThreadWorker(options, once, false).begin();
    }

    private Worker begin() {
        thread.start();
        return this;
    }

    private void run() {
        for (long waitNs = step(); waitNs != Agent.END; waitNs = step()) {
            if (waitNs > 0) {
                isParked = true;
                if (!isWoken) {
                    Thread.interrupted(); // an interrupt is meant for a step, and would make this loop spin
                    LockSupport.parkNanos(this, waitNs);
                }
                isParked = false;
            }
        }
    }

    private long step() {
        isWoken = false; // before the step looks for work, so that no later call of wake is lost
        try {
            return agent.step();
        } catch (RuntimeException | Error e) {
            Guard.tell(log, failure, e);
            return PAUSE_AFTER_FAILURE_NS;
        }
    }

    @Override
    public void wake() {
        if (!isWoken) {
            isWoken = true;
            if (isParked) {
                LockSupport.unpark(thread);
            }
        }
    }

    @Override
    public void interrupt() {
        thread.interrupt();
    }

    @Override
    public boolean isAlive() {
        return thread.isAlive();
    }

    @Override
    public boolean isCurrent() {
        return thread.equals(Thread.currentThread());
    }

    @Override
    public boolean awaitEnd(long timeoutNs) {
        return SystemRuntime.INSTANCE.awaitUninterruptibly(
                (timeout, unit) -> {
                    unit.timedJoin(thread, timeout);
                    return !thread.isAlive();
                },
                timeoutNs);
    }
}
