package dev.rondo.server.memory;

import dev.rondo.server.resp.MemoryBudget;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * The memory that commands and buffers have reserved before they allocate it. All threads reserve from this one
 * account. Thread-safe.
 */
public final class MemoryReservations implements MemoryBudget {
    private final MemoryPolicy policy;
    private final LongConsumer makeRoom;
    private final AtomicLong reservedBytes = new AtomicLong();
    private final AtomicLong reservedGrowthBytes = new AtomicLong(); // a part of reservedBytes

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
        } else if (policy.mayGrowBy(reservedGrowthBytes.addAndGet(bytes))) {
            return true;
        }
        releaseGrowth(bytes);
        return false;
    }

    public void releaseGrowth(long bytes) {
        reservedGrowthBytes.addAndGet(-bytes);
        release(bytes);
    }
}
