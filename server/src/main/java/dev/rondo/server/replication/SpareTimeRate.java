package dev.rondo.server.replication;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The copy rate that the operator has set, or else a rate that leaves the processor to the threads that serve clients.
 *
 * <p>The copying thread sleeps between chunks. How late it wakes up shows how long threads wait for the processor,
 * including the event loops. While it is late, the rate falls by a fixed factor. Otherwise it grows by a fixed factor.
 * The purpose of the copies decides how late the thread may be, and how low the rate may fall. Confined to the sync
 * thread.
 *
 * <p>While the node has no clients to serve, there is no limit. The thread is late then too, but only because of the
 * copies themselves.
 */
public final class SpareTimeRate implements CopyRate {
    /** The purpose of the copies. It sets how late the thread may wake up, and the minimum rate. */
    enum Purpose {
        /** Slots move only to balance the load. This is not urgent. */
        BALANCE(300_000, 4e6),
        /** Slots lack copies, or a node waits to leave. The longer this lasts, the higher the minimum rate. */
        SAFETY(500_000, 8e6);

        final long lateNs;
        final double minBytesPerSecond;

        Purpose(long lateNs, double minBytesPerSecond) {
            this.lateNs = lateNs;
            this.minBytesPerSecond = minBytesPerSecond;
        }
    }

    static final double FIRST = 4e6;
    static final double MOST = 4e9;

    /** While copies are urgent, the minimum rate doubles each time this period passes. */
    static final long DOUBLED_EACH_NS = 10_000_000_000L;

    private static final long ADJUSTED_EACH_NS = 50_000_000;
    private static final double UP = 1.05;
    private static final double DOWN = 0.7;
    /** The weight of the last sleep in the moving average. */
    private static final double WEIGHT = 1 / 8.0;

    private final LongSupplier configured;
    private final LongSupplier urgentForNs;
    private final BooleanSupplier hasNoClients;
    private double bytesPerSecond = FIRST;
    private double meanLateNs;
    private long sleptNs;

    /**
     * Starts with a low rate.
     *
     * @param configured the operator's fixed rate in bytes per second; 0 if the node decides
     * @param urgentForNs how long the copies have been urgent; negative if they are not
     * @param hasNoClients whether clients leave the node alone at present
     */
    public SpareTimeRate(LongSupplier configured, LongSupplier urgentForNs, BooleanSupplier hasNoClients) {
        this.hasNoClients = hasNoClients;
        this.configured = configured;
        this.urgentForNs = urgentForNs;
    }

    @Override
    public long getAsLong() {
        long wanted = configured.getAsLong();
        return wanted > 0 || hasNoClients.getAsBoolean() ? wanted : (long) bytesPerSecond;
    }

    @Override
    public boolean hasNoClients() {
        return hasNoClients.getAsBoolean();
    }

    @Override
    public void slept(long wantedNs, long tookNs) {
        if (tookNs < wantedNs || hasNoClients.getAsBoolean()) {
            return; // it was woken early, or delayed by the copies alone
        }
        meanLateNs += (tookNs - wantedNs - meanLateNs) * WEIGHT;
        sleptNs += tookNs;
        if (sleptNs >= ADJUSTED_EACH_NS) {
            sleptNs = 0;
            long urgentNs = urgentForNs.getAsLong();
            Purpose purpose = urgentNs < 0 ? Purpose.BALANCE : Purpose.SAFETY;
            double least = purpose.minBytesPerSecond * Math.pow(2, Math.max(0, urgentNs) / (double) DOUBLED_EACH_NS);
            double changed = bytesPerSecond * (meanLateNs > purpose.lateNs ? DOWN : UP);
            bytesPerSecond = Math.min(MOST, Math.max(least, changed));
        }
    }
}
