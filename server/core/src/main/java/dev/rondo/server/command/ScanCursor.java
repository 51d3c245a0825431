package dev.rondo.server.command;

import dev.rondo.server.encoding.SeededHash;
import dev.rondo.server.keyspace.KeySlot;

/**
 * A cursor of SCAN: a slot, and a position in the hash table of this slot. Changes in other slots do not affect it.
 *
 * <p>A gateway scans the slots of all nodes, and slots can move meanwhile. So it asks for <em>guided</em> scans:
 *
 * <ul>
 *   <li>The node stops at the first slot that it does not serve. The gateway goes on at the node that serves this slot.
 *   <li>Hash tables differ between nodes. So the cursor names the process that it comes from, and any other process
 *       starts the slot again.
 * </ul>
 *
 * @param slot the slot where the scan goes on
 * @param position position in the hash table of the slot; 0 for its start
 * @param isGuided whether the scan is guided
 */
public record ScanCursor(int slot, long position, boolean isGuided) {
    private static final int SLOT_BITS = 14;
    private static final int PROCESS_BITS = 12;
    private static final long PROCESS = SeededHash.of(new byte[0]) & (1 << PROCESS_BITS) - 1;
    /** Is set in the cursor of a guided scan. */
    private static final long GUIDED = 1L << 62;

    /** Reads the cursor of a request. */
    public static ScanCursor of(long number) {
        int slot = slotOf(number);
        if ((number & ~(GUIDED - 1)) != GUIDED) {
            return new ScanCursor(slot, number >>> SLOT_BITS, false);
        }
        long within = (number ^ GUIDED) >>> SLOT_BITS;
        boolean isOurs = (within & (1 << PROCESS_BITS) - 1) == PROCESS;
        return new ScanCursor(slot, isOurs ? within >>> PROCESS_BITS : 0, true);
    }

    /** The cursor of a guided scan, from a slot and the result of {@link #withinSlot}. */
    public static ScanCursor guidedAt(int slot, long within) {
        return of(guided(within << SLOT_BITS | slot));
    }

    /** The {@link #number} without the slot. */
    public long withinSlot() {
        return unguided(number()) >>> SLOT_BITS;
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
    public ScanCursor at(int newSlot, long newPosition) {
        return new ScanCursor(newSlot, newPosition, isGuided);
    }

    /** The cursor as a number for the reply. */
    public long number() {
        long within = isGuided && position != 0 ? position << PROCESS_BITS | PROCESS : position;
        return within << SLOT_BITS | slot | (isGuided ? GUIDED : 0);
    }
}
