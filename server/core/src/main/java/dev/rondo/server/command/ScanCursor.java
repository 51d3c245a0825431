package dev.rondo.server.command;

import dev.rondo.server.encoding.SeededHash;
import dev.rondo.server.keyspace.KeySlot;

/**
 * A cursor of SCAN: a slot, and a position in the hash table of this slot. Changes in other slots do not affect it.
 *
 * <p>In a cluster, a slot can move during a scan, and hash tables differ between processes. So the cursor names the
 * process that it comes from, and any other process starts the slot again.
 *
 * @param slot the slot where the scan goes on
 * @param position position in the hash table of the slot; 0 for its start
 */
public record ScanCursor(int slot, long position, Kind kind) {
    /** What a scan covers. */
    public enum Kind {
        /** All keys of a server without slots. */
        PLAIN,
        /** The slots that a node of a cluster serves. */
        OF_NODE,
        /**
         * The slots up to the first one that the node does not serve. A gateway goes on at the node of that slot.
         * Without its {@linkplain #unguided mark}, the cursor has the form of {@link #OF_NODE}.
         */
        GUIDED
    }

    private static final int SLOT_BITS = 14;
    private static final int PROCESS_BITS = 12;
    private static final long PROCESS = SeededHash.of(new byte[0]) & (1 << PROCESS_BITS) - 1;
    /** Is set in the cursor of a guided scan. */
    private static final long GUIDED = 1L << 62;

    /** Reads the cursor of a request. */
    public static ScanCursor of(long number, boolean isCluster) {
        int slot = slotOf(number);
        boolean isGuided = (number & ~(GUIDED - 1)) == GUIDED;
        if (!isGuided && !isCluster) {
            return new ScanCursor(slot, number >>> SLOT_BITS, Kind.PLAIN);
        }
        long within = unguided(number) >>> SLOT_BITS;
        boolean isOurs = (within & (1 << PROCESS_BITS) - 1) == PROCESS;
        return new ScanCursor(slot, isOurs ? within >>> PROCESS_BITS : 0, isGuided ? Kind.GUIDED : Kind.OF_NODE);
    }

    /** The cursor of a guided scan, from a slot and the result of {@link #withinSlot}. */
    public static ScanCursor guidedAt(int slot, long within) {
        return of(guided(within << SLOT_BITS | slot), true);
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
        return new ScanCursor(newSlot, newPosition, kind);
    }

    boolean isGuided() {
        return kind == Kind.GUIDED;
    }

    /** The cursor as a number for the reply. */
    public long number() {
        long within = kind != Kind.PLAIN && position != 0 ? position << PROCESS_BITS | PROCESS : position;
        return within << SLOT_BITS | slot | (isGuided() ? GUIDED : 0);
    }
}
