package dev.rondo.membership.placement;

import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotSizes;
import java.util.Arrays;

/**
 * How full each member will be when it has fetched all that it was told to. Memory that a move frees counts only when
 * the member reports it. Members are indexes of {@link FailoverPolicy}, and slots are runs from {@code first} to
 * {@code end - 1}. One plan, one thread.
 */
final class MemoryLedger {
    private final FailoverPolicy live;
    private final SlotSizes sizes;
    private final long[] expectedBytes;

    MemoryLedger(FailoverPolicy live, SlotSizes sizes) {
        this.live = live;
        this.sizes = sizes;
        this.expectedBytes = new long[live.members().size()];
        Arrays.setAll(expectedBytes, member -> live.memory(member).usedBytes());
    }

    /** Notes that the member will fetch the slots. */
    void book(int member, int first, int end) {
        expectedBytes[member] += missingBytes(member, first, end);
    }

    /**
     * Whether the slots keep the member below its watermark. A member that only catches up may go up to its limit, as
     * the missed writes could have.
     */
    boolean fits(int member, int first, int end) {
        MemoryReport memory = live.memory(member);
        long missing = missingBytes(member, first, end);
        SlotInventory held = live.slotInventory(member);
        boolean catchesUp = held.isOutdated(first)
                || held.restored().has(first)
                || missing <= memory.slotSizes().bytes(first, end);
        return !memory.isKnown()
                || missing == 0
                || expectedBytes[member] + missing <= (catchesUp ? memory.limitBytes() : memory.watermarkBytes());
    }

    /** Whether each member could fetch all these slots. */
    boolean fitsEverywhere(int first, int end) {
        long bytes = sizes.bytes(first, end);
        for (int member = 0; member < expectedBytes.length; member++) {
            MemoryReport memory = live.memory(member);
            if (bytes > 0 && memory.isKnown() && expectedBytes[member] + bytes > memory.watermarkBytes()) {
                return false;
            }
        }
        return true;
    }

    private long missingBytes(int member, int first, int end) {
        SlotSizes held = live.memory(member).slotSizes();
        long missing = 0;
        for (int slot = first; slot < end; slot++) {
            missing += Math.max(0, sizes.bytes(slot) - held.bytes(slot));
        }
        return missing;
    }
}
