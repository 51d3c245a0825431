package dev.rondo.server.command.migrate;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.net.RespClient;
import dev.rondo.server.net.tls.ClientTls;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Connections that MIGRATE has used, and may use again, as in Redis. Tools move keys one by one, and a new connection
 * costs many times as much as a key. Thread-safe. Closing a connection blocks, so no event loop may call this class.
 */
final class IdleTargets {
    /**
     * What two requests must have in common to share a connection.
     *
     * @param hasLogin whether the request logs in. One that does not must not get the rights of an earlier one
     * @param tls null without TLS
     */
    record Route(
            String host,
            int port,
            int timeoutMs,
            boolean hasLogin,
            @Nullable ClientTls tls) {}

    private record Idle(Route route, RespClient connection, long endNs) {}

    private final NodeRuntime runtime;
    private final int maxConnections;
    private final long maxIdleNs;
    private final IntConsumer counter;
    private final List<Idle> idle = new ArrayList<>(); // the oldest first; guarded by this, like the next field
    private boolean isTimerSet;

    /** @param counter is told by how much the number of connections changes */
    IdleTargets(NodeRuntime runtime, int maxConnections, Duration maxIdle, IntConsumer counter) {
        this.runtime = runtime;
        this.counter = counter;
        this.maxConnections = maxConnections;
        this.maxIdleNs = maxIdle.toNanos();
    }

    /** Removes and returns a connection; null if there is none. The target may have closed it meanwhile. */
    synchronized @Nullable RespClient take(Route route) {
        for (int i = idle.size() - 1; i >= 0; i--) {
            if (idle.get(i).route.equals(route)) {
                return remove(i);
            }
        }
        return null;
    }

    private synchronized RespClient remove(int index) {
        counter.accept(-1);
        return idle.remove(index).connection;
    }

    /** Takes over a connection on which no reply is due. */
    void keep(Route route, RespClient connection) {
        synchronized (this) {
            idle.add(new Idle(route, connection, runtime.nanoTime() + maxIdleNs));
            counter.accept(1);
            setTimer();
        }
        closeSurplus();
    }

    private synchronized void setTimer() {
        if (!isTimerSet && !idle.isEmpty()) {
            long leftNs = idle.get(0).endNs - runtime.nanoTime();
            runtime.after(leftNs, () -> runtime.spawn("migrate-idle", this::timerEnded)); // a close may wait
            isTimerSet = true;
        }
    }

    private void timerEnded() {
        closeSurplus();
        synchronized (this) {
            isTimerSet = false;
            setTimer();
        }
    }

    private void closeSurplus() {
        for (RespClient each = takeSurplus(); each != null; each = takeSurplus()) {
            each.close();
        }
    }

    /** Removes and returns the oldest connection if it is too old, or if there are too many; otherwise null. */
    private synchronized @Nullable RespClient takeSurplus() {
        boolean isTooOld = !idle.isEmpty() && runtime.nanoTime() - idle.get(0).endNs >= 0;
        return isTooOld || idle.size() > maxConnections ? remove(0) : null;
    }
}
