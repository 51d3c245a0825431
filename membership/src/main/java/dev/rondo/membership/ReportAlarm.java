package dev.rondo.membership;

import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wakes the membership when a report is due. While slots move, the {@link ReportSchedule} must be asked 50 times
 * a second. The other work of the membership is too expensive to run that often. Confined to the membership thread,
 * except where noted.
 */
public final class ReportAlarm {
    private static final Logger LOG = LoggerFactory.getLogger(ReportAlarm.class);

    private final AtomicBoolean hasChanged = new AtomicBoolean();
    private final AtomicBoolean isSet = new AtomicBoolean();
    private final ReportSchedule schedule = new ReportSchedule(() -> hasChanged.getAndSet(false), System.nanoTime());
    private final ScheduledExecutorService thread;
    private final IntSupplier members;
    private final Runnable wake;
    private boolean isDue;

    /**
     * Starts with nothing to report.
     *
     * @param thread the membership thread
     * @param members returns the size of the view
     */
    public ReportAlarm(ScheduledExecutorService thread, IntSupplier members, Runnable wake) {
        this.thread = thread;
        this.members = members;
        this.wake = wake;
    }

    /** Notes that the slots of this node have changed. Any thread. */
    public void changed() {
        hasChanged.set(true);
        set(0);
    }

    /** Notes a change that must not wait for more changes. Any thread. */
    public void hurry() {
        schedule.hurry();
        changed();
    }

    /** Called when the node has applied a table. The next report confirms it. */
    public void tableApplied(SlotTable previous, SlotTable next, long nowNs) {
        schedule.tableApplied(previous.hasMoves() && next.isProgressAfter(previous), nowNs);
        changed();
    }

    /** Whether a report must be sent now. */
    public boolean isDue() {
        return isDue;
    }

    /** Must be called before each report. That report has all changes until now. */
    public void reporting(long nowNs) {
        isDue = false;
        schedule.reporting(nowNs);
        hasChanged.set(false);
    }

    private void set(long delayNs) {
        if (isSet.get() || isSet.getAndSet(true)) {
            return;
        }
        boolean isScheduled = false;
        try {
            thread.schedule(this::ring, delayNs, TimeUnit.NANOSECONDS);
            isScheduled = true;
        } catch (RejectedExecutionException e) {
            LOG.trace("closed", e);
        } finally {
            if (!isScheduled) {
                isSet.set(false);
            }
        }
    }

    private void ring() {
        isSet.set(false);
        long waitNs = schedule.waitNs(members.getAsInt(), System.nanoTime());
        if (waitNs == 0) {
            isDue = true;
            wake.run();
        } else if (waitNs != ReportSchedule.NOT_DUE) {
            set(waitNs);
        }
    }
}
