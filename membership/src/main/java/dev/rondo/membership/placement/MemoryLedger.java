package dev.rondo.membership.placement;

import dev.rondo.membership.Identity;
import dev.rondo.membership.placement.failover.FailoverPolicy;
import dev.rondo.membership.placement.report.MemoryReport;
import dev.rondo.membership.placement.report.SlotInventory;
import dev.rondo.membership.placement.report.SlotSizes;
import dev.rondo.membership.placement.table.Placement;
import dev.rondo.membership.placement.table.SlotTable;
import java.util.Arrays;
import java.util.BitSet;

/**
 * How full each member will be when it has fetched all that it was told to. Memory that a move frees counts only when
 * the member reports it. Members are indexes of {@link FailoverPolicy}, and slots are runs from {@code first} to
 * {@code end - 1}. One plan, one thread.
 */
final class MemoryLedger {
    private final FailoverPolicy live;
    private final SlotSizes sizes;
    private final Placement placement;
    private final long[] expectedBytes;

    /** The members that have returned, and have room for all their places. */
    private final BitSet refilled = new BitSet();

    MemoryLedger(FailoverPolicy live, Placement placement, SlotSizes sizes) {
        this.placement = placement;
        this.live = live;
        this.sizes = sizes;
        this.expectedBytes = new long[live.members().size()];
        Arrays.setAll(expectedBytes, member -> live.memory(member).usedBytes());
        for (int member = 0; member < expectedBytes.length; member++) {
            boolean hasReturned =
                    placement.hasReturned(Identity.of(live.members().get(member)));
            refilled.set(
                    member,
                    hasReturned && placedBytes(member) <= live.memory(member).refillBytes());
        }
    }

    private long placedBytes(int member) {
        long bytes = 0;
        for (int first = 0; first < SlotTable.SLOTS; first = placement.places().end(first)) {
            bytes += hasPlace(member, first)
                    ? sizes.bytes(first, placement.places().end(first))
                    : 0;
        }
        return bytes;
    }

    private boolean hasPlace(int member, int slot) {
        return placement.owners(slot).contains(live.members().get(member).id());
    }

    /** Notes that the member will fetch the slots. */
    void book(int member, int first, int end) {
        expectedBytes[member] += missingBytes(member, first, end);
    }

    /**
     * Whether the slots keep the member below its watermark. A member that only catches up may go up to its limit, as
     * the missed writes could have. So may a member that returns empty, if all its places fit, also on its disk.
     */
    boolean fits(int member, int first, int end) {
        MemoryReport memory = live.memory(member);
        long missing = missingBytes(member, first, end);
        SlotInventory held = live.slotInventory(member);
        boolean catchesUp = held.isOutdated(first)
                || held.restored().has(first)
                || missing <= memory.slotSizes().bytes(first, end);
        long mostBytes = memory.watermarkBytes();
        if (catchesUp) {
            mostBytes = memory.toleratedBytes();
        } else if (refilled.get(member) && hasPlace(member, first)) {
            mostBytes = memory.refillBytes();
        }
        return !memory.isKnown() || missing == 0 || expectedBytes[member] + missing <= mostBytes;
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
