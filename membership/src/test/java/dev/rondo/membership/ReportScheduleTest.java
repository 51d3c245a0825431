package dev.rondo.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.rondo.membership.bus.BusConfig;
import java.util.List;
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
        schedule.tableApplied(false, 0);
        assertEquals(2, reportsOfSlowMoves(200));
    }

    private void tablesCome(long apartNs, boolean isProgress) {
        schedule.tableApplied(false, -apartNs);
        schedule.tableApplied(isProgress, 0);
    }

    @Test
    void whileTablesAreFarApartReportsOfProgressAreToo() {
        tablesCome(PlanSchedule.LONG_NS, true);
        assertEquals(2 + 3, reportsOfSlowMoves(7000));
    }

    @Test
    void theTimeBeforeMovesBeginDoesNotDelayReports() {
        tablesCome(PlanSchedule.LONG_NS, false);
        assertEquals(2 + 9, reportsOfSlowMoves(7000));
    }

    @Test
    void aTableIsConfirmedBeforeTheCoordinatorRepeatsIt() {
        tablesCome(PlanSchedule.LONG_NS, true);
        keepsChanging = true;
        long twoWalksMs = 200; // through all slots, with pauses
        long timeoutMs = BusConfig.of("127.0.0.1", 1, List.of()).reportTimeoutMs();
        assertTrue(reportedAtNs() / 1_000_000 + twoWalksMs < timeoutMs);
    }

    @Test
    void reportsFollowEachOtherLessCloselyInALargerCluster() {
        schedule.reporting(0);
        schedule.tableApplied(false, 0);
        assertEquals(MEMBERS * ReportSchedule.PERIOD_PER_MEMBER_NS, reportedAtNs());
    }

    @Test
    void newsOfAnOperatorDoesNotWait() {
        keepsChanging = true;
        schedule.hurry();
        assertEquals(ReportSchedule.DEBOUNCE_NS, reportedAtNs());
    }
}
