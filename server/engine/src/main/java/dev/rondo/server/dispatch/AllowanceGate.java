package dev.rondo.server.dispatch;

import dev.rondo.runtime.NodeRuntime;
import dev.rondo.server.client.Client;
import dev.rondo.server.command.CommandSpec;
import dev.rondo.server.command.Flag;
import dev.rondo.server.eviction.Evictor;
import dev.rondo.server.memory.MemoryLimits;
import dev.rondo.server.memory.MemoryPolicy;
import dev.rondo.server.net.Connection;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Lets a write wait for the next {@linkplain MemoryLimits#allowGrowthTo allowance}, if that can cover it. So a client
 * that writes faster than the replicas grant memory is slowed down, and gets OOM only if there is no room. In the same
 * way, all writes {@linkplain MemoryPolicy#awaitsMeasurement wait for a measurement} of the heap. Confined to one event
 * loop.
 */
final class AllowanceGate {
    /** After this time, the client's writes are refused at once, until one of them fits again. */
    private static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    /** A cache always gets room again. It waits for longer than the last grant of a silent replica is valid. */
    private static final long MAX_WAIT_OF_CACHE_NS = TimeUnit.SECONDS.toNanos(10);

    private static final long RETRY_MS = 10;

    private final NodeRuntime runtime;
    private final MemoryPolicy memory;
    private final Evictor evictor;

    AllowanceGate(NodeRuntime runtime, MemoryPolicy memory, Evictor evictor) {
        this.runtime = runtime;
        this.memory = memory;
        this.evictor = evictor;
    }

    /** Whether the gates refuse a request if memory is exhausted. */
    static boolean needsMemory(Client client, CommandSpec spec) {
        boolean isScript = spec.runsOn() != CommandSpec.RunsOn.EVENT_LOOP && spec.hasKeys();
        return spec.is(Flag.DENYOOM) || isScript && !spec.is(Flag.READONLY) || client.isInTransaction();
    }

    /**
     * Called for a request that would get OOM now. No slot may be locked.
     *
     * @return whether the client is suspended, and the request will pass all gates again
     */
    boolean holdsBack(Client client, CommandSpec spec, byte[][] arguments, long argumentBytes) {
        boolean needsMemory = needsMemory(client, spec);
        boolean waits = (needsMemory || spec.is(Flag.WRITE)) && memory.mayAwaitMeasurement()
                || needsMemory && awaitsAllowance(client, argumentBytes);
        if (waits) {
            Connection connection = client.connection();
            Future<?> retry =
                    connection.loop().schedule(() -> connection.retry(arguments), RETRY_MS, TimeUnit.MILLISECONDS);
            connection.suspend(() -> retry.cancel(false));
        }
        return waits;
    }

    private boolean awaitsAllowance(Client client, long argumentBytes) {
        long bytes = client.transaction().argumentBytes() + argumentBytes;
        long nowNs = runtime.nanoTime();
        if (client.request().lacksAllowanceSinceNs() == 0) {
            if (!memory.mayAwaitAllowance(bytes)) {
                return false;
            }
            client.request().lacksAllowanceSinceNs(nowNs | 1);
            evictor.evictBytes(memory.bytesToEvictForAllowance(bytes));
        } else if (nowNs - client.request().lacksAllowanceSinceNs() > maxWaitNs(bytes) || memory.isFull()) {
            return false;
        }
        return true;
    }

    private long maxWaitNs(long bytes) {
        return memory.willGetAllowance(bytes) ? MAX_WAIT_OF_CACHE_NS : MAX_WAIT_NS;
    }
}
