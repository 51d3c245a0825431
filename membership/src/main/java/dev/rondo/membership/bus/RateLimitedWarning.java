package dev.rondo.membership.bus;

import dev.rondo.runtime.NodeRuntime;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Counts events that anybody on the network can cause, and logs a warning once a minute at most. The other events are
 * logged only for debugging. Any thread.
 */
public final class RateLimitedWarning {

    private static final long PAUSE_NS = TimeUnit.MINUTES.toNanos(1);

    private final NodeRuntime runtime;
    private final Logger log;
    private final String what;
    private final AtomicLong count = new AtomicLong();
    private final AtomicLong nextNs;

    /** Creates a counter. Its warnings start with {@code what}, followed by the number of events. */
    public RateLimitedWarning(NodeRuntime runtime, Logger log, String what) {
        this.runtime = runtime;
        this.nextNs = new AtomicLong(runtime.nanoTime());
        this.log = log;
        this.what = what;
    }

    /** Counts an event, which {@code example} describes. */
    public void happened(String example) {
        happened(example, null);
    }

    /** Counts an event. Its warning has the stack trace of {@code cause}. */
    public void happened(String example, @Nullable Throwable cause) {
        long total = count.incrementAndGet();
        long due = nextNs.get();
        long nowNs = runtime.nanoTime();
        if (nowNs - due >= 0 && nextNs.compareAndSet(due, nowNs + PAUSE_NS)) {
            log.warn(what + ": " + total + " so far; the last: " + example, cause);
        } else {
            log.debug("{}: {}", what, example);
        }
    }

    public long count() {
        return count.get();
    }
}
