package dev.rondo.membership.bus;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.locks.LockSupport;
import org.jgroups.util.LazyThreadFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the threads of the bus. The thread of JGroups that accepts connections ends for good at an
 * {@link OutOfMemoryError}, which a node survives. Then no other node could call this one any more. Here its task
 * restarts after a short pause ({@code RestartingThreadsTest}). Any thread.
 */
final class RestartingThreads extends LazyThreadFactory {

    private static final Logger LOG = LoggerFactory.getLogger(RestartingThreads.class);

    /** The start of the name that JGroups gives the thread. */
    private static final String ACCEPTOR = "TcpServer.Acceptor";

    private static final long PAUSE_NS = 100_000_000;

    RestartingThreads() {
        super("jgroups", false, true);
    }

    @Override
    public Thread newThread(Runnable task, String name) {
        return super.newThread(name != null && name.startsWith(ACCEPTOR) ? undying(task) : task, name);
    }

    /** A task that restarts the given one as long as it ends with a failure. */
    static Runnable undying(Runnable task) {
        RateLimitedWarning failures =
                new RateLimitedWarning(NodeRuntime.system(), LOG, "failures of a thread that accepts bus connections");
        return () -> {
            boolean failed = true;
            while (failed) {
                try {
                    task.run();
                    failed = false;
                } catch (RuntimeException | Error e) {
                    failures.happened("it goes on", e);
                    LockSupport.parkNanos(PAUSE_NS);
                }
            }
        };
    }
}
