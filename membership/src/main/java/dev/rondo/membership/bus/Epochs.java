package dev.rondo.membership.bus;

import dev.rondo.membership.placement.table.SlotTable;
import java.util.random.RandomGenerator;

/**
 * Chooses the epochs of new slot tables. Each is higher than all that this node has seen. The steps are random: both
 * sides of a split continue from the same epoch, and must not give two tables the same one. Confined to one thread.
 */
final class Epochs {
    private static final int MAX_RANDOM_STEP = 256;
    /** What the epoch grows by at least, unless all slots wait. */
    private static final int SERVING_STEP = 64 * MAX_RANDOM_STEP;

    /** The same for a table that is planned from one report in commit mode {@code replica}. */
    private static final int LONE_STEP = 8 * MAX_RANDOM_STEP;

    private final RandomGenerator random;
    private long highest;

    Epochs(long known, RandomGenerator random) {
        this.highest = known;
        this.random = random;
    }

    void saw(long epoch) {
        highest = Math.max(highest, epoch);
    }

    /**
     * The epoch for a planned table. A table in which all slots wait takes a much smaller step. A node makes such
     * tables after a restart. They must not overtake the tables that other nodes have made since this node's crash.
     *
     * @param confirmsNothing whether this node has planned alone in commit mode {@code replica}. Then the step is small
     *     too. So after a split, the next plan starts from the table of the side that could acknowledge writes
     */
    long next(long viewId, SlotTable plan, boolean confirmsNothing) {
        boolean allWait = !plan.lost().isEmpty()
                && plan.ranges().stream().allMatch(range -> range.owners().isEmpty());
        long serving = confirmsNothing
                ? highest + LONE_STEP
                : Math.max(viewId << SlotTable.COUNTER_BITS, highest + SERVING_STEP);
        long base = allWait ? highest : serving;
        return base + 1 + random.nextInt(MAX_RANDOM_STEP);
    }
}
