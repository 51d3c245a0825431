package dev.rondo.server.metrics;

/** The highest value of the last eight seconds, for INFO. Thread-safe. */
public final class RecentPeak {
    private static final int SECONDS = 8;

    private final long[] highest = new long[SECONDS];
    private long latestSecond;

    /** Records a value. The time should not go backwards. */
    public synchronized void note(long value, long nowMs) {
        advance(nowMs);
        int place = (int) (latestSecond % SECONDS);
        highest[place] = Math.max(highest[place], value);
    }

    public synchronized long at(long nowMs) {
        advance(nowMs);
        long peak = 0;
        for (long each : highest) {
            peak = Math.max(peak, each);
        }
        return peak;
    }

    private void advance(long nowMs) {
        long second = nowMs / 1000;
        for (long passed = Math.max(latestSecond + 1, second - SECONDS + 1); passed <= second; passed++) {
            highest[(int) (passed % SECONDS)] = 0;
        }
        latestSecond = Math.max(latestSecond, second);
    }
}
