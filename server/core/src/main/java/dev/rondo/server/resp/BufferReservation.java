package dev.rondo.server.resp;

import org.jspecify.annotations.Nullable;

/** The part of a {@link MemoryBudget} that covers one buffer of replies. Confined to one thread at a time. */
public final class BufferReservation {
    /** A buffer needs memory for itself, for its copy in the client's output, and for gaps beside such arrays. */
    private static final long TIMES = 3;

    private final @Nullable MemoryBudget budget;
    private long reservedBytes;

    /** @param budget null if there is no limit */
    public BufferReservation(@Nullable MemoryBudget budget) {
        this.budget = budget;
    }

    /** Follows the size of the buffer. Returns false, and changes nothing, if there is no room for it to grow. */
    public boolean resize(long bufferBytes) {
        long moreBytes = (bufferBytes > MemoryBudget.UNRESERVED_BYTES ? TIMES * bufferBytes : 0) - reservedBytes;
        if (moreBytes == 0 || budget == null) {
            return true;
        } else if (moreBytes < 0) {
            budget.release(-moreBytes);
        } else if (!budget.tryReserve(moreBytes)) {
            return false;
        }
        reservedBytes += moreBytes;
        return true;
    }
}
