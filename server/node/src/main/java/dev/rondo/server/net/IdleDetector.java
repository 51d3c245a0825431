package dev.rondo.server.net;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Whether clients leave a node alone at present. A few requests don't count, such as those of monitoring. Confined to
 * one thread.
 */
public final class IdleDetector implements BooleanSupplier {
    static final long PERIOD_NS = 100_000_000;
    static final long MAX_WORK_PER_PERIOD = 20;

    private final LongSupplier work;
    private final LongSupplier nanoTime;
    private long periodBeginNs;
    private long workBefore;
    private boolean wasCalm; // in the last period

    /** @param work returns the number of reads from clients so far, plus that of their commands */
    public IdleDetector(LongSupplier work, LongSupplier nanoTime) {
        this.work = work;
        this.nanoTime = nanoTime;
        this.periodBeginNs = nanoTime.getAsLong();
    }

    /** Becomes true after a calm period, and false as soon as the present period has too much work. */
    @Override
    public boolean getAsBoolean() {
        long nowNs = nanoTime.getAsLong();
        long workNow = work.getAsLong();
        boolean isCalm = workNow - workBefore <= MAX_WORK_PER_PERIOD;
        if (nowNs - periodBeginNs >= PERIOD_NS) {
            wasCalm = isCalm;
            periodBeginNs = nowNs;
            workBefore = workNow;
        }
        return wasCalm && isCalm;
    }
}
