package dev.rondo.membership;

import java.util.function.BooleanSupplier;

/**
 * Decides when a node reports that its slots have changed. Each report and each plan walks through all slots, which
 * takes processor time from clients and copies. So while changes keep coming, a report waits for a pause. Confined to
 * the membership thread, except where noted.
 */
final class ReportSchedule {
    static final long NOT_DUE = Long.MAX_VALUE;

    /** Delay before a report, so that it covers changes that come together. */
    static final long DEBOUNCE_NS = 20_000_000;
    /** The pause that a report waits for if it follows another one. Otherwise slow moves get a report for each slot. */
    private static final long LONG_PAUSE_NS = 200_000_000;

    /** These need no long pause: the report that confirms a table, and the one that tells what the table has caused. */
    private static final int QUICK_REPORTS_OF_TABLE = 2;

    /** Maximum time for which a report waits for a pause. After 800 ms, the coordinator would repeat its table. */
    static final long MAX_DELAY_NS = 700_000_000;

    /** Minimum time between two reports, for each member of the cluster: one member reads them all. */
    static final long PERIOD_PER_MEMBER_NS = 20_000_000;

    private static final long MAX_PERIOD_NS = 200_000_000;

    private final BooleanSupplier takeChange;
    private volatile boolean isUrgent;
    private long dueNs = NOT_DUE;
    private long changedNs; // the first change that is not reported yet
    private long lastChangedNs;
    private long reportedNs;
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
            quickReports = Math.max(quickReports, nowNs - reportedNs >= LONG_PAUSE_NS ? 1 : 0);
        } else if (nowNs >= dueNs && !isUrgent && nowNs - changedNs < MAX_DELAY_NS && !hasPaused(nowNs)) {
            dueNs = nowNs + DEBOUNCE_NS;
        }
        return Math.max(0, dueNs - nowNs);
    }

    private boolean hasPaused(long nowNs) {
        if (takeChange.getAsBoolean()) {
            lastChangedNs = nowNs;
        }
        return nowNs - lastChangedNs >= (quickReports > 0 ? DEBOUNCE_NS : LONG_PAUSE_NS);
    }

    /** Called when the node has applied a table. The coordinator may wait for its effects before it plans more. */
    void tableApplied() {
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
