package dev.rondo.membership.placement.report;

import dev.rondo.membership.placement.table.SlotTable;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.IntToLongFunction;

/** A number of bytes for each slot. Immutable; any thread. */
public final class SlotSizes {
    /** All slots are empty. */
    public static final SlotSizes EMPTY = new SlotSizes(new long[0]);

    private final long[] bytes; // up to the last slot that is not empty

    private SlotSizes(long[] bytes) {
        this.bytes = bytes;
    }

    /** Asks {@code bytesOf} once for each slot. */
    public static SlotSizes of(IntToLongFunction bytesOf) {
        return of(SlotTable.SLOTS, bytesOf);
    }

    /** The slots from {@code end} on are empty. */
    static SlotSizes of(int end, IntToLongFunction bytesOf) {
        if (end > SlotTable.SLOTS) {
            throw new IllegalArgumentException("sizes of " + end + " slots");
        }
        long[] bytes = new long[end];
        int length = 0;
        for (int slot = 0; slot < end; slot++) {
            bytes[slot] = Math.max(0, bytesOf.applyAsLong(slot));
            length = bytes[slot] > 0 ? slot + 1 : length;
        }
        return new SlotSizes(length == end ? bytes : Arrays.copyOf(bytes, length));
    }

    /** What a new replica of each slot takes. Old data counts only if no member has current data of the slot. */
    public static SlotSizes inCluster(Collection<SlotReport> reports) {
        List<SlotReport> all = List.copyOf(reports);
        int end = all.stream()
                .mapToInt(report -> report.memory().slotSizes().end())
                .max()
                .orElse(0);
        return of(end, slot -> largest(all, slot));
    }

    private static long largest(List<SlotReport> reports, int slot) {
        long ofCurrent = -1;
        long ofAny = 0;
        for (int i = 0; i < reports.size(); i++) {
            SlotInventory held = reports.get(i).slotInventory();
            long size = reports.get(i).memory().slotSizes().bytes(slot);
            ofAny = Math.max(ofAny, size);
            ofCurrent = held.isPrimary(slot) || held.isInSync(slot) ? Math.max(ofCurrent, size) : ofCurrent;
        }
        return ofCurrent < 0 ? ofAny : ofCurrent;
    }

    public long bytes(int slot) {
        return slot < bytes.length ? bytes[slot] : 0;
    }

    /** The sum for the slots from {@code first} to {@code end - 1}. */
    public long bytes(int first, int end) {
        long sum = 0;
        for (int slot = first; slot < Math.min(end, bytes.length); slot++) {
            sum += bytes[slot];
        }
        return sum;
    }

    /** The slots from this one on are empty. */
    int end() {
        return bytes.length;
    }
}
