package dev.rondo.server.replication.stream;

import dev.rondo.server.jvm.Guard;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs each loop on its own daemon thread. A loop continues after a failure. */
final class LoopThreads implements Loops {
    private static final Logger log = LoggerFactory.getLogger(LoopThreads.class);
    private static final long PAUSE_AFTER_FAILURE_NS = 10_000_000;

    @Override
    public Runnable start(String name, Loop loop) {
        Thread thread = new Thread(() -> runUntilOver(loop), name);
        thread.setDaemon(true);
        thread.start();
        return () -> LockSupport.unpark(thread);
    }

    static void runUntilOver(Loop loop) {
        Runnable run = () -> {
            while (!loop.isOver()) {
                if (!loop.step()) {
                    loop.await();
                }
            }
        };
        while (!Guard.run(log, "A loop of replication failed, and goes on", run)) {
            LockSupport.parkNanos(PAUSE_AFTER_FAILURE_NS);
        }
    }
}
