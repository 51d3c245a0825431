package dev.rondo.server.replication.rate;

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
        /**
         * Slots move only to balance the load. Clients go first, most of all at the start: all nodes then run code that
         * their JVMs have not compiled yet.
         */
        BALANCE(300_000, 500e3, 30_000_000_000L, 4e6),
        /** A node waits to leave. The start is slow for the same reason, but only for twenty seconds. */
        LEAVE(500_000, 8e6, 10_000_000_000L, MOST),
        /** Slots lack replicas, so a crash could lose data. */
        REFILL(500_000, 16e6, 10_000_000_000L, MOST);

        final long lateNs;
        final double firstMinimum; // bytes per second
        final long doubledEachNs;
        final double lastMinimum; // bytes per second

        Purpose(long lateNs, double firstMinimum, long doubledEachNs, double lastMinimum) {
            this.lateNs = lateNs;
            this.firstMinimum = firstMinimum;
            this.doubledEachNs = doubledEachNs;
            this.lastMinimum = lastMinimum;
        }

        double minimumAfter(long ns, long movedForNs) {
            double minimum = Math.min(lastMinimum, doubled(firstMinimum, ns, doubledEachNs));
            double start = doubled(LEAVE_START, Math.max(ns, movedForNs), LEAVE_START_DOUBLED_NS);
            return this == LEAVE ? Math.min(minimum, start) : minimum;
        }

        private static double doubled(double first, long ns, long doubledEachNs) {
            return first * Math.pow(2, ns / (double) doubledEachNs);
        }

        boolean isUrgent() {
            return this != BALANCE;
        }
    }

    static final double MOST = 4e9;

    /** The slow start of a leave, in bytes per second. It makes a leave at most 8 s longer. */
    static final double LEAVE_START = 1e6;

    private static final long LEAVE_START_DOUBLED_NS = 4_000_000_000L;

    /**
     * The minimum rates are meant for small keys, which take about this time. Large values take a tenth of it. Their
     * minimum rate is higher by the same factor, so that it costs the thread the same time.
     */
    static final double USUAL_NS_PER_BYTE = 4;

    private static final double MAX_CHEAPNESS = 10;

    /** A chunk counts with this time at most. If it takes longer, the thread has probably waited for the processor. */
    private static final long MAX_CHUNK_NS = 1_000_000;

    private static final long ADJUSTED_EACH_NS = 50_000_000;
    private static final double UP = 1.05;
    private static final double DOWN = 0.7;
    /** The weight of the last sleep or chunk in a moving average. */
    private static final double WEIGHT = 1 / 8.0;

    private final LongSupplier configured;
    private final LongSupplier movingForNs;
    private final LongSupplier urgentForNs;
    private final BooleanSupplier isRefilling;
    private final BooleanSupplier hasNoClients;
    private Purpose purpose = Purpose.BALANCE;
    private long lastsNs; // how long the purpose has held
    private long movedForNs; // how long slots have been moving for any purpose; negative if none are
    private double bytesPerSecond;
    private double meanLateNs;
    private double meanChunkBytes = 1;
    private double meanChunkNs = USUAL_NS_PER_BYTE;
    private long sleptNs;

    /**
     * Starts with the minimum rate.
     *
     * @param configured the operator's fixed rate in bytes per second; 0 if the node decides
     * @param movingForNs how long slots have been moving in the cluster; negative if none are
     * @param urgentForNs how long the copies have been urgent; negative if they are not
     * @param isRefilling whether they are urgent because slots lack replicas
     * @param hasNoClients whether clients leave the node alone at present
     */
    public SpareTimeRate(
            LongSupplier configured,
            LongSupplier movingForNs,
            LongSupplier urgentForNs,
            BooleanSupplier isRefilling,
            BooleanSupplier hasNoClients) {
        this.configured = configured;
        this.movingForNs = movingForNs;
        this.urgentForNs = urgentForNs;
        this.isRefilling = isRefilling;
        this.hasNoClients = hasNoClients;
    }

    @Override
    public long getAsLong() {
        long wanted = configured.getAsLong();
        if (wanted > 0 || hasNoClients.getAsBoolean()) {
            return wanted;
        }
        findPurpose();
        return (long) withinLimits(bytesPerSecond);
    }

    @Override
    public void copied(long bytes, long tookNs) {
        if (bytes > 0) {
            meanChunkBytes += (bytes - meanChunkBytes) * WEIGHT;
            meanChunkNs += (Math.min(tookNs, MAX_CHUNK_NS) - meanChunkNs) * WEIGHT;
        }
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
            findPurpose();
            bytesPerSecond = withinLimits(bytesPerSecond * (meanLateNs > purpose.lateNs ? DOWN : UP));
        }
    }

    /** Notes why slots move now. New moves begin at the minimum rate, and so does a change of urgency. */
    private void findPurpose() {
        long urgentNs = urgentForNs.getAsLong();
        long movingNs = movingForNs.getAsLong();
        Purpose urgent = isRefilling.getAsBoolean() ? Purpose.REFILL : Purpose.LEAVE;
        Purpose present = urgentNs < 0 ? Purpose.BALANCE : urgent;
        long balanceNs = movingNs < 0 ? Long.MAX_VALUE : movingNs; // copies without moves need no slow start
        long presentNs = urgentNs < 0 ? balanceNs : urgentNs;
        if (present.isUrgent() != purpose.isUrgent() || presentNs < lastsNs) {
            bytesPerSecond = 0;
        }
        purpose = present;
        lastsNs = presentNs;
        movedForNs = movingNs;
    }

    private double withinLimits(double rate) {
        double cheapness = USUAL_NS_PER_BYTE * meanChunkBytes / Math.max(1, meanChunkNs);
        double minimum = purpose.minimumAfter(lastsNs, movedForNs) * Math.max(1, Math.min(MAX_CHEAPNESS, cheapness));
        return Math.min(MOST, Math.max(rate, minimum));
    }
}
