package dev.rondo.server.memory;

import dev.rondo.server.resp.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The memory that commands and buffers have reserved before they allocate it. All threads reserve from this one
 * account. Thread-safe.
 */
public final class MemoryReservations implements MemoryBudget {
    /** Clients are looked at whenever forced reservations pass a multiple of this. */
    private static final long FORCED_STEP_BYTES = 4 << 20;

    private final MemoryPolicy policy;
    private final LongConsumer makeRoom;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicLong reservedGrowthBytes = new AtomicLong(); // a part of reservedBytes
    private final AtomicLong forcedBytes = new AtomicLong(); // not included in reservedBytes
    private volatile LongConsumer displaceClients = bytes -> {};

    /** @param makeRoom gets the size of all reservations whenever it has grown */
    public MemoryReservations(MemoryPolicy policy, LongConsumer makeRoom) {
        this.policy = policy;
        this.makeRoom = makeRoom;
    }

    @Override
    public boolean tryReserve(long bytes) {
        while (true) {
            long before = reservedBytes.get(); // first, because memory is counted before its reservation ends
            if (!policy.mayReserve(before + bytes)) {
                return false;
            } else if (reservedBytes.compareAndSet(before, before + bytes)) {
                makeRoom.accept(before + bytes);
                return true;
            }
        }
    }

    @Override
    public void release(long bytes) {
        reservedBytes.addAndGet(-bytes);
    }

    /** As {@link #tryReserve}, for data that the replicas will store too. {@link #releaseGrowth} must follow. */
    public boolean tryReserveGrowth(long bytes) {
        if (!tryReserve(bytes)) {
            return false;
        } else if (policy.mayReserveGrowth(reservedGrowthBytes.addAndGet(bytes))) {
            return true;
        }
        releaseGrowth(bytes);
        return false;
    }

    public void releaseGrowth(long bytes) {
        reservedGrowthBytes.addAndGet(-bytes);
        release(bytes);
    }

    /** Sets who closes clients so that a write of some size fits. Any thread may call it, with slots locked. */
    public void whenClientsMustGiveWay(LongConsumer evictor) {
        displaceClients = evictor;
    }

    /**
     * Reserves for a write that another node has accepted. It can't be refused or wait for a regular check, so clients
     * give way at once. {@link #releaseForced} must follow.
     */
    public void force(long bytes) {
        long totalBytes = forcedBytes.addAndGet(bytes);
        boolean hasPassedStep = totalBytes / FORCED_STEP_BYTES != (totalBytes - bytes) / FORCED_STEP_BYTES;
        if (hasPassedStep && policy.mayDisplaceClients(totalBytes)) {
            displaceClients.accept(totalBytes);
        }
    }

    public void releaseForced(long bytes) {
        forcedBytes.addAndGet(-bytes);
    }
}
