package dev.rondo.server.command;

import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/** The memory that the running command has announced, and the reservation that covers it. Confined to one thread. */
final class MemoryReservation {
    /** So little needs no reservation. The check before each command is enough. */
    private static final int SMALL_BYTES = 4096;
    /** Reserved in advance, so that not each element of a result touches the account that all threads share. */
    private static final int STEP_BYTES = 16 * 1024;

    private final LongPredicate reserve;
    private final LongConsumer release;
    private long neededBytes;
    private long reservedBytes;

    MemoryReservation(LongPredicate reserve, LongConsumer release) {
        this.reserve = reserve;
        this.release = release;
    }

    /** Ends the command with Redis's OOM error, unless there is room for {@code bytes} more. */
    void add(long bytes) {
        neededBytes += bytes;
        if (neededBytes > Math.max(reservedBytes, SMALL_BYTES)) {
            long moreBytes = Math.max(neededBytes - reservedBytes, STEP_BYTES);
            if (!reserve.test(moreBytes)) {
                throw new CommandException(Errors.OUT_OF_MEMORY);
            }
            reservedBytes += moreBytes;
        }
    }

    void release() {
        if (neededBytes == 0) {
            return;
        }
        neededBytes = 0;
        if (reservedBytes > 0) {
            release.accept(reservedBytes);
            reservedBytes = 0;
        }
    }
}
