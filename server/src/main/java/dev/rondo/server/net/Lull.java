package dev.rondo.server.net;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Whether clients leave a node alone at present. A few requests don't count, such as those of monitoring. Confined to
 * one thread.
 */
public final class Lull implements BooleanSupplier {
    static final long PERIOD_NS = 100_000_000;
    static final long MAX_READS_PER_PERIOD = 20;

    private final LongSupplier reads;
    private final LongSupplier nanoTime;
    private long periodBeginNs;
    private long readsBefore;
    private boolean wasCalm; // in the last period

    /** @param reads returns how often the node has read from clients so far */
    public Lull(LongSupplier reads, LongSupplier nanoTime) {
        this.reads = reads;
        this.nanoTime = nanoTime;
        this.periodBeginNs = nanoTime.getAsLong();
    }

    /** Becomes true after a calm period, and false as soon as the present period has too many reads. */
    @Override
    public boolean getAsBoolean() {
        long nowNs = nanoTime.getAsLong();
        long readsNow = reads.getAsLong();
        boolean isCalm = readsNow - readsBefore <= MAX_READS_PER_PERIOD;
        if (nowNs - periodBeginNs >= PERIOD_NS) {
            wasCalm = isCalm;
            periodBeginNs = nowNs;
            readsBefore = readsNow;
        }
        return wasCalm && isCalm;
    }
}
