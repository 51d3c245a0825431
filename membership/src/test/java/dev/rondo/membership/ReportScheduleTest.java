package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class ReportScheduleTest {
    private static final int MEMBERS = 3;

    private final AtomicBoolean changed = new AtomicBoolean();
    private boolean keepsChanging;
    private final ReportSchedule schedule = new ReportSchedule(() -> changed.getAndSet(keepsChanging), 0);

    /** Makes a change at time 0, and returns when it is reported. */
    private long reportedAtNs() {
        changed.set(true);
        long nowNs = 0;
        for (long waitNs = schedule.waitNs(MEMBERS, 0); waitNs > 0; ) {
            nowNs += waitNs;
            waitNs = schedule.waitNs(MEMBERS, nowNs);
        }
        schedule.reporting(nowNs);
        return nowNs;
    }

    @Test
    void aSingleChangeIsReportedSoonAndOnce() {
        assertEquals(ReportSchedule.NOT_DUE, schedule.waitNs(MEMBERS, 0));
        assertEquals(ReportSchedule.DEBOUNCE_NS, reportedAtNs());
        assertEquals(ReportSchedule.NOT_DUE, schedule.waitNs(MEMBERS, ReportSchedule.MAX_DELAY_NS));
    }

    @Test
    void aReportWaitsWhileChangesKeepComing() {
        keepsChanging = true;
        assertEquals(ReportSchedule.MAX_DELAY_NS, reportedAtNs());
    }

    /** Makes a change every 50 ms for some time, and returns the number of reports. */
    private int reportsOfSlowMoves(long forMs) {
        int reports = 0;
        for (long ms = 0; ms < forMs; ms++) {
            changed.compareAndSet(false, ms % 50 == 0);
            if (schedule.waitNs(MEMBERS, ms * 1_000_000) == 0) {
                schedule.reporting(ms * 1_000_000);
                reports++;
            }
        }
        return reports;
    }

    @Test
    void slotsThatMoveSlowlyShareReports() {
        assertEquals(10, reportsOfSlowMoves(7000));
    }

    @Test
    void theEffectsOfATableAreReportedSoon() {
        schedule.tableApplied();
        assertEquals(2, reportsOfSlowMoves(200));
    }

    @Test
    void reportsFollowEachOtherLessCloselyInALargerCluster() {
        schedule.reporting(0);
        schedule.tableApplied();
        assertEquals(MEMBERS * ReportSchedule.PERIOD_PER_MEMBER_NS, reportedAtNs());
    }

    @Test
    void newsOfAnOperatorDoesNotWait() {
        keepsChanging = true;
        schedule.hurry();
        assertEquals(ReportSchedule.DEBOUNCE_NS, reportedAtNs());
    }
}
