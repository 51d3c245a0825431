package dev.rondo.server.command;

import dev.rondo.server.keyspace.KeySlot;

/**
 * A cursor of SCAN: a slot, and a position in the hash table of this slot. Changes in other slots do not affect it.
 *
 * @param slot the slot where the scan goes on
 * @param isGuided whether the scan stops at the first slot that the node does not serve, so that a gateway can go on at
 *     the node of that slot. Otherwise it skips such slots
 */
public record ScanCursor(int slot, TableCursor withinSlot, boolean isGuided) {
    private static final int SLOT_BITS = 14;
    /** Is set in the cursor of a guided scan. */
    private static final long GUIDED = 1L << 62;

    /** Reads the cursor of a request. */
    public static ScanCursor of(long number) {
        boolean isGuided = (number & ~(GUIDED - 1)) == GUIDED;
        return new ScanCursor(slotOf(number), TableCursor.of(unguided(number) >>> SLOT_BITS), isGuided);
    }

    /** The cursor of a guided scan, from a slot and the number of {@link #withinSlot}. */
    public static ScanCursor guidedAt(int slot, long within) {
        return new ScanCursor(slot, TableCursor.of(within), true);
    }

    /** The slot of a cursor, as a number. */
    public static int slotOf(long number) {
        return (int) number & KeySlot.SLOTS - 1;
    }

    /** Turns the number that a client of the gateway has sent into the cursor of a guided scan. */
    public static long guided(long number) {
        return number | GUIDED;
    }

    /**
     * The opposite of {@link #guided}. The result is below 2^53, which JavaScript can represent, in all usual cases.
     */
    public static long unguided(long number) {
        return number & ~GUIDED;
    }

    /** Another position in the same scan. */
    ScanCursor at(int newSlot, long newPosition) {
        TableCursor table = newSlot == slot ? withinSlot : TableCursor.START;
        return new ScanCursor(newSlot, table.at(newPosition), isGuided);
    }

    /** The cursor as a number for the reply. */
    public long number() {
        return withinSlot.number() << SLOT_BITS | slot | (isGuided ? GUIDED : 0);
    }
}
