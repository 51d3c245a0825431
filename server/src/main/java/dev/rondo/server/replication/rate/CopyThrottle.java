package dev.rondo.server.replication.rate;

/** Keeps copies to their {@link CopyRate}, as a token bucket. Confined to the sync thread, except where noted. */
public final class CopyThrottle {
    /** How fast copies may be sent at the moment. */
    public enum Pace {
        /** The rate forbids sending. */
        WAIT,
        /** A few parts at a time, so that clients and their effects get their turns. */
        STEADY,
        /** Only the peers limit the copies, because this node has no clients. */
        FULL_SPEED
    }

    /**
     * The sync thread sleeps until it may send this much, within the limits below. Waking up takes longer than copying
     * a small slot.
     */
    private static final double BURST_BYTES = 32 * 1024;

    private static final long MIN_REST_NS = 1_000_000;
    /** The sync thread has other work too, and the rate can grow. So it never sleeps longer. */
    private static final long MAX_REST_NS = 5_000_000;
    /** The sync thread may wake up this late without losing allowance. */
    private static final long SLACK_NS = 1_000_000;

    private static final double NS_PER_SECOND = 1e9;

    private volatile CopyRate bytesPerSecond = () -> 0;
    private volatile Pace pace = Pace.STEADY;
    /** Bytes sent beyond what the rate has allowed so far. While this is positive, nothing is sent. */
    private double owedBytes;

    private long paidAtNs;
    private long rate; // bytes per second at the last step; 0 = no limit

    /** Starts without a limit. */
    public CopyThrottle(long nowNs) {
        paidAtNs = nowNs;
    }

    /** Limits the bytes of copies per second; 0 = no limit. Any thread. */
    public void limit(CopyRate rate) {
        bytesPerSecond = rate;
    }

    /** Decides on the pace of the next step. Unused allowance is kept for later, up to one burst. */
    public Pace nextPace(long nowNs) {
        rate = bytesPerSecond.getAsLong();
        if (rate == 0) {
            owedBytes = 0;
            pace = bytesPerSecond.hasNoClients() ? Pace.FULL_SPEED : Pace.STEADY;
        } else {
            double allowed = (nowNs - paidAtNs) / NS_PER_SECOND * rate;
            owedBytes = Math.max(owedBytes - allowed, -(burstNs() + SLACK_NS) / NS_PER_SECOND * rate);
            paidAtNs = nowNs;
            pace = owedBytes > 0 ? Pace.WAIT : Pace.STEADY;
        }
        return pace;
    }

    /** The time between two bursts at the present rate. */
    private long burstNs() {
        return Math.max(MIN_REST_NS, Math.min(MAX_REST_NS, (long) (BURST_BYTES / rate * NS_PER_SECOND)));
    }

    /** The bytes that the rate has allowed and that are not sent yet; 0 if there is no limit. */
    public long allowedBytes() {
        return (long) Math.max(0, -owedBytes);
    }

    /** The pace of the last step. Any thread. */
    public Pace pace() {
        return pace;
    }

    /** Counts bytes that were sent. Bytes sent during {@link Pace#WAIT} are urgent, and delay no others. */
    public void sent(long bytes, long tookNs) {
        bytesPerSecond.copied(bytes, tookNs);
        owedBytes += pace == Pace.WAIT ? 0 : bytes;
    }

    /** How long the sync thread may sleep while there are copies. At full speed, acknowledgements wake it. */
    public long restNs() {
        return switch (pace) {
            case WAIT -> Math.min(MAX_REST_NS, Math.max(burstNs(), (long) (owedBytes / rate * NS_PER_SECOND)));
            case STEADY -> 0;
            case FULL_SPEED -> MAX_REST_NS;
        };
    }

    /** Called after the sync thread has slept while there may have been something to copy. */
    public void slept(long wantedNs, long tookNs) {
        bytesPerSecond.slept(wantedNs, tookNs);
    }
}
