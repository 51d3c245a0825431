package dev.rondo.server.command;

import dev.rondo.server.encoding.SeededHash;

/**
 * A position in a hash table, in the form in which clients get it.
 *
 * <p>The order of a table differs between processes. A client can reach another process without noticing, for example
 * in a failover. So the number names the process that it comes from, and any other process starts the table again. The
 * client then gets some elements twice, which a scan allows, and misses none.
 *
 * @param position the cursor of the table itself; 0 for its start and its end
 * @param restarts how often the scan of this table has started again
 */
public record TableCursor(long position, int restarts) {
    private static final int PROCESS_BITS = 13;
    private static final int RESTART_BITS = 3;

    /**
     * A client that reads from several replicas in turn would never finish. So after this many restarts, a process
     * takes the position as it is, as Redis always does.
     */
    static final int MAX_RESTARTS = (1 << RESTART_BITS) - 1;

    private static final long PROCESS_MASK = (1 << PROCESS_BITS) - 1;
    private static final long PROCESS = SeededHash.of(new byte[0]) & PROCESS_MASK;

    static final TableCursor START = new TableCursor(0, 0);

    /** Reads the {@link #number} of this process or of another one. */
    static TableCursor of(long number) {
        long position = number >>> PROCESS_BITS + RESTART_BITS;
        int restarts = (int) (number >>> PROCESS_BITS) & MAX_RESTARTS;
        if (position == 0) {
            return START;
        }
        boolean goesOn = (number & PROCESS_MASK) == PROCESS || restarts == MAX_RESTARTS;
        return goesOn ? new TableCursor(position, restarts) : new TableCursor(0, restarts + 1);
    }

    /** Another position in the same table. */
    TableCursor at(long newPosition) {
        return new TableCursor(newPosition, restarts);
    }

    /** The number for a reply; 0 for the position 0. */
    public long number() {
        return position == 0 ? 0 : (position << RESTART_BITS | restarts) << PROCESS_BITS | PROCESS;
    }
}
