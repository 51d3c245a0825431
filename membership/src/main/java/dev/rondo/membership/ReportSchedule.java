package dev.rondo.membership;

import java.util.function.BooleanSupplier;

/**
 * Decides when a node reports that its slots have changed. Each report and each plan walks through all slots, which
 * takes processor time from clients and copies. So while changes keep coming, a report waits for a pause. If
 * slots move so slowly that tables are far apart, reports of the progress wait longer too. Confined to the membership
 * thread, except where noted.
 */
final class ReportSchedule {
    static final long NOT_DUE = Long.MAX_VALUE;

    /** Delay before a report, so that it covers changes that come together. */
    static final long DEBOUNCE_NS = 20_000_000;
    /** The pause that a report waits for if it follows another one. Otherwise slow moves get a report for each slot. */
    private static final long LONG_PAUSE_NS = 200_000_000;

    /** These need no long pause: the report that confirms a table, and the one that tells what the table has caused. */
    private static final int QUICK_REPORTS_OF_TABLE = 2;

    /** Maximum time for which a report waits for a pause, unless tables are far apart. */
    static final long MAX_DELAY_NS = 700_000_000;

    /**
     * The same for the report that confirms a table. After 800 ms, the coordinator would repeat the table. Applying it
     * and writing the report take a part of that time.
     */
    private static final long MAX_CONFIRMATION_DELAY_NS = 540_000_000;

    /** Minimum time between two reports, for each member of the cluster: one member reads them all. */
    static final long PERIOD_PER_MEMBER_NS = 20_000_000;

    private static final long MAX_PERIOD_NS = 200_000_000;

    /** A report of progress may wait for this share of the time between two tables. */
    private static final double DELAY_SHARE = 1 / 2.0;
    /** The same for the pause that it waits for. */
    private static final double PAUSE_SHARE = 1 / 8.0;

    private final BooleanSupplier takeChange;
    private volatile boolean isUrgent;
    private long dueNs = NOT_DUE;
    private long changedNs; // the first change that is not reported yet
    private long lastChangedNs;
    private long reportedNs;
    private long tableNs; // when the last table was applied
    private long betweenTablesNs; // the time between the last two tables of the same moves; 0 if there are none
    private int quickReports; // how many of the next reports need no long pause

    /**
     * Starts with nothing to report. All times are those of {@link System#nanoTime}.
     *
     * @param takeChange whether the node's slots have changed since the last call
     */
    ReportSchedule(BooleanSupplier takeChange, long nowNs) {
        this.takeChange = takeChange;
        this.reportedNs = nowNs - MAX_PERIOD_NS;
    }

    /** Keeps the next report from waiting for more changes, because it has urgent news. Any thread. */
    void hurry() {
        isUrgent = true;
    }

    /**
     * Returns the time until the next report: 0 if it is due, or {@link Long#MAX_VALUE} if there is nothing to report.
     *
     * @param members the size of the view
     */
    long waitNs(int members, long nowNs) {
        if (dueNs == NOT_DUE) {
            if (!takeChange.getAsBoolean()) {
                return NOT_DUE;
            }
            long periodNs = Math.min(MAX_PERIOD_NS, members * PERIOD_PER_MEMBER_NS);
            dueNs = Math.max(nowNs + DEBOUNCE_NS, reportedNs + periodNs);
            changedNs = nowNs;
            lastChangedNs = nowNs;
            quickReports = Math.max(quickReports, nowNs - reportedNs >= longPauseNs() ? 1 : 0);
        } else if (nowNs >= dueNs && !isUrgent && nowNs - changedNs < maxDelayNs() && !hasPaused(nowNs)) {
            dueNs = nowNs + DEBOUNCE_NS;
        }
        return Math.max(0, dueNs - nowNs);
    }

    private boolean hasPaused(long nowNs) {
        if (takeChange.getAsBoolean()) {
            lastChangedNs = nowNs;
        }
        return nowNs - lastChangedNs >= (quickReports > 0 ? DEBOUNCE_NS : longPauseNs());
    }

    private long longPauseNs() {
        return Math.max(LONG_PAUSE_NS, (long) (betweenTablesNs * PAUSE_SHARE));
    }

    private long maxDelayNs() {
        boolean confirmsTable = quickReports == QUICK_REPORTS_OF_TABLE;
        return confirmsTable
                ? MAX_CONFIRMATION_DELAY_NS
                : Math.max(MAX_DELAY_NS, (long) (betweenTablesNs * DELAY_SHARE));
    }

    /**
     * Called when the node has applied a table. The coordinator may wait for its effects before it plans more.
     *
     * @param isProgress whether slots move in this table and the one before, among the same members
     */
    void tableApplied(boolean isProgress, long nowNs) {
        betweenTablesNs = isProgress ? Math.min(PlanSchedule.LONG_NS, nowNs - tableNs) : 0;
        tableNs = nowNs;
        quickReports = QUICK_REPORTS_OF_TABLE;
    }

    /** Must be called before each report, including those that were asked for. */
    void reporting(long nowNs) {
        isUrgent = false;
        dueNs = NOT_DUE;
        reportedNs = nowNs;
        quickReports = Math.max(0, quickReports - 1);
    }
}
